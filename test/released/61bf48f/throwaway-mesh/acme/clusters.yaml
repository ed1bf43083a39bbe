# The clusters that were invited to this mesh. "muster invite" gives their addresses to each further cluster.
# "muster remove ID" deletes a cluster here.
mesh: acme
clusters:
  - id: eu
    address: 127.0.0.1:23915
    authPort: 25538
    notBefore: 2027-01-08T17:24:46.000Z
    notAfter: 2029-10-04T18:24:55.000Z
    renewedAt: 2027-01-08T18:24:55.913Z
    policyKeys: [ MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc=, MCowBQYDK2VwAyEAjLfU2KqHSDMLpZ60Wn6wuqHNV48L0p4WSn81Z2oZu38=, MCowBQYDK2VwAyEA31K1apNuo0+np/yO80B3FMWth1GBLCOI5pIhugOxOAg= ] # eu
  - id: us
    address: 127.0.0.1:23632
    authPort: 28730
    notBefore: 2027-01-08T17:24:46.000Z
    notAfter: 2029-04-12T18:24:46.000Z
    revoked: true
    policyKeys: [ MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc=, MCowBQYDK2VwAyEAjLfU2KqHSDMLpZ60Wn6wuqHNV48L0p4WSn81Z2oZu38=, MCowBQYDK2VwAyEA31K1apNuo0+np/yO80B3FMWth1GBLCOI5pIhugOxOAg= ] # us
  - id: store
    outbound: true
    relays: [ eu ] # store
    notBefore: 2027-01-08T17:24:53.000Z
    notAfter: 2029-04-12T18:24:53.000Z
    publishedApiEndpoint: https://api.store.example.com:6443 # store
    policyKeys: [ MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc=, MCowBQYDK2VwAyEAjLfU2KqHSDMLpZ60Wn6wuqHNV48L0p4WSn81Z2oZu38=, MCowBQYDK2VwAyEA31K1apNuo0+np/yO80B3FMWth1GBLCOI5pIhugOxOAg= ] # store
  - id: lab
    address: 127.0.0.1:29797
    authPort: 25481
    notBefore: 2027-01-08T17:24:48.000Z
    notAfter: 2029-04-12T18:24:48.000Z
    policyKeys: [ MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc=, MCowBQYDK2VwAyEAjLfU2KqHSDMLpZ60Wn6wuqHNV48L0p4WSn81Z2oZu38=, MCowBQYDK2VwAyEA31K1apNuo0+np/yO80B3FMWth1GBLCOI5pIhugOxOAg= ] # lab
  - id: ap
    address: 127.0.0.1:20670
    authPort: 23724
    authHost: localhost # ap
    gossipBindPort: 7946 # ap
    authBindPort: 8443 # ap
    noRelay: true # ap
    notBefore: 2027-01-08T17:24:48.000Z
    notAfter: 2029-04-12T18:24:48.000Z
    secretName: muster-keys # ap
    policyKeys: [ MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc=, MCowBQYDK2VwAyEAjLfU2KqHSDMLpZ60Wn6wuqHNV48L0p4WSn81Z2oZu38=, MCowBQYDK2VwAyEA31K1apNuo0+np/yO80B3FMWth1GBLCOI5pIhugOxOAg= ] # ap
