# Opens a second port, at which every client needs a token and can only read (docs/install/sidecar-options.md).
# The Kustomize component has copies that `npm run docs` makes of this file.
spec:
  template:
    spec:
      initContainers:
        - name: muster
          env:
            - { name: MUSTER_HTTP_READERS_BIND, value: "[::]:7981" }
            - { name: MUSTER_HTTP_READERS_DIR, value: /etc/muster-readers }
          volumeMounts:
            - { name: muster-readers, mountPath: /etc/muster-readers, readOnly: true }
      volumes:
        # Each key is a token. Without the Secret the pod starts all the same, and the port stays closed.
        - { name: muster-readers, secret: { secretName: muster-readers, optional: true } }
