# Every option of the section `kubernetes`, for the tests of the chart.
nodeId: prod-eu
mesh: acme
gossip:
  advertise: muster.eu.example.com:7946
  bootstrapPeers: [muster.us.example.com:7946]
http:
  bind: 0.0.0.0:8080
  tokenFile: /etc/muster-tokens/tokens
cluster:
  apiEndpoint: https://api.prod-eu.example.com:6443
  labels:
    env: prod
    canary: "true"
drainTimeout: 1m30s
auth:
  oidc: { issuer: https://login.example.com, clientId: muster, pageClientId: muster-page }
  grantableRoles: [view, edit, cluster-admin]
  impersonate: true

kubernetes:
  image:
    repository: registry.example.com/muster
    tag: 0.1.0-1
    digest: sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
    pullPolicy: Always
    pullSecrets: [{ name: registry }]
  # The option existingSecret is left out, because it excludes cert-manager.
  replicas: 3
  disruptionBudget: { enabled: true, maxUnavailable: 50% }
  state: { enabled: true }
  healthToken: { enabled: true }
  authServer:
    usersSecret: muster-users
    oidcSecret: muster-oidc
    oidcCaConfigMap: provider-ca
    grantNamespaces: [shop]
    resources: { limits: { memory: 128Mi } }
    extraEnv: [{ name: NODE_EXTRA_CA_CERTS, value: /etc/provider/ca.crt }]
    extraVolumeMounts: [{ name: provider, mountPath: /etc/provider }]
  headlamp:
    enabled: true
    image:
      repository: registry.example.com/headlamp
      tag: v0.45.0-1
      digest: sha256:fedcba9876543210fedcba9876543210fedcba9876543210fedcba9876543210
      pullPolicy: Always
      pullSecrets: [{ name: registry }, { name: mirror }]
    resources: { limits: { memory: 64Mi } }
    sizeLimit: 1Gi
  sync:
    controller: argocd
    namespace: shop
    url: https://muster.eu.example.com:8443
    keySecret: muster-sync-key
    selector: env in (prod,staging)
    clusters: [prod-us, "17"]
    extraArgs: [--role=edit]
    resources: { limits: { memory: 192Mi } }
  gossipService:
    type: LoadBalancer
    annotations:
      external-dns.alpha.kubernetes.io/hostname: muster.eu.example.com
    loadBalancerClass: service.k8s.aws/nlb
    loadBalancerSourceRanges: [203.0.113.0/24]
  certificate:
    issuerRef: { name: muster-ca, kind: ClusterIssuer }
  networkPolicy:
    enabled: true
    clients: [{ namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } } }]
    egress: [{ to: [{ ipBlock: { cidr: 10.0.0.0/8 } }], ports: [{ port: 3128 }, { port: 6443 }] }]
  proxy: { urlSecret: egress-proxy, noProxy: [.internal.example.com, 10.0.0.0/8] }
  serviceMonitor:
    enabled: true
    labels: { release: prometheus }
  prometheusRule:
    enabled: true
    labels: { release: prometheus }
  dashboard:
    enabled: true
    labels: { grafana_dashboard: "1" }
  dataVolume:
    emptyDir: { sizeLimit: 64Mi }
  resources:
    requests: { cpu: 100m, memory: 128Mi }
    limits: { memory: 256Mi }
  testResources: { limits: { memory: 96Mi } }
  podSecurityContext: { runAsNonRoot: true, runAsUser: 1000670000, seccompProfile: { type: RuntimeDefault } }
  containerSecurityContext: { allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
  priorityClassName: system-cluster-critical
  nodeSelector: { kubernetes.io/os: linux }
  tolerations: [{ key: node-role.kubernetes.io/control-plane, operator: Exists }]
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms: [{ matchExpressions: [{ key: kubernetes.io/arch, operator: In, values: [amd64] }] }]
  podLabels: { sidecar.istio.io/inject: "false" }
  podAnnotations: { example.com/owner: platform }
  extraEnv: [{ name: OTEL_EXPORTER_OTLP_ENDPOINT, value: "http://otel.monitoring:4318" }]
  extraVolumes: [{ name: tokens, secret: { secretName: muster-tokens } }, { name: provider, configMap: { name: provider-ca } }]
  extraVolumeMounts: [{ name: tokens, mountPath: /etc/muster-tokens, readOnly: true }]
  extraContainers:
    - name: proxy
      image: registry.example.com/proxy:1
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: { drop: [ALL] }
