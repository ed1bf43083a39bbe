# "muster render" replaces this file. Change sites.yaml, or your own kustomization.yaml.
kind: Component
transformers:
  - |
    apiVersion: builtin
    kind: PatchTransformer
    metadata:
      name: namespace
    target:
      name: muster-(agent|readers).*
    patch: "- { op: add, path: /metadata/namespace, value: \"shop\" }\n"
components:
  - label
  - muster
  - muster/outbound
  - muster/siblings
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
        muster.internal/member: acme/store
