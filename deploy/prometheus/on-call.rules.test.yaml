# promtool test rules deploy/prometheus/on-call.rules.test.yaml
rule_files:
  - muster.rules.yaml
evaluation_interval: 15s

tests:
  - name: a lost site fires after 45 s, although another mesh has a working cluster of its name
    interval: 15s
    input_series:
      - { series: 'muster_member_up{job="muster",mesh="prod",instance="a",member="eu"}', values: 1x3 0x20 }
      - { series: 'muster_member_left{job="muster",mesh="prod",instance="a",member="eu"}', values: 0x24 }
      - { series: 'muster_member_up{job="muster",mesh="test",instance="a",member="eu"}', values: 1x24 }
      - { series: 'muster_member_left{job="muster",mesh="test",instance="a",member="eu"}', values: 0x24 }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 90s, exp_samples: [] }
      - expr: count by (alertname, mesh, member) (ALERTS{alertstate="firing"})
        eval_time: 105s
        exp_samples: [{ labels: '{alertname="ClusterAgentDown",mesh="prod",member="eu"}', value: 1 }]

  - name: 45 s of isolation raise nothing
    interval: 15s
    input_series:
      - { series: 'muster_isolated{job="muster",instance="a"}', values: 0x3 1x2 0x20 }
      - { series: 'muster_member_up{job="muster",instance="a",member="eu"}', values: 1x3 0x2 1x20 }
      - { series: 'muster_member_left{job="muster",instance="a",member="eu"}', values: 0x27 }
    promql_expr_test:
      - { expr: 'last_over_time(ALERTS{alertstate="firing"}[6m])', eval_time: 6m, exp_samples: [] }

  - name: ClusterServiceDown goes on while a server fails, is lost, and returns starting
    interval: 15s
    input_series:
      - { series: 'muster_member_up{job="muster",instance="a",member="eu"}', values: 1x9 0x29 1x19 }
      - { series: 'muster_member_left{job="muster",instance="a",member="eu"}', values: 0x59 }
      - { series: 'muster_cluster_service_ready{job="muster",instance="a",member="eu"}', values: 0x9 stale _x39 1x9 }
      - { series: 'muster_cluster_service_passing{job="muster",instance="a",member="eu"}', values: 0x9 stale _x29 0x9 1x9 }
      - { series: 'muster_cluster_service_passing{job="muster",instance="a",member="us"}', values: 1x59 }
    promql_expr_test:
      - expr: count_over_time(count(ALERTS{alertname="ClusterServiceDown",alertstate="firing"})[735s:15s])
        eval_time: 735s
        exp_samples: [{ labels: '{}', value: 48 }]
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 750s, exp_samples: [] }

  - name: a maintenance ends the alerts of a lost site
    interval: 15s
    input_series:
      - { series: 'muster_member_up{job="muster",instance="a",member="eu"}', values: 1x4 0x19 }
      - { series: 'muster_member_left{job="muster",instance="a",member="eu"}', values: 0x24 }
      - { series: 'muster_cluster_service_ready{job="muster",instance="a",member="eu"}', values: 0x4 stale }
      - { series: 'muster_cluster_service_passing{job="muster",instance="a",member="eu"}', values: 0x4 stale }
      - { series: 'muster_cluster_service_maintenance{job="muster",instance="a",member="eu"}', values: _x12 1x12 }
      - { series: 'muster_member_down_for_maintenance{job="muster",instance="a",member="eu"}', values: _x12 1x12 }
      - { series: 'muster_cluster_service_passing{job="muster",instance="a",member="us"}', values: 1x24 }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertstate="firing"})', eval_time: 165s, exp_samples: [{ labels: '{}', value: 2 }] }
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 180s, exp_samples: [] }

  - name: a second outage within five minutes fires and ends by itself
    interval: 15s
    input_series:
      - { series: 'muster_member_up{job="muster",instance="a",member="eu"}', values: 0x5 1x3 0x5 1x3 }
      - { series: 'muster_member_left{job="muster",instance="a",member="eu"}', values: 0x19 }
    promql_expr_test:
      - expr: changes((count(ALERTS{alertstate="firing"}) or vector(0))[285s:15s])
        eval_time: 285s
        exp_samples: [{ labels: '{}', value: 4 }]

  - name: two meshes of different sizes raise no MusterViewsDiffer
    interval: 15s
    input_series:
      - { series: 'muster_members{job="muster",mesh="prod",instance="a",state="HEALTHY"}', values: 3x40 }
      - { series: 'muster_members{job="muster",mesh="test",instance="b",state="HEALTHY"}', values: 2x40 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 10m, exp_samples: [] }

  - name: MusterNoServer lasts while all servers are lost, and ends when the mesh gives up its services
    interval: 15s
    input_series:
      - { series: 'muster_member_up{job="muster",instance="hub",member="eu"}', values: 1x3 0x59 1x9 }
      - { series: 'muster_cluster_service_passing{job="muster",instance="hub",member="eu"}', values: 1x3 stale }
    promql_expr_test:
      - { expr: 'count(ALERTS{alertname="MusterNoServer",alertstate="firing"})', eval_time: 15m, exp_samples: [{ labels: '{}', value: 1 }] }
      - { expr: 'ALERTS{alertname="MusterNoServer"}', eval_time: 17m, exp_samples: [] }

  - name: an outage outlasts the loss of all scraped agents, and ends with the removal of its cluster
    interval: 15s
    input_series:
      - { series: 'muster_member_up{job="muster",instance="a",member="eu"}', values: 0x9 stale _x9 0x9 stale }
      - { series: 'muster_member_left{job="muster",instance="a",member="eu"}', values: 0x9 stale _x9 0x9 stale }
      - { series: 'muster_member_up{job="muster",instance="a",member="us"}', values: 1x9 stale _x9 1x19 }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 285s
        exp_samples: [{ labels: '{alertname="ClusterAgentDown"}', value: 1 }]
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 450s, exp_samples: [] }

  - name: no usable server is an alert, but not in a mesh without services, with a planned maintenance or cut off from working URLs
    interval: 15s
    input_series:
      - { series: 'muster_member_up{job="muster",mesh="empty",instance="a",member="eu"}', values: 1x9 }
      - { series: 'muster_cluster_service_maintenance{job="muster",mesh="empty",instance="a",member="eu"}', values: 1x9 }
      - { series: 'muster_member_up{job="muster",mesh="bare",instance="a",member="eu"}', values: 1x9 }
      - { series: 'muster_member_up{job="muster",mesh="planned",instance="a",member="eu"}', values: 1x9 }
      - { series: 'muster_cluster_service_maintenance{job="muster",mesh="planned",instance="a",member="eu"}', values: 1x9 }
      - { series: 'muster_cluster_service_passing{job="muster",mesh="planned",instance="a",member="us"}', values: 1x9 }
      - { series: 'muster_member_up{job="muster",mesh="cut",instance="a",member="eu"}', values: 1x9 }
      - { series: 'muster_cluster_service_passing{job="muster",mesh="cut",instance="a",member="eu"}', values: 0x9 }
      - { series: 'muster_cluster_service_responds{job="muster",mesh="cut",instance="a",member="us"}', values: 1x9 }
    promql_expr_test:
      - expr: count by (alertname, mesh) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: [{ labels: '{alertname="MusterNoServer",mesh="empty"}', value: 1 }]

  - name: in a mesh of two, the message of the survivor names both clusters
    interval: 15s
    input_series:
      - { series: 'muster_isolated{job="muster",instance="a"}', values: 1x9 }
      - { series: 'muster_member_local{job="muster",instance="a",member="us"}', values: 1x9 }
      - { series: 'muster_member_up{job="muster",instance="a",member="eu"}', values: 0x9 }
    alert_rule_test:
      - eval_time: 45s
        alertname: MusterIsolated
        exp_alerts:
          - exp_labels: { job: muster, instance: a, severity: critical }
            exp_annotations:
              summary: a has lost contact with all other agents
              description: 'Either its network has failed, or these clusters are down: eu. Check its network and its bootstrap addresses.'
              cluster: us

  - name: an isolated agent that has lost two members blames nobody and hides nothing, and one that has lost one names it
    interval: 15s
    input_series:
      # ap is cut off, and sees itself alive. The primary eu is lost too.
      - { series: 'muster_isolated{job="muster",mesh="shared",instance="ap"}', values: 1x9 }
      - { series: 'muster_member_up{job="muster",mesh="shared",instance="ap",member="ap"}', values: 1x9 }
      - { series: 'muster_member_left{job="muster",mesh="shared",instance="ap",member="ap"}', values: 0x9 }
      - { series: 'muster_member_up{job="muster",mesh="shared",instance="ap",member="eu"}', values: 0x9 }
      - { series: 'muster_member_left{job="muster",mesh="shared",instance="ap",member="eu"}', values: 0x9 }
      - { series: 'muster_member_up{job="muster",mesh="shared",instance="ap",member="us"}', values: 0x9 }
      - { series: 'muster_member_left{job="muster",mesh="shared",instance="ap",member="us"}', values: 0x9 }
      - { series: 'muster_isolated{job="muster",mesh="shared",instance="us"}', values: 0x9 }
      - { series: 'muster_member_up{job="muster",mesh="shared",instance="us",member="ap"}', values: 0x9 }
      - { series: 'muster_member_left{job="muster",mesh="shared",instance="us",member="ap"}', values: 0x9 }
      - { series: 'muster_member_up{job="muster",mesh="shared",instance="us",member="eu"}', values: 0x9 }
      - { series: 'muster_member_left{job="muster",mesh="shared",instance="us",member="eu"}', values: 0x9 }
      # Its own Prometheus scrapes only ap.
      - { series: 'muster_isolated{job="muster",mesh="own",instance="ap"}', values: 1x9 }
      - { series: 'muster_member_up{job="muster",mesh="own",instance="ap",member="eu"}', values: 0x9 }
      - { series: 'muster_member_left{job="muster",mesh="own",instance="ap",member="eu"}', values: 0x9 }
      - { series: 'muster_member_up{job="muster",mesh="own",instance="ap",member="us"}', values: 0x9 }
      - { series: 'muster_member_left{job="muster",mesh="own",instance="ap",member="us"}', values: 0x9 }
      # Members that are away on purpose are not lost.
      - { series: 'muster_isolated{job="muster",mesh="two",instance="us"}', values: 1x9 }
      - { series: 'muster_member_up{job="muster",mesh="two",instance="us",member="eu"}', values: 0x9 }
      - { series: 'muster_member_left{job="muster",mesh="two",instance="us",member="eu"}', values: 0x9 }
      - { series: 'muster_member_up{job="muster",mesh="two",instance="us",member="ap"}', values: 0x9 }
      - { series: 'muster_member_left{job="muster",mesh="two",instance="us",member="ap"}', values: 1x9 }
      - { series: 'muster_member_up{job="muster",mesh="two",instance="us",member="sa"}', values: 0x9 }
      - { series: 'muster_member_left{job="muster",mesh="two",instance="us",member="sa"}', values: 0x9 }
      - { series: 'muster_member_down_for_maintenance{job="muster",mesh="two",instance="us",member="sa"}', values: 1x9 }
    promql_expr_test:
      - expr: count by (mesh, member) (ALERTS{alertname="ClusterAgentDown",alertstate="firing"})
        eval_time: 1m
        exp_samples:
          - { labels: '{mesh="shared",member="ap"}', value: 1 }
          - { labels: '{mesh="shared",member="eu"}', value: 1 }
          - { labels: '{mesh="two",member="eu"}', value: 1 }
