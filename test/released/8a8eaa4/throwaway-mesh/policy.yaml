users:
  - name: alice
    publicKey: MCowBQYDK2VwAyEA7y8/jWJgjqg5OGzmPxQGN9AB4eFc5aCL6pCVU2nV6fc=
    grants:
      - role: muster-view
        period: 8h
  - name: bob
    publicKey: MCowBQYDK2VwAyEAF3F8SutkR9Nsmmq3GeO4GEpm2UGucKBnGact+zelFCs=
    groups:
      - developers
  - name: carol
    publicKey: MCowBQYDK2VwAyEAAzVKdHiUaPRQJwyl3hc+zjSQCYeHBgkc7XjrbZJ9iQs=
    groups:
      - developers
rules:
  - when:
      groups: developers
    clusters: env in (dev,prod)
    grants:
      - role: view
        period: 8h
  - when:
      groups: developers
    grants:
      - role: edit
        period: 1h
        namespaces:
          - shop
        clusterIds:
          - eu
