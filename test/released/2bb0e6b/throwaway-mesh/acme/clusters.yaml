# The clusters that were invited to this mesh. "muster invite" gives their addresses to each further cluster.
# "muster remove ID" deletes a cluster here.
mesh: acme
clusters:
  - id: eu
    address: 127.0.0.1:28583
    authPort: 24076
    notBefore: 2027-01-10T06:44:07.000Z
    notAfter: 2029-10-06T07:44:21.000Z
    renewedAt: 2027-01-10T07:44:21.200Z
    policyKeys: [ MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA=, MCowBQYDK2VwAyEA49cE1WRfV6FMD3ZQ9keuifMfIpTWxCPW9rIKdmvfV+g=, MCowBQYDK2VwAyEATxKs1U1YbJ8QuJ0rBlxtdKgyEZuD6jwCpZm5vGQg7lU= ] # eu
  - id: us
    address: 127.0.0.1:23673
    authPort: 26080
    notBefore: 2027-01-10T06:44:07.000Z
    notAfter: 2029-04-14T07:44:07.000Z
    revoked: true
    policyKeys: [ MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA=, MCowBQYDK2VwAyEA49cE1WRfV6FMD3ZQ9keuifMfIpTWxCPW9rIKdmvfV+g=, MCowBQYDK2VwAyEATxKs1U1YbJ8QuJ0rBlxtdKgyEZuD6jwCpZm5vGQg7lU= ] # us
  - id: store
    outbound: true
    relays: [ eu ] # store
    notBefore: 2027-01-10T06:44:17.000Z
    notAfter: 2029-04-14T07:44:17.000Z
    publishedApiEndpoint: https://api.store.example.com:6443 # store
    policyKeys: [ MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA=, MCowBQYDK2VwAyEA49cE1WRfV6FMD3ZQ9keuifMfIpTWxCPW9rIKdmvfV+g=, MCowBQYDK2VwAyEATxKs1U1YbJ8QuJ0rBlxtdKgyEZuD6jwCpZm5vGQg7lU= ] # store
  - id: lab
    address: 127.0.0.1:30807
    authPort: 22587
    notBefore: 2027-01-10T06:44:10.000Z
    notAfter: 2029-04-14T07:44:10.000Z
    policyKeys: [ MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA=, MCowBQYDK2VwAyEA49cE1WRfV6FMD3ZQ9keuifMfIpTWxCPW9rIKdmvfV+g=, MCowBQYDK2VwAyEATxKs1U1YbJ8QuJ0rBlxtdKgyEZuD6jwCpZm5vGQg7lU= ] # lab
  - id: ap
    address: 127.0.0.1:24417
    authPort: 23117
    authHost: localhost # ap
    gossipBindPort: 7946 # ap
    authBindPort: 8443 # ap
    noRelay: true # ap
    notBefore: 2027-01-10T06:44:11.000Z
    notAfter: 2029-04-14T07:44:11.000Z
    secretName: muster-keys # ap
    policyKeys: [ MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA=, MCowBQYDK2VwAyEA49cE1WRfV6FMD3ZQ9keuifMfIpTWxCPW9rIKdmvfV+g=, MCowBQYDK2VwAyEATxKs1U1YbJ8QuJ0rBlxtdKgyEZuD6jwCpZm5vGQg7lU= ] # ap
