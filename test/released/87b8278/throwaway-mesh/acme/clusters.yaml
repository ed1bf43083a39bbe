# The clusters that were invited to this mesh. "muster invite" gives their addresses to each further cluster.
# "muster remove ID" deletes a cluster here.
mesh: acme
clusters:
  - id: eu
    address: 127.0.0.1:31349
    authPort: 27095
    notBefore: 2027-01-01T04:01:30.000Z
    notAfter: 2029-09-27T05:03:29.000Z
    renewedAt: 2027-01-01T05:03:29.192Z
    policyKeys: [ MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk=, MCowBQYDK2VwAyEAFumwTdQCRQ2qAGnK4HfnrKqL3WzcmkqA0VLBQeIy7NU=, MCowBQYDK2VwAyEASclNbT5KsQOw54k2QAeg8dvs4NvmT8SKVu/eDgTK5fo= ] # eu
  - id: us
    address: 127.0.0.1:22074
    authPort: 29272
    notBefore: 2027-01-01T04:01:36.000Z
    notAfter: 2029-04-05T05:01:36.000Z
    revoked: true
    policyKeys: [ MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk=, MCowBQYDK2VwAyEAFumwTdQCRQ2qAGnK4HfnrKqL3WzcmkqA0VLBQeIy7NU=, MCowBQYDK2VwAyEASclNbT5KsQOw54k2QAeg8dvs4NvmT8SKVu/eDgTK5fo= ] # us
  - id: store
    outbound: true
    relays: [ eu ] # store
    notBefore: 2027-01-01T04:03:06.000Z
    notAfter: 2029-04-05T05:03:06.000Z
    publishedApiEndpoint: https://api.store.example.com:6443 # store
    policyKeys: [ MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk=, MCowBQYDK2VwAyEAFumwTdQCRQ2qAGnK4HfnrKqL3WzcmkqA0VLBQeIy7NU=, MCowBQYDK2VwAyEASclNbT5KsQOw54k2QAeg8dvs4NvmT8SKVu/eDgTK5fo= ] # store
  - id: lab
    address: 127.0.0.1:26590
    authPort: 22728
    notBefore: 2027-01-01T04:01:58.000Z
    notAfter: 2029-04-05T05:01:58.000Z
    policyKeys: [ MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk=, MCowBQYDK2VwAyEAFumwTdQCRQ2qAGnK4HfnrKqL3WzcmkqA0VLBQeIy7NU=, MCowBQYDK2VwAyEASclNbT5KsQOw54k2QAeg8dvs4NvmT8SKVu/eDgTK5fo= ] # lab
  - id: ap
    address: 127.0.0.1:28433
    authPort: 24135
    authHost: localhost # ap
    gossipBindPort: 7946 # ap
    authBindPort: 8443 # ap
    noRelay: true # ap
    notBefore: 2027-01-01T04:02:05.000Z
    notAfter: 2029-04-05T05:02:05.000Z
    secretName: muster-keys # ap
    policyKeys: [ MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk=, MCowBQYDK2VwAyEAFumwTdQCRQ2qAGnK4HfnrKqL3WzcmkqA0VLBQeIy7NU=, MCowBQYDK2VwAyEASclNbT5KsQOw54k2QAeg8dvs4NvmT8SKVu/eDgTK5fo= ] # ap
