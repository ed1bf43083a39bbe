apiVersion: v1
kind: Service
metadata: {{- include "muster.metadata" (list . (include "muster.serviceName" .)) | nindent 2 }}
spec:
  selector: {{- include "muster.selector" . | nindent 4 }}
  {{- if include "muster.hasAuthServer" . }}
  # A pod is not ready while its auth server is broken, and just then its metrics are needed.
  publishNotReadyAddresses: true
  {{- end }}
  ports:
    - name: metrics
      port: {{ include "muster.port" (list "metrics.bind" .Values.metrics.bind) }}
      targetPort: metrics
    {{- if not (include "muster.isLoopback" .Values.http.bind) }}
    - name: http
      port: {{ include "muster.port" (list "http.bind" .Values.http.bind) }}
      targetPort: http
    {{- end }}
    {{- if and .Values.outbound (include "muster.hasAuthServer" .) }}
    # The auth server's metrics are read at this port, which no other Service has.
    - name: auth
      port: 8443
      targetPort: auth
    {{- end }}
