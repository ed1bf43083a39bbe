# A plain HTTP server with which to try the sidecar (docs/install/sidecar.md). The component finds it by its label.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
  labels: { muster.internal/sidecar: "true" }
spec:
  replicas: 2
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers:
        - name: web
          image: busybox:1.37
          command: [sh, -c, 'trap exit TERM; echo ok >/tmp/healthz; httpd -f -p 8080 -h /tmp & wait $!']
          readinessProbe: { httpGet: { path: /healthz, port: 8080 }, periodSeconds: 1 }
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
