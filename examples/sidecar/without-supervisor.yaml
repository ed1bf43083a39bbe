# Turns off the supervisor, so that a broken agent stalls a rollout, but also takes your server down (docs/install/sidecar-options.md).
# A variable that is already set must be replaced by its position. Count from 0 in the output of `kubectl kustomize`, and
# count again if you add or remove the component siblings.

# sites/prod-ap/kustomization.yaml
patches:
  - target: { group: apps, labelSelector: muster.internal/sidecar }
    patch: |
      - { op: test, path: /spec/template/spec/initContainers/0/env/2/name, value: MUSTER_SUPERVISE }
      - { op: replace, path: /spec/template/spec/initContainers/0/env/2/value, value: "false" }
