users:
  - name: alice
    publicKey: MCowBQYDK2VwAyEA0fpyMhLIAcEUnUk3tMl2SYD+9dccBS3RxayJ9mD5PiU=
    grants:
      - role: muster-view
        period: 8h
  - name: bob
    publicKey: MCowBQYDK2VwAyEAzv/H1KX6ZdbLK87ZQEz+0DRLWb7aisE+p3aeIAJMchA=
    groups:
      - developers
  - name: carol
    publicKey: MCowBQYDK2VwAyEA931a948XMDMsqmjy1a7bJXv4x7YY0oJP3pjkPxLZBv8=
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
