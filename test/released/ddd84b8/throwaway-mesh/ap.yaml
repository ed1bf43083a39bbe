# Helm values of ap in the mesh acme. This file has no secrets, so it may go into git.
#
# The certificates in the Secret muster-keys expire on 2029-04-07. "muster renew" extends them.
# To replace the Secret, and this file:
#   muster invite ap --secret-file ap-keys.yaml

nodeId: "ap"
mesh: "acme"

# This cluster does not relay for outbound clusters.
noRelay: true

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's sign-in server is reached.
  apiPort: 30973
  authUrl: "https://localhost:30973"

gossip:
  bind: "0.0.0.0:7946"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:25582"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:31146"
    - "127.0.0.1:23694"
    - "127.0.0.1:28725"
    - "127.0.0.1:25582"

# The sign-in server, which lets people sign in. "muster up" starts it if it has users, or policy keys and access to Kubernetes.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:8443"

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA9bYiLTDzOZZldXav7EaCMofB0CxAhqNbHl53cP5HKF4="
    - "MCowBQYDK2VwAyEAbBbdbtDG5c7c072WXVgE8omXQkqiKHDX/cuQkLmzskE="
    - "MCowBQYDK2VwAyEA3xyS2luNDGkOd95sa2K+8gSSeWM4naO/U9d9hjPCWcI="

kubernetes:
  existingSecret: "muster-keys"
