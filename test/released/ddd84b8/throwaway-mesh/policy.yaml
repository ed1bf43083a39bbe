users:
  - name: alice
    publicKey: MCowBQYDK2VwAyEAj5NI29SG28E8kHi/EGL+Wyfyz8OlZ5ckVEZjd5henMw=
    grants:
      - role: muster-view
        period: 8h
  - name: bob
    publicKey: MCowBQYDK2VwAyEAzjGbkxzFDZPdijJgIEHtD9kzuslYwgV9qFOQ7/gSHYg=
    groups:
      - developers
  - name: carol
    publicKey: MCowBQYDK2VwAyEASy+UtgWVy1Ht+aSuWWKuvYU66HH11aYXZqe2h99jX44=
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
