# Adds the agent of Muster to the pods of a Deployment, StatefulSet or DaemonSet (docs/install/sidecar-options.md):
#   kubectl patch deployment NAME --patch-file patch.yaml
# The Kustomize component does not read this file, but copies that `npm run docs` makes of it.
spec:
  template:
    metadata:
      labels:
        # The Services in objects.yaml select the pods by this label.
        muster.internal/agent: "true"
    spec:
      initContainers:
        - name: muster
          image: registry.example.com/muster:0.14.0
          # This policy makes the agent a sidecar: it starts before your containers and stops after them.
          restartPolicy: Always
          args: [agent]
          env:
            # A pod is not ready while one of its containers is down, so this container outlasts the failures of the agent.
            - { name: MUSTER_SUPERVISE, value: "true" }
            - { name: MUSTER_CONFIG, value: /etc/muster/muster.yaml }
            - { name: MUSTER_OVERRIDES_FILE, value: /etc/muster/overrides.yaml }
            # Without the objects of state.yaml there is no token, and the state ends with the pod.
            - { name: MUSTER_STATE_SECRET, value: muster-agent-state }
            - { name: MUSTER_STATE_TOKEN_FILE, value: /etc/muster/state/token }
            # The agents of all pods are one member. Also with one replica, two pods run during a rollout.
            - { name: MUSTER_REPLICATED, value: "true" }
            - { name: MUSTER_GOSSIP_BIND, value: "[::]:7946" }
            # The memberlist, on a port that your containers are unlikely to use. MUSTER_HTTP is for commands such as `muster members`.
            - { name: MUSTER_HTTP_BIND, value: "127.0.0.1:7980" }
            - { name: MUSTER_HTTP, value: "http://127.0.0.1:7980" }
            - { name: MUSTER_METRICS_BIND, value: "[::]:7990" }
            - { name: MUSTER_DATA_DIR, value: /var/lib/muster }
            - { name: MUSTER_API_CA_FILE, value: /etc/muster/kubernetes/ca.crt }
            - { name: MUSTER_API_TOKEN_FILE, value: /etc/muster/kubernetes/health-token }
            - { name: MUSTER_API_CHECK_URL, value: "https://kubernetes.default.svc/readyz" }
          # Only this port is declared, because Prometheus may scrape every declared port as one of your server.
          ports:
            - { name: muster-metrics, containerPort: 7990 }
          # Passes when the agent has tried its peers once, or has failed. There is no readiness probe, because the state of the mesh
          # must not take your pod out of its Services.
          startupProbe:
            httpGet: { path: /readyz, port: 7990 }
            periodSeconds: 1
            timeoutSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: { path: /livez, port: 7990 }
            timeoutSeconds: 5
          resources:
            requests: { cpu: 50m, memory: 128Mi }
            limits: { memory: 512Mi }
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
          volumeMounts:
            - { name: muster-settings, mountPath: /etc/muster, readOnly: true }
            - { name: muster-data, mountPath: /var/lib/muster }
            # Kubernetes would otherwise mount the token of your server here.
            - { name: muster-account, mountPath: /var/run/secrets/kubernetes.io/serviceaccount, readOnly: true }
      volumes:
        - name: muster-settings
          projected:
            # All sources are optional, because a missing source would keep the whole pod from starting.
            sources:
              - secret: { name: muster-agent, optional: true }
              - configMap:
                  name: muster-agent-overrides
                  optional: true
                  items: [{ key: overrides.yaml, path: overrides.yaml }]
              - configMap:
                  name: kube-root-ca.crt
                  optional: true
                  items: [{ key: ca.crt, path: kubernetes/ca.crt }]
              - secret:
                  name: muster-agent-health
                  optional: true
                  items: [{ key: token, path: kubernetes/health-token }]
              - secret:
                  name: muster-agent-state-token
                  optional: true
                  items:
                    - { key: token, path: state/token }
                    - { key: ca.crt, path: state/ca.crt }
                    - { key: namespace, path: state/namespace }
        - name: muster-data
          # The cluster autoscaler keeps a node that has an emptyDir on disk. There, the limit would also evict the pod.
          emptyDir: { medium: Memory, sizeLimit: 32Mi }
        # The usual three files of a service account, but of the one without rights.
        - name: muster-account
          projected:
            sources:
              - configMap: { name: kube-root-ca.crt, optional: true, items: [{ key: ca.crt, path: ca.crt }] }
              - secret:
                  name: muster-agent-health
                  optional: true
                  items: [{ key: token, path: token }, { key: namespace, path: namespace }]
