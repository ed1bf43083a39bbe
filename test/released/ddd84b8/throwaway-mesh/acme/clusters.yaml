# The clusters that were invited to this mesh. "muster invite" gives their addresses to each further cluster.
# "muster remove ID" deletes a cluster here.
mesh: acme
clusters:
  - id: eu
    address: 127.0.0.1:31146
    authPort: 24817
    notBefore: 2027-01-03T02:33:28.000Z
    notAfter: 2029-09-29T03:33:58.000Z
    renewedAt: 2027-01-03T03:33:58.473Z
    policyKeys: [ MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4=, MCowBQYDK2VwAyEAbBbdbtDG5c7c072WXVgE8omXQkqiKHDX/cuQkLmzskE=, MCowBQYDK2VwAyEA3xyS2luNDGkOd95sa2K+8gSSeWM4naO/U9d9hjPCWcI= ] # eu
  - id: us
    address: 127.0.0.1:23694
    authPort: 21517
    notBefore: 2027-01-03T02:33:29.000Z
    notAfter: 2029-04-07T03:33:29.000Z
    revoked: true
    policyKeys: [ MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4=, MCowBQYDK2VwAyEAbBbdbtDG5c7c072WXVgE8omXQkqiKHDX/cuQkLmzskE=, MCowBQYDK2VwAyEA3xyS2luNDGkOd95sa2K+8gSSeWM4naO/U9d9hjPCWcI= ] # us
  - id: store
    outbound: true
    relays: [ eu ] # store
    notBefore: 2027-01-03T02:33:52.000Z
    notAfter: 2029-04-07T03:33:52.000Z
    publishedApiEndpoint: https://api.store.example.com:6443 # store
    policyKeys: [ MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4=, MCowBQYDK2VwAyEAbBbdbtDG5c7c072WXVgE8omXQkqiKHDX/cuQkLmzskE=, MCowBQYDK2VwAyEA3xyS2luNDGkOd95sa2K+8gSSeWM4naO/U9d9hjPCWcI= ] # store
  - id: lab
    address: 127.0.0.1:28725
    authPort: 24721
    notBefore: 2027-01-03T02:33:35.000Z
    notAfter: 2029-04-07T03:33:35.000Z
    policyKeys: [ MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4=, MCowBQYDK2VwAyEAbBbdbtDG5c7c072WXVgE8omXQkqiKHDX/cuQkLmzskE=, MCowBQYDK2VwAyEA3xyS2luNDGkOd95sa2K+8gSSeWM4naO/U9d9hjPCWcI= ] # lab
  - id: ap
    address: 127.0.0.1:25582
    authPort: 30973
    authHost: localhost # ap
    gossipBindPort: 7946 # ap
    authBindPort: 8443 # ap
    noRelay: true # ap
    notBefore: 2027-01-03T02:33:37.000Z
    notAfter: 2029-04-07T03:33:37.000Z
    secretName: muster-keys # ap
    policyKeys: [ MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4=, MCowBQYDK2VwAyEAbBbdbtDG5c7c072WXVgE8omXQkqiKHDX/cuQkLmzskE=, MCowBQYDK2VwAyEA3xyS2luNDGkOd95sa2K+8gSSeWM4naO/U9d9hjPCWcI= ] # ap
