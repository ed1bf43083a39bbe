# The clusters that were invited to this mesh. "muster invite" gives their addresses to each further cluster.
# Delete a cluster here after you have removed it from the mesh.
mesh: acme
clusters:
  - id: eu
    address: 127.0.0.1:28692
    authPort: 23466
    notBefore: 2026-12-26T16:35:59.000Z
    notAfter: 2029-03-30T17:35:59.000Z
  - id: us
    address: 127.0.0.1:31763
    authPort: 30503
    notBefore: 2026-12-26T16:36:00.000Z
    notAfter: 2029-03-30T17:36:00.000Z
    revoked: true
  - id: store
    outbound: true
    relays:
      - eu
    notBefore: 2026-12-26T16:36:14.000Z
    notAfter: 2029-03-30T17:36:14.000Z
  - id: ap
    address: 127.0.0.1:29631
    authPort: 27537
    authHost: localhost
    gossipBindPort: 7946
    authBindPort: 8443
    noRelay: true
    notBefore: 2026-12-26T16:36:02.000Z
    notAfter: 2029-03-30T17:36:02.000Z
    secretName: muster-keys
