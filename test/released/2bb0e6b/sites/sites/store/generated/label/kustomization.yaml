# "muster render" replaces this file. Change sites.yaml, or your own kustomization.yaml.
kind: Component
patches:
  - target: { kind: StatefulSet, name: "web" }
    patch: |
      - { op: add, path: /metadata/labels/muster.internal~1sidecar, value: "root-pod" }
