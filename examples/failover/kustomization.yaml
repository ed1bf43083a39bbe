# A proxy that follows the memberlist. docs/use/failover-proxy.md adds your settings as the ConfigMap muster-failover.
resources: [proxy.yaml]
configMapGenerator:
  - name: muster-failover-files
    files: [haproxy.cfg, follow.mjs]
    # The files have variables of their own, which Flux must leave alone.
    options: { annotations: { kustomize.toolkit.fluxcd.io/substitute: disabled } }
