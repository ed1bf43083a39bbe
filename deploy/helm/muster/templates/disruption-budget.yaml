{{- /* With a single pod a budget would either block the drain of its node or do nothing. */}}
{{- if and (gt (include "muster.replicas" . | int) 1) (dig "disruptionBudget" "enabled" true .Values.kubernetes) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "muster.metadata" (list . (include "muster.name" .)) | nindent 2 }}
spec:
  {{- $most := dig "disruptionBudget" "maxUnavailable" 1 .Values.kubernetes }}
  {{- if include "muster.hasPlaceholder" $most }}
  {{- /* The value has no quotes, because it may become a number. */}}
  maxUnavailable: {{ $most }}
  {{- else }}
  maxUnavailable: {{ toString $most | hasSuffix "%" | ternary (quote $most) (float64 $most | int) }}
  {{- end }}
  # A broken auth server makes all pods unready, which must not block the drain of a node.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "muster.selector" . | nindent 6 }}
{{- end }}
