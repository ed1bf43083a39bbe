{{- if include "muster.hasHealthToken" . }}
{{- $name := printf "%s-health" (include "muster.name" .) }}
# Kubernetes lets every account read /readyz and /version, so this one needs no binding.
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "muster.metadata" (list . $name) | nindent 2 }}
automountServiceAccountToken: false
---
# The token is in a Secret, because a projected token is always that of the pod's own account, which is the auth
# server's.
apiVersion: v1
kind: Secret
type: kubernetes.io/service-account-token
metadata: {{- include "muster.metadata" (list . $name) | nindent 2 }}
  annotations:
    kubernetes.io/service-account.name: {{ quote $name }}
{{- end }}
