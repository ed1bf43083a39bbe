{{/* "true" if a feature is on, "false" if the values turn it off, and "" if they omit it: (list IS_ON VALUE...). */}}
{{- define "muster.switch" -}}
{{- $state := "" }}
{{- range rest . }}{{ if kindIs "bool" . }}{{ $state = "false" }}{{ end }}{{ end }}
{{- first . | empty | ternary $state "true" }}
{{- end }}

{{/* The values on which access through Muster depends, as annotations. */}}
{{- define "muster.guardedValues" -}}
{{- $auth := .Values.auth | default dict }}
cluster: {{ printf "%v of the mesh %v" .Values.nodeId (.Values.mesh | default "default") | quote }}
name: {{ include "muster.name" . | quote }}
replicas: {{ include "muster.replicas" . | quote }}
roles: {{ $auth.grantableRoles | default list | join "," | quote }}
authServer: {{ include "muster.switch" (list (include "muster.hasAuthServer" .) .Values.kubernetes.authServer.enabled) | quote }}
rollingUpdate: {{ include "muster.switch" (list (include "muster.overlaps" .) .Values.rollingUpdate .Values.kubernetes.rollingUpdate) | quote }}
impersonate: {{ include "muster.switch" (list $auth.impersonate $auth.impersonate) | quote }}
{{- end }}
