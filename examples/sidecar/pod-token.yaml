# Shows the agent the token of your server's service account, which gives it all of your server's permissions (docs/install/sidecar-options.md).
# Also set MUSTER_STATE_TOKEN_FILE to /var/run/secrets/kubernetes.io/serviceaccount/token. without-supervisor.yaml shows how to replace a variable.

# sites/prod-ap/kustomization.yaml
patches:
  - target: { group: apps, labelSelector: muster.internal/sidecar }
    patch: |
      - { op: test, path: /spec/template/spec/initContainers/0/volumeMounts/2/name, value: muster-account }
      - { op: remove, path: /spec/template/spec/initContainers/0/volumeMounts/2 }
