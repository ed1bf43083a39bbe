# Helm values of ap in the mesh acme. This file has no secrets, so it may go into git.
#
# The certificates in the Secret muster-keys expire on 2029-04-14. "muster renew" extends them.
# To replace the Secret, and this file:
#   muster invite ap --secret-file acme/ap-keys.yaml

nodeId: "ap"
mesh: "acme"

# This cluster does not relay for outbound clusters.
noRelay: true

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's sign-in server is reached.
  apiPort: 23117
  authUrl: "https://localhost:23117"

gossip:
  bind: "0.0.0.0:7946"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:24417"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:28583"
    - "127.0.0.1:23673"
    - "127.0.0.1:30807"
    - "127.0.0.1:24417"

# The sign-in server, which lets people sign in. "muster up" starts it if it has users, or policy keys and MUSTER_AUTH_KUBECONFIG.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:8443"

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA+NKx9HPEy4rBuawBsx1uqu/mWvpLufmb5dnWzDU3qwA="
    - "MCowBQYDK2VwAyEA49cE1WRfV6FMD3ZQ9keuifMfIpTWxCPW9rIKdmvfV+g="
    - "MCowBQYDK2VwAyEATxKs1U1YbJ8QuJ0rBlxtdKgyEZuD6jwCpZm5vGQg7lU="

kubernetes:
  existingSecret: "muster-keys"
