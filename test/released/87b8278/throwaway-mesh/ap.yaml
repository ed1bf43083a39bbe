# Helm values of ap in the mesh acme. This file has no secrets, so it may go into git.
#
# The certificates in the Secret muster-keys expire on 2029-04-05. "muster renew" extends them.
# To replace the Secret, and this file:
#   muster invite ap --secret-file ap-keys.yaml

nodeId: "ap"
mesh: "acme"

# This cluster does not relay for outbound clusters.
noRelay: true

cluster:
  # URL of the cluster's API server, published to all members.
  # apiEndpoint: https://api.example.com:6443
  # Port at which the cluster's auth server is reached.
  apiPort: 24135
  authUrl: "https://localhost:24135"

gossip:
  bind: "0.0.0.0:7946"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:28433"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:31349"
    - "127.0.0.1:22074"
    - "127.0.0.1:26590"
    - "127.0.0.1:28433"

# The auth server, which lets people sign in. "muster up" starts it if it has users, or policy keys and access to Kubernetes.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:8443"

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEAAKRujb8Yv+nUfHXtUvoQf5n6eaxP/iN+GjAuw/2DDWk="
    - "MCowBQYDK2VwAyEAFumwTdQCRQ2qAGnK4HfnrKqL3WzcmkqA0VLBQeIy7NU="
    - "MCowBQYDK2VwAyEASclNbT5KsQOw54k2QAeg8dvs4NvmT8SKVu/eDgTK5fo="

kubernetes:
  existingSecret: "muster-keys"
