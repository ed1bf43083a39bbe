# The clusters that were invited to this mesh. "muster invite" gives their addresses to each further cluster.
# "muster remove ID" deletes a cluster here.
mesh: acme
clusters:
  - id: eu
    address: 127.0.0.1:29214
    authPort: 28813
    notBefore: 2026-12-31T11:20:13.000Z
    notAfter: 2029-09-26T12:20:30.000Z
    renewedAt: 2026-12-31T12:20:30.289Z
    policyKeys: [ MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc=, MCowBQYDK2VwAyEAIcDqx/+a3fxSOeKIUjscXn6+rYtvKj27QoACgNaUi1s=, MCowBQYDK2VwAyEAhGaDLDRYp8OAqZ63/upSpnxEJZR9K9IM1HPyUtOpulg= ] # eu
  - id: us
    address: 127.0.0.1:31276
    authPort: 31030
    notBefore: 2026-12-31T11:20:14.000Z
    notAfter: 2029-04-04T12:20:14.000Z
    revoked: true
    policyKeys: [ MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc=, MCowBQYDK2VwAyEAIcDqx/+a3fxSOeKIUjscXn6+rYtvKj27QoACgNaUi1s=, MCowBQYDK2VwAyEAhGaDLDRYp8OAqZ63/upSpnxEJZR9K9IM1HPyUtOpulg= ] # us
  - id: store
    outbound: true
    relays: [ eu ] # store
    notBefore: 2026-12-31T11:20:27.000Z
    notAfter: 2029-04-04T12:20:27.000Z
    policyKeys: [ MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc=, MCowBQYDK2VwAyEAIcDqx/+a3fxSOeKIUjscXn6+rYtvKj27QoACgNaUi1s=, MCowBQYDK2VwAyEAhGaDLDRYp8OAqZ63/upSpnxEJZR9K9IM1HPyUtOpulg= ] # store
  - id: lab
    address: 127.0.0.1:31532
    authPort: 25511
    notBefore: 2026-12-31T11:20:17.000Z
    notAfter: 2029-04-04T12:20:17.000Z
    policyKeys: [ MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc=, MCowBQYDK2VwAyEAIcDqx/+a3fxSOeKIUjscXn6+rYtvKj27QoACgNaUi1s=, MCowBQYDK2VwAyEAhGaDLDRYp8OAqZ63/upSpnxEJZR9K9IM1HPyUtOpulg= ] # lab
  - id: ap
    address: 127.0.0.1:20992
    authPort: 30335
    authHost: localhost # ap
    gossipBindPort: 7946 # ap
    authBindPort: 8443 # ap
    noRelay: true # ap
    notBefore: 2026-12-31T11:20:18.000Z
    notAfter: 2029-04-04T12:20:18.000Z
    secretName: muster-keys # ap
    policyKeys: [ MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc=, MCowBQYDK2VwAyEAIcDqx/+a3fxSOeKIUjscXn6+rYtvKj27QoACgNaUi1s=, MCowBQYDK2VwAyEAhGaDLDRYp8OAqZ63/upSpnxEJZR9K9IM1HPyUtOpulg= ] # ap
