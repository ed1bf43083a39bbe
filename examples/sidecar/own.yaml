# A second patch for an agent that you add with `kubectl patch` (docs/install/sidecar-options.md). Copy this file, and keep the lines
# that you need. A pod in a service mesh needs deploy/sidecar/service-mesh/patch.yaml as its second patch.
# Apply both patches with this command in place of the guide's, in every upgrade too:
#
#   kubectl patch deployment web --namespace shop --patch-file agent.yaml --dry-run=client --output yaml |
#     kubectl patch --local --filename - --patch-file own.yaml --output yaml | kubectl replace --filename -

spec:
  template:
    spec:
      initContainers:
        - name: muster
          # Only for a pod that runs as root.
          securityContext: { runAsUser: 65532 }
          # Only to use the pod's token for the state.
          volumeMounts: [{ mountPath: /var/run/secrets/kubernetes.io/serviceaccount, $patch: delete }]
