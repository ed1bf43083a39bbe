# Helm values of ap in the mesh acme. This file has no secrets, so it may go into git.
#
# The certificates in the Secret muster-keys expire on 2029-04-06. "muster renew" extends them.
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
  apiPort: 27087
  authUrl: "https://localhost:27087"

gossip:
  bind: "0.0.0.0:7946"
  # Address at which the other clusters reach this one.
  advertise: "127.0.0.1:24170"
  # Reachable clusters invited so far. One that answers is enough.
  bootstrapPeers:
    - "127.0.0.1:25886"
    - "127.0.0.1:21782"
    - "127.0.0.1:20853"
    - "127.0.0.1:24170"

# The auth server, which lets people sign in. "muster up" starts it if it has users, or policy keys and access to Kubernetes.
auth:
  # usersFile: /etc/muster/users.yaml
  bind: "0.0.0.0:8443"

# This cluster obeys the policy, blocks and revocations that these keys sign.
policy:
  keys:
    - "MCowBQYDK2VwAyEA26FAf3WnMnld/o4nyvA4rb42s2ijnojc7ELmx1EBIpw="
    - "MCowBQYDK2VwAyEAPiJg81NYj0FlP6B9WXjLv6JPNugHzRi7Xm7UFqlpalQ="
    - "MCowBQYDK2VwAyEAjDeQ8PLKPlOyR0xvqo1bc2ByKM+ekS55wbuldfVyr/0="

kubernetes:
  existingSecret: "muster-keys"
