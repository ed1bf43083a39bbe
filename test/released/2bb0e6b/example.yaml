# A configuration of `muster agent` with every key: muster agent --config muster.yaml
#
# All keys are optional; the comments name the defaults. Each key is also a flag and an environment variable: flags override
# the environment, and the environment overrides this file. `muster agent --print-config` prints the effective configuration
# in the same format, with the source of every value.
#
# Durations have a unit: 200ms, 1s, 1m30s, 24h.

# Name of this node, unique in its mesh. Default: the host name.
nodeId: prod-eu

# Name of the mesh. Nodes of different meshes refuse each other. Default: default.
mesh: default

# Whether several agents with this id and advertised address run at once, as one member. Default: false.
replicated: false

# DNS name with the addresses of all replicas, by which they call each other. Needs replicated. Default: none.
siblings: ""

# Whether the agent of an outbound cluster may overlap with its successor, as in a rolling update. Needs outbound. Default: false.
rollingUpdate: false

# Whether this cluster only dials out. It opens no gossip port, and others reach it through its relays. Needs gossip.tls and
# gossip.bootstrapPeers, and rules out gossip.advertise, cluster.authUrl and cluster.authPublicUrl. Default: false.
outbound: false

# Members among which an outbound cluster chooses its two relays, such as [prod-eu, prod-us]. Default: all members that relay.
relays: []

# Whether this cluster refuses to relay for outbound clusters. Default: false.
noRelay: false

gossip:
  # Address that the gossip server listens on. Port 0 means any free port. Default: 127.0.0.1:7946, this machine only.
  bind: 0.0.0.0:7946

  # Address at which peers reach this node. Port 0 means the port that the gossip server listens on. Default: the bind address;
  # with 0.0.0.0 or [::] the first routable address of the host.
  advertise: gossip.prod-eu.example.com:7946

  # Proxy for all calls to peers: an http://, https:// or socks5:// URL, which may have credentials, or HOST:PORT. Default: none.
  # The auth server of an outbound cluster uses it too.
  proxy: proxy.prod-eu.example.com:3128

  # Certificate and private key of this node, and the CAs of the mesh, in PEM: paths, or the content itself. Reloaded when they change.
  # Default: none; the agent then accepts connections only from this machine. `muster invite` writes a file with all three.
  tls:
    cert: /etc/muster/gossip/tls.crt
    key: /etc/muster/gossip/tls.key
    ca: /etc/muster/gossip/ca.crt
    # URI in the certificate of each node, for certificates of your own CA. All nodes of a mesh need the same value. Default: this one.
    identity: spiffe://{mesh}/node/{id}

  # Whether the gossip server accepts other machines without certificates. Everybody who can reach the port can then read and change the
  # memberlist. Default: false.
  insecure: false

  # Bootstrap addresses. Default: none. The nodes need not run yet, and this node may be one of them.
  bootstrapPeers:
    # One address,
    - 10.0.3.7:7946
    # all addresses of a name,
    - dns://muster.prod-us.example.com:7946
    # or all addresses of a service record.
    - dns+srv://_gossip._tcp.muster.example.com

  # With fixed, the agent contacts `factor` random peers in every cycle, and waits for the thresholds.
  # Default: adaptive, which sends less and finds failures sooner. Agents of both schedules can share a mesh.
  schedule: adaptive

  # Peers to which each change is relayed, and random peers contacted per cycle while a member is failing, 1 to 100.
  # Default: 3; sensible: 2 to 6. A higher value spreads changes faster, and costs more traffic.
  factor: 3

  # Length of a cycle, 50ms to 5m. Default: 1s; sensible: 200ms to 10s. A longer cycle delays detection and reduces traffic.
  interval: 1s

  # How long a call to a peer may take, 10ms to 5m. Default: nine tenths of the interval. A longer timeout tolerates slower
  # links, and delays detection.
  rpcTimeout: 900ms

  # Consecutive cycles without an answer until a peer is suspected. Default: 5; sensible: 3 to 20. Each further cycle tolerates
  # worse links and delays detection by one interval.
  stalenessThreshold: 5

  # Consecutive cycles without an answer until a peer is dead; must be greater than stalenessThreshold. Default: 10. The
  # difference between the two, in intervals, is the suspicion timeout. Failures that peers confirm are found sooner, unless you
  # raise a threshold or their difference.
  deadThreshold: 10

  # How long a member that was found dead stays in the memberlist, 0s to 365d. Default: 7d.
  deadRetention: 7d

  # The same for a member whose agent was shut down. Default: 7d.
  leftRetention: 7d

  # Whether the gossip server offers gRPC server reflection, for tools such as grpcurl. Default: false.
  reflection: false

http:
  # Address that the HTTP server listens on. Port 0 means any free port. Default: 127.0.0.1:8080. An address other
  # than loopback needs tokenFile, oidc or insecure.
  bind: 127.0.0.1:8080

  # Whether anyone who can reach the server may read without a token. Default: false.
  insecure: false

  # Whether anyone who can reach the server may change labels, join, leave and forget without a token. Default: false.
  allowWrites: false

  # File with bearer tokens, one per line: "read TOKEN" or "read-write TOKEN". Reloaded when it changes. Default: none.
  tokenFile: /etc/muster/tokens

  # File with the keys that encrypt browser sessions, one per line. Default: none; sessions end with the process.
  sessionKeyFile: /etc/muster/session-keys

  # A second port, at which every client needs a token and can only read, and a folder with one token in each file.
  # Both are required. Default: none.
  readersBind: 0.0.0.0:7981
  readersDir: /etc/muster-readers

  # JWTs that are also accepted as bearer tokens. Default: none.
  oidc:
    # The exact value of their iss claim, and an audience that their aud claim must contain. Both are required.
    issuer: https://login.example.com
    audience: muster
    # URL of the issuer's public keys (JWKS). Default: found by OpenID Connect discovery.
    jwks: https://login.example.com/keys
    # Scope that a JWT needs for changes. Default: muster:write.
    writeScope: muster:write
    # How far the issuer's clock may differ from that of this host, 0s to 5m. Default: 5s.
    clockTolerance: 5s

  # Certificate chain and private key for HTTPS, in PEM. Both are required. Reloaded when they change. Default: none, plain HTTP.
  tls:
    cert: /etc/muster/tls/tls.crt
    key: /etc/muster/tls/tls.key

  # Origins whose pages may call the API from a browser. Default: none.
  corsOrigins:
    - https://console.example.com

  # Proxies whose X-Forwarded-* headers are trusted: addresses or networks. Default: none.
  trustedProxies:
    - 10.1.0.0/16

  # Path below which a reverse proxy serves this node. The proxy may remove it from the requests or not. Default: none.
  basePath: /muster

  # Requests that one client address may make per second on average. Default: 100.
  rate: 100

  # Requests that one client address may make at once. Default: twice the rate.
  burst: 200

metrics:
  # Address of a separate server for /metrics and the probes. Default: none; the HTTP server serves them.
  bind: 127.0.0.1:9090

  # Maximum number of members for which /metrics has series of their own. Default: 1000.
  members: 1000

  # Keys of the members' labels that /metrics shows. Anybody can read them there. Default: [env, role].
  labels: [env, role]

# What this node publishes about its cluster.
cluster:
  # URL of the API server, without credentials. Default: none; the node then publishes an empty endpoint and logs a warning.
  apiEndpoint: https://api.prod-eu.example.com:6443

  # Certificate authority of the API server, in PEM. Default: in a pod that of its service account, else the system's.
  apiCaFile: /etc/kubernetes/pki/ca.crt

  # Name in the certificate of the API server. Kubeconfigs get it as tls-server-name. Default: the host of apiEndpoint.
  apiTlsServerName: kubernetes

  # A second URL at which the agent checks the API server, as seen from inside the cluster. Default: none.
  apiCheckUrl: https://kubernetes.default.svc/readyz

  # Bearer token for the checks of an API server that refuses anonymous requests. Default: none.
  apiTokenFile: /etc/muster/api-token

  # Port at which others reach the auth server. Default: 8443.
  apiPort: 8443

  # Whether an auth server runs beside this agent. Default: true with an identity source; with only policy.keys, once it has reported.
  hasAuthServer: true

  # HTTPS address at which the auth server has the certificate of the mesh. `muster login` and other clusters connect there.
  # Default: the host of gossip.advertise with apiPort, if the cluster has an auth server with a certificate.
  authUrl: https://auth.prod-eu.example.com

  # A second address of the auth server, with a public certificate for browsers. Pages link to it. Default: none.
  authPublicUrl: https://login.prod-eu.example.com

  # URL at which other clusters reach your own server beside this agent. Default: none.
  serviceUrl: https://shop.prod-eu.example.com

  # URL at which the agent checks that server, also tcp:// or grpc://. It is not published. Default: none.
  serviceCheckUrl: http://127.0.0.1:3000/healthz

  # Host header of that check. Default: the host of its URL.
  serviceCheckHost: shop.prod-eu.example.com

  # Further headers of that check, which are not published. Default: none.
  serviceCheckHeaders:
    X-Forwarded-Proto: https

  # Whether that check verifies the server's certificate. Default: false.
  serviceCheckVerify: false

  # Path at which the agent also checks that server from outside, on the host of serviceUrl. Default: none.
  servicePublicCheck: /healthz

  # How long the checks may fail before the server is no longer READY, from 0s to 2m. Default: 10s.
  serviceTolerance: 10s

  # A reason, such as "database upgrade", takes that server out of use without an alert. Default: none.
  serviceMaintenance: ""

  # The order of /services for the readers of this agent that give no prefer. Default: none.
  prefer: role=primary,region

  # Whether the agent requests the URLs of the listed services. Default: true.
  checkLastKnown: true

  # At most 64 labels with the syntax of Kubernetes. Default: none.
  labels:
    env: prod
    topology.kubernetes.io/region: eu-west-1

  # At most 16 links and notes, which every member can read. Default: none.
  annotations:
    owner: Platform team, Lisbon
    dashboard: https://grafana.example.com/d/login?var-cluster=prod-eu

# One signed policy for the fleet.
policy:
  # The public keys whose policy, blocks and revocations this cluster obeys. `muster invite` writes them. Default: none.
  keys: [MCowBQYDK2VwAyEAGb9ECWmEzf6FQbrBZ9w7lshQhqowtrbLDFw4rXAxZuE=]

# Only `muster auth-server` reads this section. docs/sign-in/reference/settings.md has all of its settings.
auth:
  # The users, and the rules for those of the provider. Default: none.
  usersFile: /etc/muster/users.yaml

  # The OpenID Connect provider. Default: none.
  oidc:
    # The exact value of the iss claim, and the client for `muster login`. Both are required.
    issuer: https://login.example.com
    clientId: muster
    # Only if the provider demands a secret of that client. It is public. Default: none.
    clientSecret: public-secret
    # `muster login` gets the browser back at http://HOST:PORT/callback/login.example.com. Default: 127.0.0.1, any free port.
    redirectHost: 127.0.0.1
    redirectPorts: [8000, 18000]
    # A second client, for the login in a browser, and the file with its secret. Default: none.
    pageClientId: muster-page
    pageClientSecretFile: /etc/muster/page-secret
    # Scopes besides openid. Default: profile and email, and groups if the provider offers and accepts it.
    scopes: [profile, email, groups]
    # The CA of the provider's certificate. Default: the public authorities.
    caFile: /etc/muster/provider-ca.crt
    # The claims that identify a user, name them, and list their groups. Default: sub, a verified email, and groups.
    subjectClaim: sub
    nameClaim: upn
    groupsClaim: groups

  # The only ClusterRoles that this cluster grants. Default: all that the auth server may bind, but edit, admin and
  # cluster-admin only in namespaces.
  grantableRoles: [view, edit]

  # Whether Kubernetes sees the name and the groups of a user, and the prefix that they get. Default: false, and muster:.
  impersonate: false
  impersonationPrefix: "muster:"

# Directory for the snapshot, with which a restarted node can rejoin its mesh without a bootstrap node. Default: none, memory
# only.
dataDir: /var/lib/muster

# In a pod: a Secret in which the agent keeps revocations, renewals and members, and the token with which it reads and updates it.
# Default: none.
stateSecret: muster-agent-state
stateTokenFile: /etc/muster/state/token

# A second file, such as that of a ConfigMap, whose labels and service URLs replace those above. It may be missing. Default: none.
overridesFile: /etc/muster/overrides/muster.yaml

# How long the agent may take to leave, finish requests and stop after a signal, 1s to 10m. Default: 25s.
drainTimeout: 25s

log:
  # Minimum severity of the messages that are logged: trace, debug, info, warn, error, fatal or silent. Default: info.
  level: info

  # json has one object per line, pretty is for reading in a terminal. Default: json; pretty on a terminal.
  format: json
