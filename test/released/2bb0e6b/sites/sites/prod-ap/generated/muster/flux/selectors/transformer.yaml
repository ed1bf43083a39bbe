apiVersion: builtin
kind: PatchTransformer
metadata: { name: muster-selectors }
target: { kind: Service, name: muster-(agent|agent-pods|readers) }
patch: |
  - { op: replace, path: /spec/selector, value: { muster.internal/agent: "true" } }
