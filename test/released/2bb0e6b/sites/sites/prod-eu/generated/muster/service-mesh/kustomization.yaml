# Replaces the agent's probes by a hook. List it after Muster's other components (docs/install/sidecar-options.md).
# `npm run docs` writes this file from patch.yaml, which has the comments.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target:
      group: apps
      kind: Deployment|StatefulSet|DaemonSet
      labelSelector: muster.internal/sidecar in (true,root-pod)
    patch: |
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: any
      spec:
        template:
          # {"type":"object","properties":{"containers":{"type":"array","x-kubernetes-patch-strategy":"merge","x-kubernetes-patch-merge-key":"name","items":{"type":"object","properties":{"volumeMounts":{"type":"array","x-kubernetes-patch-strategy":"merge","x-kubernetes-patch-merge-key":"mountPath","items":{"type":"object"}}}}},"initContainers":{"type":"array","x-kubernetes-patch-strategy":"merge","x-kubernetes-patch-merge-key":"name","items":{"type":"object","properties":{"volumeMounts":{"type":"array","x-kubernetes-patch-strategy":"merge","x-kubernetes-patch-merge-key":"mountPath","items":{"type":"object"}}}}},"volumes":{"type":"array","x-kubernetes-patch-strategy":"merge","x-kubernetes-patch-merge-key":"name","items":{"type":"object"}}}}
          spec:
            initContainers:
              # {"$ref":"#/definitions/io.k8s.api.core.v1.Container"}
              - name: muster
                startupProbe: null
                livenessProbe: null
                lifecycle:
                  postStart:
                    exec:
                      command:
                        - node
                        - -e
                        - |
                          process.on('uncaughtException', () => process.exit(0));
                          setTimeout(process.exit, 35000);
                          const port = Number(process.env.MUSTER_METRICS_BIND?.split(':').pop()) || 7990;
                          const ask = () => require('net').connect(port, '127.0.0.1')
                            .on('data', (text) => /^HTTP.... 200/.test(text) && process.exit(0))
                            .on('error', () => {})
                            .on('close', () => setTimeout(ask, 200))
                            .write('GET /readyz HTTP/1.0\r\n\r\n');
                          ask();
  - target:
      group: apps
      kind: Deployment|StatefulSet|DaemonSet
      labelSelector: muster.internal/sidecar in (true,root-pod)
    patch: |
      - op: test
        path: /apiVersion
        value: apps/v1
  - target:
      kind: HelmRelease
      labelSelector: muster.internal/sidecar=true
    patch: |
      - op: add
        path: /spec/postRenderers/0/kustomize/patches/-
        value:
          target:
            group: apps
            kind: Deployment|StatefulSet|DaemonSet
            labelSelector: muster.internal/sidecar in (true,root-pod)
          patch: |
            apiVersion: apps/v1
            kind: Deployment
            metadata:
              name: any
            spec:
              template:
                # {"type":"object","properties":{"containers":{"type":"array","x-kubernetes-patch-strategy":"merge","x-kubernetes-patch-merge-key":"name","items":{"type":"object","properties":{"volumeMounts":{"type":"array","x-kubernetes-patch-strategy":"merge","x-kubernetes-patch-merge-key":"mountPath","items":{"type":"object"}}}}},"initContainers":{"type":"array","x-kubernetes-patch-strategy":"merge","x-kubernetes-patch-merge-key":"name","items":{"type":"object","properties":{"volumeMounts":{"type":"array","x-kubernetes-patch-strategy":"merge","x-kubernetes-patch-merge-key":"mountPath","items":{"type":"object"}}}}},"volumes":{"type":"array","x-kubernetes-patch-strategy":"merge","x-kubernetes-patch-merge-key":"name","items":{"type":"object"}}}}
                spec:
                  initContainers:
                    # {"$ref":"#/definitions/io.k8s.api.core.v1.Container"}
                    - name: muster
                      startupProbe: null
                      livenessProbe: null
                      lifecycle:
                        postStart:
                          exec:
                            command:
                              - node
                              - -e
                              - |
                                process.on('uncaughtException', () => process.exit(0));
                                setTimeout(process.exit, 35000);
                                const port = Number(process.env.MUSTER_METRICS_BIND?.split(':').pop()) || 7990;
                                const ask = () => require('net').connect(port, '127.0.0.1')
                                  .on('data', (text) => /^HTTP.... 200/.test(text) && process.exit(0))
                                  .on('error', () => {})
                                  .on('close', () => setTimeout(ask, 200))
                                  .write('GET /readyz HTTP/1.0\r\n\r\n');
                                ask();
      - op: add
        path: /spec/postRenderers/0/kustomize/patches/-
        value:
          target:
            group: apps
            kind: Deployment|StatefulSet|DaemonSet
            labelSelector: muster.internal/sidecar in (true,root-pod)
          patch: |
            - op: test
              path: /apiVersion
              value: apps/v1
