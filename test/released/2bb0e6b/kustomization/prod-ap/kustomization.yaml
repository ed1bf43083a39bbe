namespace: shop
resources:
  - server.yaml
# The agent and its options. Their order matters.
components:
  - ../muster
  - ../muster/siblings
# Without newTag or digest, the tag is the version of the component.
images:
  - name: registry.example.com/muster
    newName: registry.example.com/muster
# With these options, a change of overrides.yaml restarts no pod.
configMapGenerator:
  - name: muster-agent-overrides
    files:
      - overrides.yaml
    options:
      disableNameSuffixHash: true
      annotations:
        reloader.stakater.com/ignore: "true"
        muster.internal/member: acme/prod-ap
