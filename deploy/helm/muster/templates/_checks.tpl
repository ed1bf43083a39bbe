{{/* Whether a text has $NAME or ${NAME}, which envsubst or Flux replaces in the rendered objects. Only the API server can check the result. */}}
{{- define "muster.hasPlaceholder" -}}
{{- if regexMatch "\\$[{A-Za-z_]" (toString .) }}yes{{ end }}
{{- end }}

{{/* Fails without the file of `muster invite`. It precedes the checks that would blame another value of that file. */}}
{{- define "muster.checkNodeId" -}}
{{- if not .Values.nodeId }}
{{- fail "nodeId is missing: add --values with this cluster's file, which `muster invite` writes, and repeat --values for each of your other files" }}
{{- end }}
{{- end }}

{{/* Fails if two items have the same value in a field: (list ITEMS FIELD MESSAGE). The message ends with that value. */}}
{{- define "muster.checkUnique" -}}
{{- $seen := dict }}
{{- range $item := first . }}
{{- $value := get $item (index $ 1) | toString }}
{{- if hasKey $seen $value }}{{ fail (printf "%s %s" (last $) $value) }}{{ end }}
{{- $_ := set $seen $value true }}
{{- end }}
{{- end }}

{{/* A quantity of Kubernetes, such as 128Mi, as a whole number of thousandths. Kubernetes also rounds to these. */}}
{{- define "muster.thousandths" -}}
{{- $units := dict "" 1 "n" 1e-9 "u" 1e-6 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "E" 1e18 "Ki" 0x1p10 "Mi" 0x1p20 "Gi" 0x1p30 "Ti" 0x1p40 "Pi" 0x1p50 "Ei" 0x1p60 }}
{{- $unit := regexFind "[A-Za-z]*$" (toString .) }}
{{- mulf (toString . | trimSuffix $unit) (get $units $unit) 1000 | ceil }}
{{- end }}

{{/* Fails if a request is above its limit: (list RESOURCES OWNER). Helm merges them with the defaults, so the values may show only one. */}}
{{- define "muster.checkResources" -}}
{{- $resources := first . | default dict }}
{{- range $name, $request := $resources.requests }}
{{- $limit := get ($resources.limits | default dict) $name }}
{{- if and $request $limit (not (include "muster.hasPlaceholder" (list $request $limit))) }}
{{- if gt (include "muster.thousandths" $request | float64) (include "muster.thousandths" $limit | float64) }}
{{- fail (printf "%s requests %v of %s, which is more than its limit of %v: set both in its resources" (last $) $request $name $limit) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
