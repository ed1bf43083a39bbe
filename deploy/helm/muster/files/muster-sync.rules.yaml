# Alerts on `muster sync argocd` and `muster sync flux`, scraped as the job "muster-sync". Load them only where one runs, because its absence
# raises an alert. `promtool test rules deploy/prometheus/muster-sync.rules.test.yaml` proves each of them.
groups:
  - name: muster-sync
    rules:
      # It waits for a quarter of the time between the renewal and the end, so it suits tokens of ten minutes and of a week.
      - alert: MusterSyncTokenNotRenewed
        expr: |
          muster_sync_token_expiry_timestamp_seconds - time()
            < 0.75 * (muster_sync_token_expiry_timestamp_seconds - muster_sync_token_renewal_timestamp_seconds)
        labels:
          severity: warning
        annotations:
          summary: The token for {{ $labels.member }} was not renewed, and {{ if gt $value 0.0 }}ends in {{ $value | humanizeDuration }}{{ else }}has ended{{ end }}
          description: Without it the controller cannot deploy there. The log of the sync says why.

      - alert: MusterSyncDown
        expr: up{job="muster-sync"} == 0 or absent(up{job="muster-sync"})
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: The sync does not answer scrapes, or is gone
          description: Nobody renews the tokens of Argo CD or Flux. The annotation muster/expires-at of each Secret has its end.

      # A sync that has failed since its start may not know the tokens.
      - alert: MusterSyncFails
        expr: muster_sync_up_to_date == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The sync {{ $labels.instance }} cannot keep its Secrets up to date
          description: Its log says why.
