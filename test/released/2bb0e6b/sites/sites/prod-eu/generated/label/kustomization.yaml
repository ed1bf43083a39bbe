# "muster render" replaces this file. Change sites.yaml, or your own kustomization.yaml.
kind: Component
patches:
  - target: { kind: HelmRelease, name: "web" }
    patch: |
      - { op: test, path: /metadata/labels, value: null }
      - { op: add, path: /metadata/labels, value: {} }
      - { op: add, path: /metadata/labels/muster.internal~1sidecar, value: "true" }
      - { op: test, path: /spec/postRenderers, value: null }
      - { op: add, path: /spec/postRenderers, value: [{"kustomize":{"patches":[{"target":{"kind":"Deployment","name":"web"},"patch":"- { op: add, path: /metadata/labels/muster.internal~1sidecar, value: \"true\" }\n"}],"images":[{"name":"registry.example.com/muster","newName":"registry.example.com/muster"}]}}] }
