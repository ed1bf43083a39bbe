# Values of the chart: the configuration of the agent, as `muster invite` prints it, and the section `kubernetes`.
#
#   muster invite prod-eu --host muster.eu.example.com --output acme/prod-eu.yaml
#   muster invite store-17 --outbound --output acme/store-17.yaml    # a cluster that only dials out
#   helm install muster deploy/helm/muster -f acme/prod-eu.yaml
#
# Beside them it takes the two names below, and `global` and `enabled` from a parent chart. There, nest the invitation under the key `muster`.
#
# Most texts accept placeholders such as ${TEAM}, for Flux or envsubst to fill in afterwards. Name the variables, as in envsubst '$TEAM',
# because the alert rules have dollar signs too. Restart the pod yourself when a variable changes a setting of the agent.

# The names of the objects begin with that of the release. nameOverride is appended to it, and fullnameOverride replaces it.
# A second alias in a parent chart needs one of them. Choose it before you install, because a change replaces the load balancer.
nameOverride: ""
fullnameOverride: ""

# docs/reference/configuration.md explains all settings of the agent. These have another default in a pod.
gossip:
  # The chart makes 0.0.0.0 serve IPv6 too, here and for the metrics and the sign-in server. For IPv4 only, set a variable such as
  # MUSTER_GOSSIP_BIND in kubernetes.extraEnv.
  bind: 0.0.0.0:7946
http:
  # Address of the memberlist. Only the containers of the pod and `kubectl port-forward` reach this one. For the whole cluster, use
  # "[::]:8080" with http.tokenFile or http.oidc.
  bind: 127.0.0.1:8080
metrics:
  # Metrics and probes, without the memberlist.
  bind: 0.0.0.0:9090
cluster:
  # The chart mounts the certificate authority of the cluster here.
  apiCaFile: /etc/muster/kubernetes/ca.crt
  apiCheckUrl: https://kubernetes.default.svc/readyz
dataDir: /var/lib/muster
drainTimeout: 25s

# Everything that is not a setting of the agent.
kubernetes:
  image:
    # No registry has the image yet. Build it with the Dockerfile, push it to yours, and name it here.
    repository: muster
    # Default: the version of the chart's agent.
    tag: ""
    # The digest of the image, such as sha256:4f53..., takes the place of the tag.
    digest: ""
    pullPolicy: IfNotPresent
    # Secrets for the registry, such as [{name: registry}].
    pullSecrets: []

  # A Secret with the certificates and keys, in place of those in gossip.tls and auth.tls. `muster invite --secret-file` writes it. Its keys
  # are ca.crt, gossip.crt, gossip.key and, for an auth server, auth.crt and auth.key.
  existingSecret: ""

  # For an outbound cluster: the old pod serves until the new one has reached a relay, so that `helm upgrade` works through Muster.
  # It needs room for a second pod. The agent then never announces that it leaves, so an uninstalled cluster shows as failed until you remove it.
  # Reloaded settings, such as certificates, reach both pods, so a mistake in those can still cut the cluster off.
  # With this value or with replicas, `helm install --wait` times out while no relay is up. The pod recovers by itself, and the next
  # `helm upgrade` clears the release's `failed` status.
  # `muster invite` does not set it. Default: off. It has no value here, because an upgrade through Muster turns it off only with false.
  # rollingUpdate: true

  # With more than one, the pods are one member of the mesh (the setting `replicated`), upgrades replace one pod after the other, and
  # a PodDisruptionBudget lets Kubernetes evict only so many at once. Such a member cannot relay for outbound clusters.
  # The pods do not call each other, so they detect no restored copy, and gain nothing from a serviceTolerance below 10s.
  # Change the number here, because `kubectl scale` causes a conflict in Helm 4. For rolling updates of a reachable cluster with one
  # pod, set `replicated: true` at the top level.
  replicas: 1
  disruptionBudget:
    enabled: true
    maxUnavailable: 1

  # Gives the agent the token of a service account without bindings, for API servers that refuse anonymous health checks.
  healthToken:
    enabled: true

  # Keeps members, revocations and renewals in a Secret, so that they outlast all pods: docs/install/sidecar-options.md. Turn it off if you may not
  # create Roles and RoleBindings in the namespace. Turning it off deletes the Secret. With a stateSecret of your own, the chart creates none.
  state:
    enabled: true

  # Lets people sign in to this cluster: docs/sign-in/set-up.md.
  authServer:
    # Runs the auth server for the users of the mesh's policy. It needs policy.keys, which `muster invite` writes. Default: off.
    # It has no value here, for the same reason as rollingUpdate.
    # enabled: true

    # A Secret whose key users.yaml has users of this cluster alone. It runs the auth server too, whatever `enabled` is.
    usersSecret: ""
    # A Secret with tls.crt and tls.key of a public certificate for the name in cluster.authPublicUrl.
    publicTlsSecret: ""
    # A Secret whose key pageClientSecret has the secret of auth.oidc.pageClientId.
    oidcSecret: ""
    # A ConfigMap whose key ca.crt has the private CA of the identity provider.
    oidcCaConfigMap: ""
    # The namespaces in which it may grant roles, such as [shop]. They must exist. The settings auth.grantableRoles and auth.impersonate
    # decide its other rights: docs/sign-in/grants.md.
    grantNamespaces: []
    # Annotations of the auth server's own Service, which it has if its port is that of gossip. All else is as in gossipService.
    serviceAnnotations: {}
    resources:
      requests:
        cpu: 10m
        memory: 96Mi
      limits:
        memory: 256Mi
    # Variables of the auth server's container.
    extraEnv: []
    # Mounts of kubernetes.extraVolumes that only this container gets.
    extraVolumeMounts: []

  # Lets the auth server serve Headlamp for all clusters, at /headlamp/: docs/sign-in/browser.md. An init container copies the frontend
  # from Headlamp's image, so the pod does not start until the node has pulled that image.
  headlamp:
    enabled: false
    # The image needs the folder /headlamp/frontend and the command cp.
    image:
      repository: ghcr.io/headlamp-k8s/headlamp
      tag: v0.45.0
      # The digest takes the place of the tag.
      digest: ""
      pullPolicy: IfNotPresent
      # Secrets for the registry of this image, in addition to those of kubernetes.image.
      pullSecrets: []
    # The resources of the init container.
    resources:
      requests:
        cpu: 10m
        memory: 32Mi
      limits:
        memory: 128Mi
    # The size limit of the emptyDir with the copy. Kubernetes evicts a pod that exceeds it.
    sizeLimit: 256Mi

  # Keeps a Secret for each cluster, with which Argo CD or Flux deploys there: docs/sign-in/deploy.md. The sync has a pod of
  # its own, whose account has rights only on the Secrets in the controller's namespace. They stay if you turn it off.
  sync:
    # argocd or flux. Default: no sync.
    controller: ""
    # The namespace of the controller. It must exist. Default: argocd or flux-system.
    namespace: ""
    # An auth server with a certificate of the mesh's CA, such as https://muster.eu.example.com:8443.
    url: ""
    # A Secret whose key `key` has the private key of the controller's user.
    keySecret: ""
    # A cluster must match this label selector, such as env=prod, and be in this list of ids. Default: all that grant the user a role.
    selector: ""
    clusters: []
    # Further flags of `muster sync`, such as [--role=edit].
    extraArgs: []
    resources:
      requests:
        cpu: 10m
        memory: 96Mi
      limits:
        memory: 256Mi

  # Through this Service the other clusters reach the agent, and people the auth server. Its ports are those of gossip.advertise and
  # cluster.apiPort, which is that of the auth server. An outbound cluster has no such Service.
  gossipService:
    # LoadBalancer, NodePort or ClusterIP. With NodePort, invite the cluster with ports that Kubernetes allows:
    # --gossip-port 30946 --auth-port 30843.
    type: LoadBalancer
    annotations: {}
    loadBalancerClass: ""
    # The networks from which the other clusters connect, such as [203.0.113.0/24]. Default: all.
    loadBalancerSourceRanges: []

  # A company proxy, for gossip and for the HTTPS requests of both containers: docs/install/networking.md.
  proxy:
    # The URL of the proxy, such as http://proxy.example.com:3128. The proxy resolves each name to one address, so list the agents in
    # gossip.bootstrapPeers individually. For NTLM or Kerberos, use a local proxy such as Px.
    url: ""
    # A Secret whose key url has the URL of a proxy with credentials, percent-encoded. It takes the place of url.
    urlSecret: ""
    # Servers that need no proxy, such as [.internal.example.com]. Gossip always uses the proxy, and Services of this cluster never.
    noProxy: []

  # Lets cert-manager issue the certificates, in place of those in gossip.tls and auth.tls.
  certificate:
    # An issuer with the same CA in all clusters, such as {name: muster-ca, kind: ClusterIssuer}.
    issuerRef: {}
    # The CAs that issue the certificates directly, as PEM text. An intermediate CA needs this. Default: ca.crt of the issued Secret.
    ca: ""

  # Admits only connections to the ports that the agent uses, and to an outbound cluster only those of `clients`.
  networkPolicy:
    enabled: true
    # Who reaches the metrics, and the memberlist if http.bind allows it. Default: all pods of this cluster.
    clients:
      - namespaceSelector: {}
    # Egress rules, for a namespace that denies egress by default. They must allow the API server, and either the proxy or the other
    # clusters (for an outbound one, its relays) and the identity provider. Also allow the other clusters' service URLs,
    # or set cluster.checkLastKnown to false. The chart adds DNS. Default: egress is not restricted.
    egress: []

  # These two need the Prometheus Operator. `labels` are those by which your Prometheus selects them.
  serviceMonitor:
    enabled: false
    labels: {}
  # One cluster with the rules is enough, because every agent reports all clusters. Two cover for each other.
  prometheusRule:
    enabled: false
    labels: {}
  # A dashboard for Grafana, in a ConfigMap that its sidecar finds by these labels.
  dashboard:
    enabled: false
    labels:
      grafana_dashboard: "1"

  # The volume for dataDir, such as {persistentVolumeClaim: {claimName: muster}}. Default: an emptyDir, which lasts as long as the pod.
  # Pods cannot share a volume, so replicas refuse one, and it turns rollingUpdate off.
  dataVolume: {}

  # About 100 clusters need 90 MiB. A CPU limit below 50m slows the detection of failures.
  resources:
    requests:
      cpu: 50m
      memory: 128Mi
    limits:
      memory: 512Mi
  # The resources of the pod of `helm test`.
  testResources:
    requests:
      cpu: 10m
      memory: 64Mi
    limits:
      memory: 128Mi

  # Each security context replaces the default, which meets the Pod Security Standard "restricted" and names no user, so
  # that OpenShift can choose one. Only with dataVolume, extraVolumes or extraContainers, which may need them, the default
  # sets the user and groups of the image, 65532. On OpenShift, then set podSecurityContext to
  # { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }.
  podSecurityContext: {}
  containerSecurityContext: {}

  priorityClassName: ""
  nodeSelector: {}
  tolerations: []
  affinity: {}
  podLabels: {}
  podAnnotations: {}

  # Variables of the agent's container, such as OTEL_EXPORTER_OTLP_ENDPOINT for traces.
  extraEnv: []
  # Files for settings such as http.tokenFile. The agent and the auth server both get these mounts.
  extraVolumes: []
  extraVolumeMounts: []
  # Containers beside the agent, such as a proxy that signs people in. They reach the memberlist at 127.0.0.1:8080.
  extraContainers: []
