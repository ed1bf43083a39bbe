# Helm values of ap in the mesh acme. This file has no secrets, so it may go into git.
#
# The certificates in the Secret muster-keys expire on 2029-04-04. "muster renew" extends them.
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
  apiPort: 30335
  authUrl: "https://localhost:30335"

gossip:
  bind: "0.0.0.0:7946"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:20992"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:29214"
    - "127.0.0.1:31276"
    - "127.0.0.1:31532"
    - "127.0.0.1:20992"

# The auth server, which lets people sign in. "muster up" starts it if it has users, or policy keys and access to Kubernetes.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:8443"

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA3MIhdDmSW3EtsNDk34VHK/BNsHqpzN/tzC33z0GgFmc="
    - "MCowBQYDK2VwAyEAIcDqx/+a3fxSOeKIUjscXn6+rYtvKj27QoACgNaUi1s="
    - "MCowBQYDK2VwAyEAhGaDLDRYp8OAqZ63/upSpnxEJZR9K9IM1HPyUtOpulg="

kubernetes:
  existingSecret: "muster-keys"
