# "muster render" replaces this file. Change sites.yaml, or your own kustomization.yaml.
kind: Component
transformers:
  - |
    apiVersion: builtin
    kind: NamespaceTransformer
    metadata:
      name: namespace
      namespace: shop
    unsetOnly: true
resources:
  - ../../../base/web
components:
  - muster
  - muster/siblings
  - muster/readers
images:
  - name: registry.example.com/muster
    newName: registry.example.com/muster
configMapGenerator:
  - name: muster-agent-overrides
    files:
      - overrides.yaml
    options:
      disableNameSuffixHash: true
      annotations:
        reloader.stakater.com/ignore: "true"
        muster.internal/member: acme/prod-ap
