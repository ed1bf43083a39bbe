# The clusters that were invited to this mesh. "muster invite" gives their addresses to each further cluster.
# "muster remove ID" deletes a cluster here.
mesh: acme
clusters:
  - id: eu
    address: 127.0.0.1:25886
    authPort: 27584
    notBefore: 2027-01-02T06:12:00.000Z
    notAfter: 2029-09-28T07:12:24.000Z
    renewedAt: 2027-01-02T07:12:24.697Z
    policyKeys: [ MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw=, MCowBQYDK2VwAyEAPiJg81NYj0FlP6B9WXjLv6JPNugHzRi7Xm7UFqlpalQ=, MCowBQYDK2VwAyEAjDeQ8PLKPlOyR0xvqo1bc2ByKM+ekS55wbuldfVyr/0= ] # eu
  - id: us
    address: 127.0.0.1:21782
    authPort: 21888
    notBefore: 2027-01-02T06:12:01.000Z
    notAfter: 2029-04-06T07:12:01.000Z
    revoked: true
    policyKeys: [ MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw=, MCowBQYDK2VwAyEAPiJg81NYj0FlP6B9WXjLv6JPNugHzRi7Xm7UFqlpalQ=, MCowBQYDK2VwAyEAjDeQ8PLKPlOyR0xvqo1bc2ByKM+ekS55wbuldfVyr/0= ] # us
  - id: store
    outbound: true
    relays: [ eu ] # store
    notBefore: 2027-01-02T06:12:19.000Z
    notAfter: 2029-04-06T07:12:19.000Z
    publishedApiEndpoint: https://api.store.example.com:6443 # store
    policyKeys: [ MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw=, MCowBQYDK2VwAyEAPiJg81NYj0FlP6B9WXjLv6JPNugHzRi7Xm7UFqlpalQ=, MCowBQYDK2VwAyEAjDeQ8PLKPlOyR0xvqo1bc2ByKM+ekS55wbuldfVyr/0= ] # store
  - id: lab
    address: 127.0.0.1:20853
    authPort: 22981
    notBefore: 2027-01-02T06:12:04.000Z
    notAfter: 2029-04-06T07:12:04.000Z
    policyKeys: [ MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw=, MCowBQYDK2VwAyEAPiJg81NYj0FlP6B9WXjLv6JPNugHzRi7Xm7UFqlpalQ=, MCowBQYDK2VwAyEAjDeQ8PLKPlOyR0xvqo1bc2ByKM+ekS55wbuldfVyr/0= ] # lab
  - id: ap
    address: 127.0.0.1:24170
    authPort: 27087
    authHost: localhost # ap
    gossipBindPort: 7946 # ap
    authBindPort: 8443 # ap
    noRelay: true # ap
    notBefore: 2027-01-02T06:12:05.000Z
    notAfter: 2029-04-06T07:12:05.000Z
    secretName: muster-keys # ap
    policyKeys: [ MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw=, MCowBQYDK2VwAyEAPiJg81NYj0FlP6B9WXjLv6JPNugHzRi7Xm7UFqlpalQ=, MCowBQYDK2VwAyEAjDeQ8PLKPlOyR0xvqo1bc2ByKM+ekS55wbuldfVyr/0= ] # ap
