# "muster render" replaces this file. Change sites.yaml, or your own kustomization.yaml.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: muster-agent
  annotations:
    kustomize.toolkit.fluxcd.io/substitute: disabled
spec:
  # Alerts on a mesh of Muster, for Prometheus. `promtool test rules deploy/prometheus/*.rules.test.yaml` proves each of them.
  # The durations suit a scrape every 15 s and the defaults (cycles of 1 s, thresholds of 5 and 10 cycles). Make them longer with a longer --gossip-interval.
  # If one Prometheus scrapes several meshes, give their targets the label `mesh`.
  groups:
    - name: muster
      interval: 15s
      rules:
        # It waits longer than ClusterAgentDown, so that a lost site arrives by its name, and not as the address of a pod.
        - alert: MusterNodeDown
          expr: up{job="muster"} == 0
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: The agent {{ $labels.instance }} cannot be scraped
            description: The agent is down or unreachable, so its cluster may soon be shown as DEAD. Check the log of the container muster, even if the pod is ready.
            # The cluster of the agent. Every alert about one agent repeats this annotation.
            cluster: &cluster >-
              {{ with printf `last_over_time(muster_member_local{job=%q,mesh=%q,instance=%q}[1d])` $labels.job $labels.mesh $labels.instance | query -}}
              {{ . | first | label "member" }}{{ end }}

        # A supervised agent is back before MusterNodeDown fires, and its container counts no restart.
        - alert: MusterAgentRestarts
          expr: changes(process_start_time_seconds{job="muster"}[15m]) > 3
          labels:
            severity: warning
          annotations:
            summary: The agent {{ $labels.instance }} keeps restarting
            description: Check its log for the cause. In a sidecar, search for AGENT_DOWN.
            cluster: *cluster

        - alert: MusterAuthServerDown
          expr: up{job="muster-auth-server"} == 0
          for: 1m
          labels:
            severity: warning
          annotations:
            summary: The sign-in server {{ $labels.instance }} cannot be scraped
            description: Nobody can sign in there. `kubectl` works until its tokens expire, after at most 10 minutes.

        # The clusters that no agent sees serving or in maintenance. An alert that has fired goes on while its cluster is among them, so that
        # "resolved" is true. They stay among them while no agent can be scraped, and `muster remove` takes them out.
        - record: muster:member_out
          expr: |
            group by (job, mesh, member) (muster_member_up or muster:member_out unless on (job, mesh) muster_member_up)
              unless on (job, mesh, member) (
                (muster_member_up == 1 unless muster_cluster_service_passing == 0 or muster_cluster_service_maintenance)
                  unless on (job, mesh, instance) muster_relay_links == 0
              )

        # The agents that cannot tell which cluster is down. An outbound agent without a link goes on showing the states that it last heard of.
        # An isolated agent that has lost two or more members has probably lost its own network, and raises MusterIsolated.
        - record: muster:agent_cut_off
          expr: |
            count by (job, mesh, instance) (muster_member_up == 0 unless muster_member_left == 1 unless muster_member_down_for_maintenance) >= 2
              and on (job, mesh, instance) muster_isolated == 1
              or count by (job, mesh, instance) (muster_relay_links == 0)

        # One alert for each cluster, however many agents are scraped. No agent raises it while another one sees the cluster alive.
        - alert: ClusterAgentDown
          expr: |
            max by (job, mesh, member) (muster_member_up unless on (job, mesh, instance) muster:agent_cut_off) == 0
              and max by (job, mesh, member) (muster_member_left unless on (job, mesh, instance) muster:agent_cut_off) == 0
              unless on (job, mesh, member) (muster_member_down_for_maintenance unless on (job, mesh, instance) muster:agent_cut_off)
              or muster:member_out and on (job, mesh, member) ALERTS{alertname="ClusterAgentDown",severity="critical",alertstate="firing"}
          for: 45s
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.member }} is down, or its agent is"
            description: No other cluster can reach its agent. If it is outbound, check its relays too. To keep clients away when it returns, run `muster maintenance start {{ $labels.member }} --reason TEXT --http URL`. If it is gone for good, run `muster remove {{ $labels.member }} --http URL` where you ran `muster init`. Use the URL of any agent, such as a sidecar's forwarded port 7980.

        # Sidecars announce no stop, so a maintenance stands for one.
        - alert: ClusterAgentDown
          expr: |
            max by (job, mesh, member) (muster_member_up unless on (job, mesh, instance) muster_relay_links == 0) == 0
              and on (job, mesh, member) (
                (muster_member_left == 1 or muster_member_down_for_maintenance) unless on (job, mesh, instance) muster_relay_links == 0
              )
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: The agent of {{ $labels.member }} was shut down and has not come back
            description: If it is gone for good, run `muster remove {{ $labels.member }} --http URL` where you ran `muster init`. Use the URL of any agent, such as a sidecar's forwarded port 7980.

        # The member's own pods and outbound agents have no series, so they do not outvote the agents that call it.
        - alert: ClusterUnreachable
          expr: min by (job, mesh, member) (muster_member_unreachable) == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.member }} can connect to other agents, but no scraped agent can connect to it"
            description: "Run `muster describe {{ $labels.member }}` at another agent for the cause. Check its advertised address, its gossip port and the firewalls at both ends."

        - alert: ClusterApiDown
          expr: |
            max by (job, mesh, member) (muster_cluster_api_ready unless on (job, mesh, instance) muster_relay_links == 0) == 0
              or max by (job, mesh, member) (muster_member_up) == 0 and on (job, mesh, member) ALERTS{alertname="ClusterApiDown",alertstate="firing"}
          for: 30s
          labels:
            severity: critical
          annotations:
            summary: The API server of {{ $labels.member }} is unreachable or not ready
            description: "Its agent is running. Run `muster info` there for the cause."

        # While the API server is down, its auth server is not ready either, and ClusterApiDown says why.
        - alert: ClusterSignInDown
          expr: |
            max by (job, mesh, member) (muster_cluster_auth_ready unless on (job, mesh, instance) muster_relay_links == 0) == 0
              unless max by (job, mesh, member) (muster_cluster_api_ready unless on (job, mesh, instance) muster_relay_links == 0) == 0
              or max by (job, mesh, member) (muster_member_up) == 0 and on (job, mesh, member) ALERTS{alertname="ClusterSignInDown",alertstate="firing"}
          for: 2m
          labels:
            severity: critical
          annotations:
            summary: Logins to {{ $labels.member }} fail
            description: "Its agent is running. Run `muster describe {{ $labels.member }}` for the cause."

        # Behind a broken ingress the server stays ready, and only its URL fails. One agent is enough for a gateway error at a URL that has
        # worked. Any other failure takes the agents of two clusters, because a firewall before one cluster looks the same from there.
        # `topk` allows for two agents with the same instance label.
        - alert: ClusterServiceDown
          expr: |
            max by (job, mesh, member) (muster_cluster_service_ready unless on (job, mesh, instance) muster_relay_links == 0) == 0
              or max by (job, mesh, member) (muster_cluster_service_gateway_error unless on (job, mesh, instance) muster_relay_links == 0)
              or count by (job, mesh, member) (
                count by (job, mesh, member, observer) (
                  ((muster_cluster_service_responds == 0 and muster_cluster_service_ready == 1) unless on (job, mesh, instance) muster_relay_links == 0)
                    * on (job, mesh, instance) group_left (observer)
                      topk by (job, mesh, instance) (1, label_replace(muster_member_local, "observer", "$1", "member", "(.*)"))
                )
              ) > 1
              or muster:member_out and on (job, mesh, member) ALERTS{alertname="ClusterServiceDown",severity="critical",alertstate="firing"}
          for: 30s
          labels:
            severity: critical
          annotations:
            summary: The service of {{ $labels.member }} is unreachable or not ready
            description: "Run `muster describe {{ $labels.member }}` for the cause. The alert lasts until the server works again, or you start a maintenance."

        # There may be no second cluster to confirm a failure, as when only one is scraped.
        - alert: ClusterServiceDown
          expr: |
            min by (job, mesh, member) (
              (muster_cluster_service_responds == 0 and muster_cluster_service_ready == 1) unless on (job, mesh, instance) muster_relay_links == 0
            )
              unless on (job, mesh, member) ALERTS{alertname="ClusterServiceDown",severity="critical",alertstate="firing"}
              or muster:member_out and on (job, mesh, member) ALERTS{alertname="ClusterServiceDown",severity="warning",alertstate="firing"}
                unless on (job, mesh, member) ALERTS{alertname="ClusterServiceDown",severity="critical",alertstate="firing"}
          for: 30s
          labels:
            severity: warning
          annotations:
            summary: The URL of {{ $labels.member }} fails from one cluster
            description: "Its server is ready. Check its ingress, and the firewalls before the agent at which muster_cluster_service_responds is 0. Run `muster describe {{ $labels.member }}` there for the cause."

        # The first part holds in a mesh that has a checked service. A dead member has no series of its service, so the past stands in for it.
        # An agent that is cut off still lists the servers whose URLs respond.
        - alert: MusterNoServer
          expr: |
            count by (job, mesh) (
              muster_cluster_service_passing or muster_cluster_service_maintenance
                or (last_over_time(muster_cluster_service_passing[5m]) or ALERTS{alertname="MusterNoServer"})
                  and on (job, mesh) muster_member_up == 0
            )
              unless on (job, mesh) (muster_cluster_service_passing == 1 or muster_cluster_service_responds == 1)
          for: 30s
          labels:
            severity: critical
          annotations:
            summary: No server of {{ or $labels.mesh $labels.job }} is usable
            description: Every server has failed or is in maintenance, so /services offers no working one. Run `muster members` for the causes, and end any maintenance that you can.

        # The past bridges the gap while the pod of the only scraped agent is replaced, which would start the day anew.
        - alert: ClusterMaintenanceLasts
          expr: max by (job, mesh, member) (last_over_time(muster_cluster_service_maintenance[5m]) unless on (job, mesh, instance) muster_relay_links == 0)
          for: 1d
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.member }} has been in maintenance for over a day"
            description: "Clients do not use it, even if all other servers fail. Run `muster describe {{ $labels.member }}` for the reason, and end the maintenance if the work is done."

        # The next three cover outages that are too short for the alerts above. Agents are scraped at different moments, so `max` over them would
        # hide a short one. `resets` counts the outages. Two rollouts of three pods each stay below both of these limits.
        - alert: ClusterServiceFlaps
          expr: |
            avg by (job, mesh, member) (
              1 - avg_over_time(muster_cluster_service_passing[5m])
                and (resets(muster_cluster_service_passing[5m]) >= 5 or resets(muster_cluster_service_passing[30m]) >= 7)
            ) > 0.05
              unless on (job, mesh, member) (muster_cluster_service_maintenance unless on (job, mesh, instance) muster_relay_links == 0)
          labels:
            severity: warning
          annotations:
            summary: The service of {{ $labels.member }} keeps failing, and was unavailable for {{ $value | humanizePercentage }} of the last 5 minutes
            description: For the causes, search its agent's log for SERVICE_UNKNOWN or SERVICE_FAILING.

        # Two outages, as in an upgrade and its rollback, leave the window before `for` has passed.
        - alert: ClusterApiFlaps
          expr: |
            avg by (job, mesh, member) (1 - avg_over_time(muster_cluster_api_ready[5m]) and resets(muster_cluster_api_ready[10m]) >= 2) > 0.05
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The API server of {{ $labels.member }} keeps failing, and was unavailable for {{ $value | humanizePercentage }} of the last 5 minutes
            description: For the causes, search its agent's log for API_SERVER_FAILING.

        - alert: ClusterSignInFlaps
          expr: |
            avg by (job, mesh, member) (1 - avg_over_time(muster_cluster_auth_ready[5m]) and resets(muster_cluster_auth_ready[10m]) >= 2) > 0.05
              unless on (job, mesh, member) resets(muster_cluster_api_ready[10m]) >= 2
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: The sign-in server of {{ $labels.member }} keeps failing, and was unavailable for {{ $value | humanizePercentage }} of the last 5 minutes
            description: For the causes, search its agent's log for AUTH_SERVER_FAILING.

        - alert: ClusterOverridesRefused
          expr: max by (job, mesh, member) (muster_member_overrides_refused unless on (job, mesh, instance) muster_relay_links == 0) == 1
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: The overrides of {{ $labels.member }} are invalid
            description: "Changes such as maintenance may not apply, and new pods may not publish the service. Run `muster doctor` in that cluster to find the mistake."

        - alert: ClusterLockoutRisk
          expr: max by (job, mesh, member) (muster_member_lockout_risk unless on (job, mesh, instance) muster_relay_links == 0) == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A restart of {{ $labels.member }} would fail, or one of its agents is refused
            description: "Run `muster describe {{ $labels.member }}` for the cause. Correct its files before its pod is replaced."

        # ClusterApiDown can not fire for such a cluster.
        - alert: ClusterApiUnknown
          expr: max by (job, mesh, member) (muster_cluster_api_check_refused unless on (job, mesh, instance) muster_relay_links == 0)
          for: 15m
          labels:
            severity: info
          annotations:
            summary: The agent of {{ $labels.member }} cannot check its API server
            description: "Run `muster describe {{ $labels.member }}` for the cause. The agent may need MUSTER_API_TOKEN_FILE. A sidecar already has it, so check that the API server accepts its token."

        # The available relays include those that are down. Without any relay the cluster is DEAD, which raises ClusterAgentDown.
        # Silence this alert for a cluster that you have restricted to one relay.
        - alert: ClusterRelayLost
          expr: |
            max by (job, mesh, member) (muster_outbound_member_relays unless on (job, mesh, instance) muster_relay_links == 0) == 1
              and on (job, mesh) max by (job, mesh) (muster_relays_available) > 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.member }} has lost its second relay"
            description: It will be cut off if the other one fails too. Run `muster doctor` in that cluster.

        - alert: MusterNoRelay
          expr: muster_relay_links == 0
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: The outbound agent {{ $labels.instance }} has no relay
            description: No other cluster can reach it. Run `muster doctor` there.
            cluster: *cluster

        # An agent is rightly alone while all other members are in maintenance or have left. An outbound agent is not, because
        # ClusterAgentDown does not report its lost relays.
        - alert: MusterIsolated
          expr: |
            muster_isolated == 1
              unless on (job, mesh, instance) (
                (muster_cluster_service_maintenance unless muster_member_local)
                  unless on (job, mesh, instance) (muster_member_left == 0 unless muster_member_local unless muster_cluster_service_maintenance)
                  unless on (job, mesh, instance) muster_relay_links == 0
              )
          for: 45s
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.instance }} has lost contact with all other agents"
            description: >-
              Either its network has failed, or these clusters are down:
              {{- range printf `bottomk(5, muster_member_up{job=%q,mesh=%q,instance=%q} == 0)` $labels.job $labels.mesh $labels.instance | query | sortByLabel "member" }} {{ .Labels.member }}{{ end }}.
              Check its network and its bootstrap addresses.
            cluster: *cluster

        - alert: MusterStalled
          expr: muster_stalled == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "{{ $labels.instance }} is in contact with other agents, but cannot sync with any"
            description: Its list may offer a failed server. The path may drop large packets, so check its MTU. See "An agent cannot sync" in docs/operate/troubleshooting.md.
            cluster: *cluster

        - alert: MusterMembersSuspected
          expr: muster_members{state="SUSPECTED_DEAD"} > 0
          for: 2m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} has shown {{ $value }} members as SUSPECTED_DEAD for two minutes"
            description: SUSPECTED_DEAD normally lasts only seconds, so some agents can probably reach these members and others cannot. Run `muster members` there to find them.
            cluster: *cluster

        # Dead members stay listed, so after a split the counts are equal, and only the states differ. An agent that is alone has MusterIsolated.
        - alert: MusterViewsDiffer
          expr: |
            max by (job, mesh) (sum by (job, mesh, instance) (muster_members)) - min by (job, mesh) (sum by (job, mesh, instance) (muster_members)) > 0
              or count by (job, mesh) (
                min by (job, mesh, member) (muster_member_up unless on (job, mesh, instance) (muster_isolated == 1 or muster_relay_links == 0)) == 0
                  and max by (job, mesh, member) (muster_member_up unless on (job, mesh, instance) (muster_isolated == 1 or muster_relay_links == 0)) == 1
              )
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The agents of {{ $labels.job }} disagree about its members, as when the network is split
            description: Compare their memberlists. Some agents may also belong to another mesh.

        - alert: MusterDuplicateId
          expr: max by (job, mesh) (increase(muster_duplicate_id_total[5m])) > 0
          labels:
            severity: critical
          annotations:
            summary: Two live agents of {{ $labels.job }} use the same id
            description: Give one of them its own file from `muster invite`, or without certificates another --node-id. `muster info` names the id and both addresses.

        - alert: MusterCopyWaits
          expr: muster_waiting_copy == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} is a copy of its cluster, and publishes nothing"
            description: If you were testing a restore, delete the copy. If you are moving the cluster, point its advertised address at the copy. If nothing responds at that address, restarting the pods of the copy makes it take over.
            cluster: *cluster

        # A member that nobody reaches makes the handshakes of all others fail, and ClusterUnreachable names it.
        # A burst of failures, as while a cluster is renamed, stays in the window for as long as `for`. So the pod must still exist, and
        # must still fail often: in the last minute, or else between its last two scrapes. One call a minute to a removed address is too few.
        - alert: MusterHandshakesFail
          expr: |
            sum by (job, mesh, instance) (rate(muster_handshakes_total{side="client",result="failed"}[5m]))
              / sum by (job, mesh, instance) (rate(muster_handshakes_total{side="client"}[5m])) > 0.2
              and on (job, mesh, instance) muster_handshakes_total
              and on (job, mesh, instance) (
                sum by (job, mesh, instance) (rate(muster_handshakes_total{side="client",result="failed"}[1m]))
                  / sum by (job, mesh, instance) (rate(muster_handshakes_total{side="client"}[1m]))
                or sum by (job, mesh, instance) (irate(muster_handshakes_total{side="client",result="failed"}[5m]))
                  / sum by (job, mesh, instance) (irate(muster_handshakes_total{side="client"}[5m]))
              ) > 0.1
              unless on (job, mesh, instance) (muster_member_unreachable and on (job, mesh, member) min by (job, mesh, member) (muster_member_unreachable) == 1)
              unless on (job, mesh, instance) (muster_member_down_for_maintenance and on (job, mesh, instance) muster_isolated == 1)
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value | humanizePercentage }} of the gossip exchanges of {{ $labels.instance }} fail"
            description: See muster_handshake_failures_total for the reasons.
            cluster: *cluster

        - alert: MusterLateCycles
          expr: increase(muster_late_cycles_total[10m]) > 5
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} is often too busy to gossip in time"
            description: The agent is not getting enough CPU time. Check its CPU limit and muster_event_loop_delay_seconds.
            cluster: *cluster

        - alert: MusterEventLoopSlow
          expr: histogram_quantile(0.99, sum by (job, mesh, instance, le) (rate(muster_event_loop_delay_seconds_bucket{job="muster"}[5m]))) > 0.5
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The event loop of {{ $labels.instance }} is {{ $value | humanizeDuration }} late
            description: If the delay exceeds the gossip interval, other agents may show it as SUSPECTED_DEAD. Check its CPU limit.
            cluster: *cluster

        - alert: MusterRecordsRefused
          expr: sum by (job, mesh, instance, reason) (increase(muster_records_refused_total[10m])) > 10
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} is refusing updates from other agents ({{ $labels.reason }})"
            description: The sender may have a wrong clock, run another version, or be compromised. Check the log for its name.
            cluster: *cluster

        - alert: MusterSnapshotNotWritten
          expr: increase(muster_snapshot_writes_total{result="failed"}[10m]) > 0
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} cannot write its snapshot"
            description: After a restart it needs a bootstrap address to find the mesh. Check that its data directory is writable and not full. In a sidecar that is the volume at /var/lib/muster.
            cluster: *cluster

        # The agent tries again at least once a minute, so a short outage of the API server raises no alert.
        - alert: MusterStateNotStored
          expr: increase(muster_state_syncs_total{result="failed"}[3m]) > 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} cannot store its state in its Secret"
            description: Revocations and renewals may be lost when all pods are replaced. Run `muster doctor` there for the cause.
            cluster: *cluster

        - alert: MusterHttpErrors
          expr: |
            sum by (job, mesh, instance) (rate(muster_http_requests_total{status=~"5..",route!="/readyz"}[5m]))
              / sum by (job, mesh, instance) (rate(muster_http_requests_total[5m])) > 0.01
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value | humanizePercentage }} of the HTTP requests of {{ $labels.instance }} fail"
            description: Check its log, which lists each failure with its request id.
            cluster: *cluster

        - alert: MusterLoginsRefused
          expr: sum by (job, mesh, instance) (rate(muster_http_authentications_total{result=~"invalid|expired"}[5m])) > 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} refuses {{ $value | humanize }} tokens a second"
            description: A client has an old token, or somebody is guessing tokens.
            cluster: *cluster

        - alert: MusterReloadFailed
          expr: increase(muster_http_reloads_total{result="failed"}[10m]) > 0
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.instance }} cannot use its new {{ $labels.what }}"
            description: It keeps using the previous version, but no credential that the file no longer has. Check its log for the cause.
            cluster: *cluster

        - alert: MusterPolicyNotEnforced
          expr: muster_policy_lagging > 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The cluster of {{ $labels.instance }} does not enforce the current policy, blocks and revocations
            description: Run `muster policy status`, and see /readyz of its sign-in server.
            cluster: *cluster

        - alert: MusterDirectivesNearLimit
          expr: muster_directives >= 8000
          labels:
            severity: warning
          annotations:
            summary: The mesh of {{ $labels.instance }} holds {{ $value }} of at most 10000 blocks, revocations and other signed entries
            description: At the limit no further user can be blocked. Reuse the names of removed clusters.
            cluster: *cluster

        # As in the memberlist, a certificate is fine while a third of its lifetime is left. cert-manager renews it only then, which `for` allows.
        - alert: MusterCertificateExpires
          expr: |
            (muster_http_certificate_expiry_timestamp_seconds > 0) - time() < 7 * 24 * 3600
              unless muster_http_certificate_expiry_timestamp_seconds - time() > muster_http_certificate_lifetime_seconds / 3
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The certificate of {{ $labels.instance }} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}
            description: Replace its files or their Secret. If `muster invite` has issued it, run `muster renew --http URL` where you ran `muster init`. Use the URL of any agent, such as a sidecar's forwarded port 7980.
            cluster: *cluster

        - alert: MusterGossipCertificateExpires
          expr: muster_gossip_certificate_renewal_due == 1
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The gossip certificate of {{ $labels.instance }}, or its CA, has to be replaced soon
            description: Run `muster info` there to see which one expires, and when. Then run `muster renew --http URL` where you ran `muster init`. Use the URL of any agent, such as a sidecar's forwarded port 7980. With your own CA, replace the files or their Secret.
            cluster: *cluster

        # The last line covers a certificate that `muster renew` has extended, which keeps its start.
        - alert: MusterGossipCertificateExpires
          expr: |
            (muster_gossip_certificate_expiry_timestamp_seconds > 0) - time() < 7 * 24 * 3600
              unless muster_gossip_certificate_expiry_timestamp_seconds - time() > muster_gossip_certificate_lifetime_seconds / 6
              unless muster_gossip_certificate_renewal_due == 0
          labels:
            severity: critical
          annotations:
            summary: The gossip certificate of {{ $labels.instance }} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}
            description: Other agents refuse an expired certificate. Run `muster renew --http URL` where you ran `muster init`. Use the URL of any agent, such as a sidecar's forwarded port 7980. With your own CA, replace the files or their Secret.
            cluster: *cluster

        # The last part adds the clusters whose own agents are not scraped. Its two minutes bridge the gaps during a rollout.
        - alert: ClusterServiceCertificateExpires
          expr: |
            (muster_service_certificate_expiry_timestamp_seconds > 0) - time() < 14 * 24 * 3600
              unless muster_service_certificate_expiry_timestamp_seconds - time() > muster_service_certificate_lifetime_seconds / 3
            or (
              min by (job, mesh, member) (min_over_time(muster_cluster_service_certificate_expiry_timestamp_seconds[2m])) - time()
                unless on (job, mesh, member) muster_member_local
            )
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: A certificate at the service URL of {{ or $labels.member $labels.instance }} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}
            description: Renew the certificate of your ingress, or its intermediate certificate. A cluster leaves `/services` only while the first has expired.
            cluster: *cluster

        # Also for clusters whose agents are not scraped. After a renewal, agents with an old connection still know the old certificate.
        - alert: ClusterCertificateExpires
          expr: |
            max by (job, mesh, member) (muster_peer_certificate_expiry_timestamp_seconds) - time() < 14 * 24 * 3600
              unless on (job, mesh, member) muster_peer_certificate_expiry_timestamp_seconds - time() > muster_peer_certificate_lifetime_seconds / 3
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The gossip certificate of {{ $labels.member }} expires in {{ $value | humanizeDuration }}
            description: Other agents refuse an expired certificate. Run `muster renew --http URL` where you ran `muster init`. Use the URL of any agent, such as a sidecar's forwarded port 7980. With your own CA, check why it does not renew.
