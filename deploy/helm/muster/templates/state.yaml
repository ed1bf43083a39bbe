{{- with $name := include "muster.stateSecret" . }}
# This Secret has no `data`, so that an upgrade or a rollback keeps what the agent has written.
apiVersion: v1
kind: Secret
type: Opaque
metadata: {{- include "muster.metadata" (list $ $name) | nindent 2 }}
---
# The state has an account of its own, because the health token may be sent to proxies.
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "muster.metadata" (list $ $name) | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata: {{- include "muster.metadata" (list $ (printf "%s-token" $name)) | nindent 2 }}
  annotations:
    kubernetes.io/service-account.name: {{ quote $name }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- include "muster.metadata" (list $ $name) | nindent 2 }}
rules:
  - { apiGroups: [""], resources: [secrets], resourceNames: [{{ quote $name }}], verbs: [get, update] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- include "muster.metadata" (list $ $name) | nindent 2 }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ quote $name }} }
# Without a namespace, the account is in that of the binding.
subjects: [{ kind: ServiceAccount, name: {{ quote $name }} }]
{{- end }}
