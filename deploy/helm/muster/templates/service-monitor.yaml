{{- with .Values.kubernetes.serviceMonitor }}
{{- if .enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: {{- include "muster.metadata" (list $ (include "muster.name" $) .labels) | nindent 2 }}
spec:
  # The alert rules and the dashboard expect the job "muster".
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {{- include "muster.selector" $ | nindent 6 }}
  endpoints:
    - port: metrics
      interval: 15s
      relabelings: [{ targetLabel: mesh, replacement: {{ $.Values.mesh | default "default" | quote }} }]
    {{- if include "muster.hasAuthServer" $ }}
    - port: auth
      interval: 15s
      scheme: https
      # The certificate does not name the IP address of the pod.
      tlsConfig: { insecureSkipVerify: true }
      relabelings:
        - { targetLabel: job, replacement: muster-auth-server }
        - { targetLabel: mesh, replacement: {{ $.Values.mesh | default "default" | quote }} }
    {{- end }}
{{- end }}
{{- end }}
