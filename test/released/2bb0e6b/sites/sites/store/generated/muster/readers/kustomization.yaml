# Lets other pods read with a token. List it after flux (docs/install/sidecar-options.md).
# `npm run docs` writes this file from patch.yaml, which has the comments.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - service.yaml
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
                env:
                  - name: MUSTER_HTTP_READERS_BIND
                    $patch: delete
                  - name: MUSTER_HTTP_READERS_DIR
                    $patch: delete
                volumeMounts:
                  - mountPath: /etc/muster-readers
                    $patch: delete
            volumes:
              - name: muster-readers
                $patch: delete
  - target:
      group: apps
      kind: Deployment|StatefulSet|DaemonSet
      labelSelector: muster.internal/sidecar in (true,root-pod)
    patch: |
      - op: test
        path: /apiVersion
        value: apps/v1
  - target:
      group: apps
      kind: Deployment|StatefulSet|DaemonSet
      labelSelector: muster.internal/sidecar in (true,root-pod)
    patch: |
      - op: test
        path: /spec/template/spec/initContainers/0/name
        value: muster
      - op: add
        path: /spec/template/spec/initContainers/0/env/-
        value:
          name: MUSTER_HTTP_READERS_BIND
          value: "[::]:7981"
      - op: add
        path: /spec/template/spec/initContainers/0/env/-
        value:
          name: MUSTER_HTTP_READERS_DIR
          value: /etc/muster-readers
      - op: add
        path: /spec/template/spec/initContainers/0/volumeMounts/-
        value:
          name: muster-readers
          mountPath: /etc/muster-readers
          readOnly: true
      - op: add
        path: /spec/template/spec/volumes/-
        value:
          name: muster-readers
          secret:
            secretName: muster-readers
            optional: true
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
                      env:
                        - name: MUSTER_HTTP_READERS_BIND
                          $patch: delete
                        - name: MUSTER_HTTP_READERS_DIR
                          $patch: delete
                      volumeMounts:
                        - mountPath: /etc/muster-readers
                          $patch: delete
                  volumes:
                    - name: muster-readers
                      $patch: delete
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
      - op: add
        path: /spec/postRenderers/0/kustomize/patches/-
        value:
          target:
            group: apps
            kind: Deployment|StatefulSet|DaemonSet
            labelSelector: muster.internal/sidecar in (true,root-pod)
          patch: |
            - op: test
              path: /spec/template/spec/initContainers/0/name
              value: muster
            - op: add
              path: /spec/template/spec/initContainers/0/env/-
              value:
                name: MUSTER_HTTP_READERS_BIND
                value: "[::]:7981"
            - op: add
              path: /spec/template/spec/initContainers/0/env/-
              value:
                name: MUSTER_HTTP_READERS_DIR
                value: /etc/muster-readers
            - op: add
              path: /spec/template/spec/initContainers/0/volumeMounts/-
              value:
                name: muster-readers
                mountPath: /etc/muster-readers
                readOnly: true
            - op: add
              path: /spec/template/spec/volumes/-
              value:
                name: muster-readers
                secret:
                  secretName: muster-readers
                  optional: true
