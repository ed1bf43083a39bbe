# Add these entries to the kustomization of your site's folder.
resources: [certificate.yaml]
secretGenerator:
  - name: muster-agent
    files: [muster.yaml, ca.crt]
    options: { disableNameSuffixHash: true, annotations: { reloader.stakater.com/ignore: "true" } }
patches:
  - target: { group: apps, labelSelector: "muster.internal/sidecar in (true,root-pod)" }
    patch: |
      - { op: test, path: /spec/template/spec/volumes/0/name, value: muster-settings }
      - op: add
        path: /spec/template/spec/volumes/0/projected/sources/-
        value:
          secret:
            name: muster-gossip
            # Your server starts even if no certificate has been issued.
            optional: true
            items: [{ key: tls.crt, path: gossip/tls.crt }, { key: tls.key, path: gossip/tls.key }]
