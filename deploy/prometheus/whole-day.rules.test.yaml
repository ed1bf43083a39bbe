# promtool test rules deploy/prometheus/whole-day.rules.test.yaml
rule_files:
  - muster.rules.yaml
# With the 15 s of the other files, a day would take most of a minute to evaluate.
evaluation_interval: 2m

tests:
  - name: a maintenance warns after a day, also across a new pod of the agent, and two shorter ones do not
    interval: 2m
    input_series:
      - { series: 'muster_cluster_service_maintenance{job="muster",instance="old",member="eu"}', values: 1x300 stale }
      - { series: 'muster_cluster_service_maintenance{job="muster",instance="new",member="eu"}', values: _x302 1x420 }
      - { series: 'muster_cluster_service_maintenance{job="muster",instance="a",member="us"}', values: 1x300 stale _x10 1x410 }
    alert_rule_test:
      - { alertname: ClusterMaintenanceLasts, eval_time: 23h58m, exp_alerts: [] }
      - alertname: ClusterMaintenanceLasts
        eval_time: 24h2m
        exp_alerts:
          - exp_labels: { severity: warning, job: muster, member: eu }
            exp_annotations:
              summary: eu has been in maintenance for over a day
              description: "Clients do not use it, even if all other servers fail. Run `muster describe eu` for the reason, and end the maintenance if the work is done."
