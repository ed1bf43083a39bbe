# Helm values of ap in the mesh acme. This file has no secrets, so it may go into git.
#
# The certificates in the Secret muster-keys expire on 2029-04-12. "muster renew" extends them.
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
  apiPort: 23724
  authUrl: "https://localhost:23724"

gossip:
  bind: "0.0.0.0:7946"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:20670"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:23915"
    - "127.0.0.1:23632"
    - "127.0.0.1:29797"
    - "127.0.0.1:20670"

# The sign-in server, which lets people sign in. "muster up" starts it if it has users, or policy keys and MUSTER_AUTH_KUBECONFIG.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:8443"

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAThUUNm2w5gFXNVErT4SzaWJgxoMmRudZOnyI+HG/Suc="
    - "MCowBQYDK2VwAyEAjLfU2KqHSDMLpZ60Wn6wuqHNV48L0p4WSn81Z2oZu38="
    - "MCowBQYDK2VwAyEA31K1apNuo0+np/yO80B3FMWth1GBLCOI5pIhugOxOAg="

kubernetes:
  existingSecret: "muster-keys"
