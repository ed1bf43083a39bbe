users:
  - name: alice
    publicKey: MCowBQYDK2VwAyEAaW0ShLcCeEpNfL+9wjxwWZoxldfACs/qie3xkvhYOus=
    grants:
      - role: muster-view
        period: 8h
  - name: bob
    publicKey: MCowBQYDK2VwAyEAXJ+YCSuUtXsVo1GFAoUlA9xT0pHWRpxW+EK+B0msW5w=
    groups:
      - developers
  - name: carol
    publicKey: MCowBQYDK2VwAyEAu8cO9DpTF+JFFO/Y6xphzGhueadtkTzFojzRGFIG1kU=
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
