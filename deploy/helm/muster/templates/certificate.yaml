{{- with $issuer := .Values.kubernetes.certificate.issuerRef }}
{{- $identities := dict "gossip" (dig "tls" "identity" "spiffe://{mesh}/node/{id}" $.Values.gossip) }}
{{- if include "muster.hasAuthServer" $ }}
{{- $_ := set $identities "auth" "spiffe://{mesh}/auth/{id}" }}
{{- end }}
{{- range $use, $identity := $identities }}
{{- $name := printf "%s-%s" (include "muster.name" $) $use }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {{- include "muster.metadata" (list $ $name) | nindent 2 }}
spec:
  secretName: {{ $name }}-certificate
  # A renewal needs no restart. In a rollout, peers would refuse the old pods as soon as a new pod uses the new key.
  secretTemplate:
    annotations:
      reloader.stakater.com/ignore: "true"
  duration: 2160h
  # The renewal comes before the agent begins to warn of the expiry.
  renewBefore: 1080h
  privateKey:
    algorithm: ECDSA
    size: 256
    rotationPolicy: Always
  uris:
    - {{ $identity | replace "{mesh}" ($.Values.mesh | default "default") | replace "{id}" $.Values.nodeId | quote }}
  {{- if eq $use "auth" }}
  {{- /* People and other auth servers connect to the host of gossip, or to that of cluster.authUrl. */}}
  {{- $hosts := list (regexReplaceAll ":[0-9]+$" ($.Values.gossip.advertise | default "") "" | trimAll "[]") }}
  {{- /* The gateways verify an outbound one by its URI. People reach it directly only with `kubectl port-forward`. */}}
  {{- if $.Values.outbound }}{{ $hosts = list "localhost" "127.0.0.1" }}{{ end }}
  {{- with $.Values.cluster.authUrl }}
  {{- /* urlParse refuses the braces of a placeholder. */}}
  {{- $origin := regexFind "^(?i)https?://[^/?#\\s]+" . | required "cluster.authUrl must begin with https://, because the certificate needs its host: write https://${HOST}" }}
  {{- $hosts = append $hosts (regexReplaceAll "^\\w+://|:([0-9]*|\\$\\w+|\\$\\{[^}]*\\})$" $origin "" | trimAll "[]") }}
  {{- end }}
  {{- $names := dict }}
  {{- range uniq $hosts }}
  {{- /* A placeholder such as ${HOST:=eu.example.com} counts as its default. */}}
  {{- $kind := regexReplaceAll "\\$\\{\\w+:?[=-]([^}]*)\\}" . "$1" | regexMatch "^[0-9.]+$|:" | ternary "ipAddresses" "dnsNames" }}
  {{- $_ := set $names $kind (append (get $names $kind | default list) .) }}
  {{- end }}
  {{- toYaml $names | nindent 2 }}
  {{- end }}
  usages: [digital signature, server auth, client auth]
  issuerRef: {{- toYaml $issuer | nindent 4 }}
{{- end }}
{{- end }}
