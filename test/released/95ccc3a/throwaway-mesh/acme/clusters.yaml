# The clusters that were invited to this mesh. "muster invite" gives their addresses to each further cluster.
# "muster remove ID" deletes a cluster here.
mesh: acme
clusters:
  - id: eu
    address: 127.0.0.1:21354
    authPort: 31385
    notBefore: 2027-01-09T16:35:55.000Z
    notAfter: 2029-10-05T17:37:10.000Z
    renewedAt: 2027-01-09T17:37:10.395Z
    policyKeys: [ MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k=, MCowBQYDK2VwAyEA+cxdwSyUnUR6cKwg6t6HPo9thzuL7GDW0KHCUOU2gh0=, MCowBQYDK2VwAyEAzo1XUeEnGt5RZs74NYE8I/yjXkKQRNch0oIgmcxfco4= ] # eu
  - id: us
    address: 127.0.0.1:21358
    authPort: 25992
    notBefore: 2027-01-09T16:35:58.000Z
    notAfter: 2029-04-13T17:35:58.000Z
    revoked: true
    policyKeys: [ MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k=, MCowBQYDK2VwAyEA+cxdwSyUnUR6cKwg6t6HPo9thzuL7GDW0KHCUOU2gh0=, MCowBQYDK2VwAyEAzo1XUeEnGt5RZs74NYE8I/yjXkKQRNch0oIgmcxfco4= ] # us
  - id: store
    outbound: true
    relays: [ eu ] # store
    notBefore: 2027-01-09T16:36:51.000Z
    notAfter: 2029-04-13T17:36:51.000Z
    publishedApiEndpoint: https://api.store.example.com:6443 # store
    policyKeys: [ MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k=, MCowBQYDK2VwAyEA+cxdwSyUnUR6cKwg6t6HPo9thzuL7GDW0KHCUOU2gh0=, MCowBQYDK2VwAyEAzo1XUeEnGt5RZs74NYE8I/yjXkKQRNch0oIgmcxfco4= ] # store
  - id: lab
    address: 127.0.0.1:20867
    authPort: 24019
    notBefore: 2027-01-09T16:36:10.000Z
    notAfter: 2029-04-13T17:36:10.000Z
    policyKeys: [ MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k=, MCowBQYDK2VwAyEA+cxdwSyUnUR6cKwg6t6HPo9thzuL7GDW0KHCUOU2gh0=, MCowBQYDK2VwAyEAzo1XUeEnGt5RZs74NYE8I/yjXkKQRNch0oIgmcxfco4= ] # lab
  - id: ap
    address: 127.0.0.1:21835
    authPort: 24548
    authHost: localhost # ap
    gossipBindPort: 7946 # ap
    authBindPort: 8443 # ap
    noRelay: true # ap
    notBefore: 2027-01-09T16:36:13.000Z
    notAfter: 2029-04-13T17:36:13.000Z
    secretName: muster-keys # ap
    policyKeys: [ MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k=, MCowBQYDK2VwAyEA+cxdwSyUnUR6cKwg6t6HPo9thzuL7GDW0KHCUOU2gh0=, MCowBQYDK2VwAyEAzo1XUeEnGt5RZs74NYE8I/yjXkKQRNch0oIgmcxfco4= ] # ap
