users:
  - name: alice
    publicKey: MCowBQYDK2VwAyEAEa5Yk6gltWqT8mD6f7AwM56ppdFr/kte2qZ2wz3iBj8=
    grants:
      - role: muster-view
        period: 8h
  - name: bob
    publicKey: MCowBQYDK2VwAyEAc1EJjQzvgowwbKTVU7F6GSN8Y6VhQl7t9jFU9d9FeHs=
    groups:
      - developers
  - name: carol
    publicKey: MCowBQYDK2VwAyEAuX3piLOa/dstCYvVfoUhrp2xvE6GPLov0HMxq1pGO/Q=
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
