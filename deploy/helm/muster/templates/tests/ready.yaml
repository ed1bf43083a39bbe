{{- $port := include "muster.port" (list "metrics.bind" .Values.metrics.bind) }}
# `helm test` asks the agent through its Service whether it is ready.
apiVersion: v1
kind: Pod
metadata:
  name: {{ include "muster.name" . }}-test
  {{- include "muster.namespace" . | replace "\n" "\n  " }}
  # This pod must not have the labels of the agent, or the agent's Services would send connections here.
  labels:
    app.kubernetes.io/name: muster-test
  annotations:
    helm.sh/hook: test
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- with .Values.kubernetes.image.pullSecrets }}
  imagePullSecrets: {{- uniq . | toYaml | nindent 4 }}
  {{- end }}
  securityContext: {{- include "muster.podSecurity" . | nindent 4 }}
  containers:
    - name: test
      image: {{ include "muster.image" . | quote }}
      imagePullPolicy: {{ .Values.kubernetes.image.pullPolicy }}
      command:
        - node
        - -e
        - |-
          fetch(process.argv[1]).then(async (answer) => {
            console.log(await answer.text());
            process.exitCode = answer.ok ? 0 : 1;
          });
        - http://{{ include "muster.serviceName" . }}:{{ $port }}/readyz
      securityContext: {{- include "muster.containerSecurity" . | nindent 8 }}
      {{- with .Values.kubernetes.testResources }}
      resources: {{- toYaml . | nindent 8 }}
      {{- end }}
  {{- with .Values.kubernetes.nodeSelector }}
  nodeSelector: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.kubernetes.tolerations }}
  tolerations: {{- toYaml . | nindent 4 }}
  {{- end }}
