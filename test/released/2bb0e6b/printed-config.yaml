nodeId: node # flag --node-id
mesh: default # default
replicated: false # default
siblings: null # default
rollingUpdate: false # default
outbound: false # default
# default
relays: []
noRelay: false # default
gossip:
  bind: 127.0.0.1:7946 # default
  advertise: 127.0.0.1:7946 # default
  proxy: null # default
  tls:
    cert: null # default
    key: null # default
    ca: null # default
    identity: spiffe://{mesh}/node/{id} # default
  insecure: false # default
  # default
  bootstrapPeers: []
  schedule: adaptive # default
  factor: 3 # default
  interval: 1s # default
  rpcTimeout: 900ms # default
  stalenessThreshold: 5 # default
  deadThreshold: 10 # default
  deadRetention: 7d # default
  leftRetention: 7d # default
  reflection: false # default
http:
  bind: 127.0.0.1:8080 # default
  insecure: false # default
  allowWrites: false # default
  tokenFile: null # default
  sessionKeyFile: null # default
  oidc:
    issuer: null # default
    audience: null # default
    jwks: null # default
    writeScope: muster:write # default
    clockTolerance: 5s # default
  tls:
    cert: null # default
    key: null # default
  # default
  corsOrigins: []
  # default
  trustedProxies: []
  basePath: "" # default
  rate: 100 # default
  burst: 200 # default
  readersBind: null # default
  readersDir: null # default
metrics:
  bind: null # default
  members: 1000 # default
  # default
  labels:
    - env
    - role
cluster:
  apiEndpoint: "" # default
  apiCaFile: null # default
  apiTlsServerName: null # default
  apiCheckUrl: null # default
  apiTokenFile: null # default
  apiPort: 8443 # default
  hasAuthServer: null # default
  authUrl: null # default
  authPublicUrl: null # default
  serviceUrl: null # default
  serviceCheckUrl: null # default
  serviceCheckHost: null # default
  serviceCheckHeaders: null # default
  serviceCheckVerify: false # default
  servicePublicCheck: null # default
  serviceTolerance: 10s # default
  serviceMaintenance: null # default
  prefer: null # default
  checkLastKnown: true # default
  # default
  labels: {}
  # flag --annotation
  annotations:
    dashboard: https://grafana.example.com/d/shop?a=1,2&b=3#top
    owner: "Platform team: Zürich, 東京"
    release: "1.10"
policy:
  # default
  keys: []
dataDir: null # default
stateSecret: null # default
stateTokenFile: null # default
overridesFile: null # default
drainTimeout: 25s # default
log:
  level: info # default
  format: json # default
