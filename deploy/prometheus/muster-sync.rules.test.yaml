rule_files: [muster-sync.rules.yaml]
evaluation_interval: 15s
tests:
  - name: a token of ten minutes that is not renewed raises an alert before it ends, and a renewed one does not
    interval: 1m
    input_series:
      - { series: 'muster_sync_token_renewal_timestamp_seconds{member="late"}', values: 300x12 }
      - { series: 'muster_sync_token_expiry_timestamp_seconds{member="late"}', values: 600x12 }
      - { series: 'muster_sync_token_renewal_timestamp_seconds{member="renewed"}', values: 300x5 660x6 }
      - { series: 'muster_sync_token_expiry_timestamp_seconds{member="renewed"}', values: 600x5 960x6 }
    alert_rule_test:
      - { alertname: MusterSyncTokenNotRenewed, eval_time: 6m, exp_alerts: [] }
      - alertname: MusterSyncTokenNotRenewed
        eval_time: 7m
        exp_alerts:
          - exp_labels: { severity: warning, member: late }
            exp_annotations:
              summary: The token for late was not renewed, and ends in 3m 0s
              description: Without it the controller cannot deploy there. The log of the sync says why.
    promql_expr_test:
      - expr: 'count by (member) (ALERTS{alertname="MusterSyncTokenNotRenewed",alertstate="firing"})'
        eval_time: 12m
        exp_samples: [{ labels: '{member="late"}', value: 1 }]

  - name: a sync that does not answer raises an alert, and so does one that is gone
    interval: 1m
    input_series:
      - { series: 'up{job="muster-sync",instance="a"}', values: 1x4 0x4 1x4 stale }
    promql_expr_test:
      - { expr: &down 'count(ALERTS{alertname="MusterSyncDown",alertstate="firing"})', eval_time: 6m, exp_samples: [] }
      - { expr: *down, eval_time: 8m, exp_samples: [{ labels: '{}', value: 1 }] }
      - { expr: *down, eval_time: 14m, exp_samples: [] }
      - { expr: *down, eval_time: 18m, exp_samples: [{ labels: '{}', value: 1 }] }
      - { expr: *down, eval_time: 2h, exp_samples: [{ labels: '{}', value: 1 }] }

  - name: a sync that goes on failing raises an alert
    interval: 1m
    input_series:
      - { series: 'muster_sync_up_to_date{instance="a"}', values: 0x4 }
      - { series: 'muster_sync_up_to_date{instance="b"}', values: 0 1 1 0 0 }
    promql_expr_test:
      - expr: 'count by (instance) (ALERTS{alertname="MusterSyncFails",alertstate="firing"})'
        eval_time: 4m
        exp_samples: [{ labels: '{instance="a"}', value: 1 }]
