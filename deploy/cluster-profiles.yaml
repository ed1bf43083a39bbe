# Keeps ClusterProfiles in the namespace "fleet" of this cluster (docs/sign-in/deploy.md). The image is that of the Dockerfile.
# With a key the command also keeps token Secrets, and needs get, list, create, patch and delete on Secrets: see "Keep the tokens" there.
apiVersion: v1
kind: ServiceAccount
metadata: { name: muster-sync, namespace: fleet }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: muster-sync, namespace: fleet }
rules:
  - apiGroups: [multicluster.x-k8s.io]
    resources: [clusterprofiles]
    verbs: [list, create, patch, delete]
  - apiGroups: [multicluster.x-k8s.io]
    resources: [clusterprofiles/status]
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: muster-sync, namespace: fleet }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: muster-sync }
subjects: [{ kind: ServiceAccount, name: muster-sync, namespace: fleet }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: muster-sync, namespace: fleet }
spec:
  replicas: 1
  selector: { matchLabels: { app.kubernetes.io/name: muster-sync } }
  template:
    metadata: { labels: { app.kubernetes.io/name: muster-sync } }
    spec:
      serviceAccountName: muster-sync
      containers:
        - name: sync
          image: muster:latest
          args: [sync, cluster-profiles]
          env:
            # An agent of the mesh, best the one of this cluster.
            - { name: MUSTER_HTTP, value: 'http://muster.muster.svc:8080' }
            # A token that may read. It is not needed if the agent has no authentication.
            - name: MUSTER_TOKEN
              valueFrom: { secretKeyRef: { name: muster-sync, key: token, optional: true } }
          resources:
            requests: { cpu: 10m, memory: 96Mi }
            limits: { memory: 192Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            runAsNonRoot: true
            capabilities: { drop: [ALL] }
            seccompProfile: { type: RuntimeDefault }
