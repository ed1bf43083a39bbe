users:
  - name: alice
    publicKey: MCowBQYDK2VwAyEASLYsmMCEd1RvU1YxSpQmbhw5v0RMQcHVHTO1l6J1ss8=
    grants:
      - role: muster-view
        period: 8h
  - name: bob
    publicKey: MCowBQYDK2VwAyEAgds9Hp8RVSVB3nHhfUbb/5PXbNd0n5oC1SpZLvWrVok=
    groups:
      - developers
  - name: carol
    publicKey: MCowBQYDK2VwAyEAIWcTj7MbVy6pMJ9QnArOtQDWwDfBFqvDJbcKFTF6cLA=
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
