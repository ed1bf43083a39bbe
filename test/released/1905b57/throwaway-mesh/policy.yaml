users:
  - name: alice
    publicKey: MCowBQYDK2VwAyEAKso8aUSNS726HIop6ZX591v5/eux52lWCIFqCk+2MKk=
    grants:
      - role: muster-view
        period: 8h
  - name: bob
    publicKey: MCowBQYDK2VwAyEAtA1KXZZUcMsFGxLtkPyw7nCCMOGD9h5wiQxNDRcH94s=
    groups:
      - developers
  - name: carol
    publicKey: MCowBQYDK2VwAyEA15d4vakSl3YhssCLVKHpRqVmyA0+3WG1KvHjl9QJbmE=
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
