{{- if include "muster.hasAuthServer" . }}
{{- /* The file is also a manifest of its own, for the namespace muster. */}}
{{- $namespace := .Release.Namespace }}
{{- $objects := .Files.Get "files/auth-server.yaml"
  | replace "namespace: muster }" (printf "namespace: %q }" $namespace)
  | replace "serviceaccount:muster:" (printf "serviceaccount:%s:" $namespace)
  | replace "serviceaccount=muster:" (printf "serviceaccount=%s:" $namespace)
  | replace "'kube-system', 'muster'," (printf "'kube-system', '%s'," $namespace) }}
{{- /* The replacements below match those of src/sign-in/auth/operator/manifest.ts. JSON is a literal in both YAML and
CEL. values.schema.json checks the characters. */}}
{{- $auth := .Values.auth | default dict }}
{{- with $auth.grantableRoles }}
{{- $roles := uniq . | toJson }}
{{- $objects = regexReplaceAllLiteral "resourceNames: .* # auth.grantableRoles" $objects (printf "resourceNames: %s" $roles) }}
{{- $objects = regexReplaceAllLiteral "expression: .* # auth.grantableRoles" $objects (printf "expression: %s" (toJson $roles)) }}
{{- end }}
{{- if $auth.impersonate }}
{{- $prefix := $auth.impersonationPrefix | default "muster:" }}
{{- if or (hasPrefix "system:" $prefix) (hasPrefix $prefix "system:") }}
{{- fail (printf "auth.impersonationPrefix must neither begin with system: nor be a beginning of it, got %q" $prefix) }}
{{- end }}
{{- $objects = replace "# auth.impersonate: " "" $objects }}
{{- $objects = regexReplaceAllLiteral "expression: .* # auth.impersonationPrefix" $objects (printf "expression: %s" (toJson $prefix | toJson)) }}
{{- end }}
{{- range splitList "\n---\n" $objects }}
{{- if contains "  name: muster-view-cluster\n" . }}
{{- /* Helm deletes a List last. If this role goes together with muster-view, Kubernetes may create that again to update its rules. */}}
---
apiVersion: v1
kind: List
# The List has a name only because helm lint demands one.
metadata: { name: muster-view-cluster }
items: {{- list (fromYaml .) | toYaml | nindent 2 }}
{{- /* Helm does not manage the namespace of a release. */}}
{{- else if not (contains "metadata: { name: muster }" .) }}
---
{{ . }}
{{- end }}
{{- end }}
{{- range .Values.kubernetes.authServer.grantNamespaces | default list | uniq }}
{{- if has . (list "kube-system" "muster" "muster-sessions" $namespace) }}
{{- fail (printf "kubernetes.authServer.grantNamespaces must not have %s: a role there lets a user act as others" .) }}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{- /* The binding is not named muster-grants, because Helm refuses to replace a binding of that name that an
administrator has created. */}}
metadata: { name: muster-auth-server, namespace: {{ quote . }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: muster-grants }
subjects: [{ kind: ServiceAccount, name: muster-auth-server, namespace: {{ quote $namespace }} }]
{{- end }}
{{- end }}
