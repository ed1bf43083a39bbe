{{- /* This file has no object. It refuses values with which the API server would stop an installation half way. */}}
{{- if not (or (regexMatch "^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$" .Release.Namespace) (include "muster.hasPlaceholder" .Release.Namespace)) }}
{{- fail (printf "the namespace must be at most 63 lower-case letters, digits and \"-\", with a letter or digit at each end, got %q" .Release.Namespace) }}
{{- end }}
{{- if and (hasKey .Values "enabled") (not .Values.enabled) }}
{{- fail (printf "enabled is false, but Helm installs the chart: give the dependency \"condition: %s.enabled\", or remove the key" .Chart.Name) }}
{{- end }}

{{- /* All charts of a release share .Release, so a second alias finds the entries of the first. Helm would let one overwrite the other. */}}
{{- $claims := dict (printf "muster name %s" (include "muster.serviceName" .)) "give their objects the same names: set nameOverride or fullnameOverride for one" }}
{{- if include "muster.hasAuthServer" . }}
{{- $_ := set $claims "muster auth server" "run an auth server, and a cluster can have only one" }}
{{- end }}
{{- /* Helm does not promise that .Release is a map. Without one, the check is skipped. */}}
{{- range $claim, $conflict := kindIs "map" .Release | ternary $claims dict }}
{{- with get $.Release $claim }}{{ fail (printf "the dependencies %s and %s both %s" $.Chart.Name . $conflict) }}{{ end }}
{{- $_ := set $.Release $claim $.Chart.Name }}
{{- end }}

{{- $pod := (include (print .Template.BasePath "/deployment.yaml") . | fromYaml).spec.template }}
{{- range $key, $value := include "muster.selector" . | fromYaml }}
{{- $label := get $pod.metadata.labels $key }}
{{- if not (or (eq $label $value) (include "muster.hasPlaceholder" $label)) }}{{ fail (printf "kubernetes.podLabels must not change %s, by which the Deployment finds its pods" $key) }}{{ end }}
{{- end }}

{{- $containers := concat $pod.spec.containers ($pod.spec.initContainers | default list) }}
{{- include "muster.checkUnique" (list $containers "name" "kubernetes.extraContainers: two containers have the name") }}
{{- include "muster.checkUnique" (list $pod.spec.volumes "name" "kubernetes.extraVolumes: two volumes have the name") }}
{{- /* A mount may lack its volume, because a post-renderer can add that. */}}
{{- range $containers }}
{{- include "muster.checkUnique" (list .volumeMounts "mountPath" (printf "extraVolumeMounts: the container %s has two volumes at" .name)) }}
{{- include "muster.checkResources" (list .resources (printf "the container %s" .name)) }}
{{- end }}
{{- include "muster.checkResources" (list .Values.kubernetes.testResources "kubernetes.testResources") }}

{{- $ports := (first $containers).ports }}
{{- if include "muster.hasAuthServer" . }}{{ $ports = concat $ports (index $containers 1).ports }}{{ end }}
{{- include "muster.checkUnique" (list $ports "containerPort" "two of gossip.bind, http.bind, metrics.bind and auth.bind have the port") }}
{{- $service := include (print .Template.BasePath "/service.yaml") . | fromYaml }}
{{- include "muster.checkUnique" (list $service.spec.ports "port" "http.bind and metrics.bind must leave the auth server of an outbound cluster the port") }}

{{- /* A running agent keeps its settings if new ones are invalid, and would fail only at its next start. */}}
{{- $endpoint := .Values.cluster.apiEndpoint | default "" | trim }}
{{- /* The colons of a URL's scheme and port are no sign of a placeholder. */}}
{{- $isLiteral := include "muster.withoutPlaceholders" (regexReplaceAll `^\w+://|:\d+` $endpoint "") }}
{{- $labelBytes := sub (.Values.outbound | default false | ternary 6758 7800) (empty $isLiteral | ternary 0 (len $endpoint)) }}
{{- include "muster.checkEntries" (list "labels" .Values.cluster.labels 64 $labelBytes) }}
{{- include "muster.checkEntries" (list "annotations" .Values.cluster.annotations 16 2048) }}
