{{/* kubernetes.headlamp as YAML, or nothing if it is off. The defaults are those of values.yaml, which `--reuse-values` leaves out. */}}
{{- define "muster.headlamp" -}}
{{- if (.Values.kubernetes.headlamp).enabled }}
{{- if not (include "muster.hasAuthServer" .) }}
{{- fail "kubernetes.headlamp.enabled needs the auth server, which serves Headlamp: set kubernetes.authServer.enabled or kubernetes.authServer.usersSecret" }}
{{- end }}
{{- if (.Values.auth).headlamp }}{{ fail "auth.headlamp and kubernetes.headlamp.enabled exclude each other" }}{{ end }}
{{- $image := dict "repository" "ghcr.io/headlamp-k8s/headlamp" "tag" "v0.45.0" "pullPolicy" "IfNotPresent" }}
{{- $resources := dict "requests" (dict "cpu" "10m" "memory" "32Mi") "limits" (dict "memory" "128Mi") }}
{{- $headlamp := merge (deepCopy .Values.kubernetes.headlamp) (dict "image" $image "sizeLimit" "256Mi") }}
{{- toYaml (set $headlamp "resources" ($headlamp.resources | default $resources)) }}
{{- end }}
{{- end }}

{{/* The init container that copies the frontend into the volume muster-headlamp. */}}
{{- define "muster.headlampCopy" -}}
{{- $headlamp := include "muster.headlamp" . | fromYaml }}
{{- $security := include "muster.containerSecurity" . | fromYaml }}
{{- /* The image names its user, and the kubelet can verify runAsNonRoot only for a number. OpenShift sets one, and refuses others. */}}
{{- $isChosen := .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
{{- if not (or $isChosen (hasKey $security "runAsUser") (hasKey (include "muster.podSecurity" . | fromYaml) "runAsUser")) }}
{{- $_ := set $security "runAsUser" 65532 }}
{{- end -}}
name: copy-headlamp
{{- with $headlamp.image }}
image: {{ .digest | empty | ternary (printf "%s:%s" .repository .tag) (printf "%s@%s" .repository .digest) | quote }}
imagePullPolicy: {{ .pullPolicy }}
{{- end }}
# The copy goes into a new folder, because the volume itself belongs to root. The command may run again after a restart
# of the node.
command: [cp, -RLf, /headlamp/frontend, /var/lib/muster-headlamp/]
terminationMessagePolicy: FallbackToLogsOnError
securityContext: {{- toYaml $security | nindent 2 }}
resources: {{- toYaml $headlamp.resources | nindent 2 }}
volumeMounts:
  - name: muster-headlamp
    mountPath: /var/lib/muster-headlamp
{{- end }}
