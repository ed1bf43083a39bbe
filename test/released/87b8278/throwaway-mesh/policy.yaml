users:
  - name: alice
    publicKey: MCowBQYDK2VwAyEA2lPl20KQMiGK2ZMUhtW0bB8iLF6MX/wVsU09I9Dt30M=
    grants:
      - role: muster-view
        period: 8h
  - name: bob
    publicKey: MCowBQYDK2VwAyEAu3O2HVE80U7CJpbayF7mKnugYdlEGdeR2CX3rXqZptI=
    groups:
      - developers
  - name: carol
    publicKey: MCowBQYDK2VwAyEAKGXBEw6X6l1P2mww0yndKT9KhLQPTG5y34Q6XOb5u+I=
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
