# Helm values of ap in the mesh acme. This file has no secrets, so it may go into git.
#
# The certificates in the Secret muster-keys expire on 2029-04-13. "muster renew" extends them.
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
  apiPort: 24548
  authUrl: "https://localhost:24548"

gossip:
  bind: "0.0.0.0:7946"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:21835"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:21354"
    - "127.0.0.1:21358"
    - "127.0.0.1:20867"
    - "127.0.0.1:21835"

# The sign-in server, which lets people sign in. "muster up" starts it if it has users, or policy keys and MUSTER_AUTH_KUBECONFIG.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:8443"

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAMXuAZm2x+d6yKv70jZVG3WiP/5umxRfUS7gOHSGt0+k="
    - "MCowBQYDK2VwAyEA+cxdwSyUnUR6cKwg6t6HPo9thzuL7GDW0KHCUOU2gh0="
    - "MCowBQYDK2VwAyEAzo1XUeEnGt5RZs74NYE8I/yjXkKQRNch0oIgmcxfco4="

kubernetes:
  existingSecret: "muster-keys"
