# Alerts on a mesh of Muster, for Prometheus. `promtool test rules deploy/prometheus/muster.rules.test.yaml` proves each of them.
# The durations suit the defaults (cycles of 1 s, thresholds of 5 and 10 cycles); make them longer with a longer --gossip-interval.
groups:
  - name: muster
    rules:
      - alert: MusterNodeDown
        expr: up{job="muster"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not answer scrapes"
          description: The node is down or can not be reached. The pod of a sidecar stays ready, and the log of its container muster has the cause. The mesh goes on without it; its cluster is shown DEAD after a while.

      # A supervised agent is back before MusterNodeDown fires, and its container counts no restart.
      - alert: MusterAgentRestarts
        expr: changes(process_start_time_seconds{job="muster"}[15m]) > 3
        labels:
          severity: warning
        annotations:
          summary: The agent {{ $labels.instance }} keeps restarting
          description: Its log has the cause, in a sidecar with the code AGENT_DOWN.

      - alert: MusterAuthServerDown
        expr: up{job="muster-auth-server"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: The auth server {{ $labels.instance }} does not answer scrapes
          description: Nobody can sign in there. `kubectl` works until its tokens expire, after at most 10 minutes.

      # One alert for each cluster, however many agents are scraped. An agent that is cut off does not raise it while another one sees the
      # cluster alive. An outbound agent without a link does not count, because it goes on showing the states that it last heard of.
      - alert: ClusterAgentDown
        expr: |
          max by (job, member) (muster_member_up unless on (job, instance) muster_relay_links == 0) == 0
            and max by (job, member) (muster_member_left unless on (job, instance) muster_relay_links == 0) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.member }} is down, or its agent is"
          description: Its agent answers no other cluster, or it is outbound and its relays are down. If it is gone for good, run `muster remove {{ $labels.member }} --http URL` where you ran `muster init`. The URL is that of any agent, such as the forwarded port 7980 of a sidecar.

      - alert: ClusterAgentDown
        expr: |
          max by (job, member) (muster_member_up unless on (job, instance) muster_relay_links == 0) == 0
            and max by (job, member) (muster_member_left unless on (job, instance) muster_relay_links == 0) == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The agent of {{ $labels.member }} was shut down and has not come back
          description: If it is gone for good, run `muster remove {{ $labels.member }} --http URL` where you ran `muster init`. The URL is that of any agent, such as the forwarded port 7980 of a sidecar.

      # The member's own pods and outbound agents have no series, so they do not outvote the agents that call it.
      - alert: ClusterUnreachable
        expr: min by (job, member) (muster_member_unreachable) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.member }} calls other agents, but no scraped agent can connect to it"
          description: "`muster describe {{ $labels.member }}` at another agent says why. Check its advertised address, its gossip port and the firewalls at both ends."

      - alert: ClusterApiDown
        expr: max by (job, member) (muster_cluster_api_ready unless on (job, instance) muster_relay_links == 0) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: The API server of {{ $labels.member }} does not answer or is not ready
          description: "`muster info` at its agent says why. The agent is alive."

      # While the API server is down, its auth server is not ready either, and ClusterApiDown says why.
      - alert: ClusterSignInDown
        expr: |
          max by (job, member) (muster_cluster_auth_ready unless on (job, instance) muster_relay_links == 0) == 0
            unless max by (job, member) (muster_cluster_api_ready unless on (job, instance) muster_relay_links == 0) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: Nobody can sign in to {{ $labels.member }}
          description: "`muster describe {{ $labels.member }}` says why. Its agent is alive."

      - alert: ClusterServiceDown
        expr: max by (job, member) (muster_cluster_service_ready unless on (job, instance) muster_relay_links == 0) == 0
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: The service of {{ $labels.member }} does not answer or is not ready
          description: "`muster describe {{ $labels.member }}` says why. Its agent is alive."

      # These three cover outages that are too short for the alerts above. `resets` counts the outages, and two of them, as in a rollout and its
      # rollback, leave its window before `for` has passed. Agents are scraped at different moments, so `max` over them would hide a short one.
      - alert: ClusterServiceFlaps
        expr: |
          avg by (job, member) (1 - avg_over_time(muster_cluster_service_passing[5m]) and resets(muster_cluster_service_passing[10m]) >= 2) > 0.05
            unless on (job, member) (muster_cluster_service_maintenance unless on (job, instance) muster_relay_links == 0)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The service of {{ $labels.member }} keeps failing, and was out for {{ $value | humanizePercentage }} of the last 5 minutes
          description: The log of its agent has each cause, with the code SERVICE_UNKNOWN or SERVICE_FAILING.

      - alert: ClusterApiFlaps
        expr: |
          avg by (job, member) (1 - avg_over_time(muster_cluster_api_ready[5m]) and resets(muster_cluster_api_ready[10m]) >= 2) > 0.05
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The API server of {{ $labels.member }} keeps failing, and was out for {{ $value | humanizePercentage }} of the last 5 minutes
          description: The log of its agent has each cause, with the code API_SERVER_FAILING.

      - alert: ClusterSignInFlaps
        expr: |
          avg by (job, member) (1 - avg_over_time(muster_cluster_auth_ready[5m]) and resets(muster_cluster_auth_ready[10m]) >= 2) > 0.05
            unless on (job, member) resets(muster_cluster_api_ready[10m]) >= 2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The auth server of {{ $labels.member }} keeps failing, and was out for {{ $value | humanizePercentage }} of the last 5 minutes
          description: The log of its agent has each cause, with the code AUTH_SERVER_FAILING.

      - alert: ClusterOverridesRefused
        expr: max by (job, member) (muster_member_overrides_refused unless on (job, instance) muster_relay_links == 0) == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: The overrides of {{ $labels.member }} are invalid
          description: "A maintenance may not begin, and new pods may lose the service. `muster doctor` in that cluster names the mistake."

      - alert: ClusterLockoutRisk
        expr: max by (job, member) (muster_member_lockout_risk unless on (job, instance) muster_relay_links == 0) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A restart of {{ $labels.member }} would fail, or one of its agents is refused
          description: "`muster describe {{ $labels.member }}` says why. Correct its files before its pod is replaced."

      # ClusterApiDown can not fire for such a cluster.
      - alert: ClusterApiUnknown
        expr: |
          max by (job, member) (muster_member_up unless on (job, instance) muster_relay_links == 0) == 1
            unless max by (job, member) (muster_cluster_api_ready unless on (job, instance) muster_relay_links == 0)
        for: 15m
        labels:
          severity: info
        annotations:
          summary: The agent of {{ $labels.member }} can not check its API server
          description: "`muster describe {{ $labels.member }}` says more. The agent needs an address in MUSTER_API_ENDPOINT or MUSTER_API_CHECK_URL, and perhaps MUSTER_API_TOKEN_FILE. In a sidecar, which has them, check that the API server accepts its token."

      # The available relays include those that are down. Without any relay the cluster is DEAD, which raises ClusterAgentDown.
      - alert: ClusterRelayLost
        expr: |
          max by (job, member) (muster_outbound_member_relays unless on (job, instance) muster_relay_links == 0) == 1
            and on (job) max by (job) (muster_relays_available) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.member }} has lost its second relay"
          description: It is cut off if the other one fails too. `muster doctor` at its agent says more.

      - alert: MusterNoRelay
        expr: muster_relay_links == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The outbound agent {{ $labels.instance }} has no relay
          description: No other cluster reaches it. `muster doctor` at this agent says more.

      - alert: MusterIsolated
        expr: muster_isolated == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} hears from no other node"
          description: What it shows is its last knowledge. Check its network and the addresses that it joins.

      - alert: MusterStalled
        expr: muster_stalled == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} hears from other nodes but cannot sync with any"
          description: Its list may offer a failed server. The path may drop large packets, so check its MTU. See "An agent cannot sync" in docs/operate/troubleshooting.md.

      - alert: MusterMembersSuspected
        expr: muster_members{state="SUSPECTED_DEAD"} > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has suspected {{ $value }} members for two minutes"
          description: A suspect answers or dies within seconds. One that stays suspected is reached by some and not by others.

      - alert: MusterViewsDiffer
        expr: max by (job) (sum by (job, instance) (muster_members)) - min by (job) (sum by (job, instance) (muster_members)) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The nodes of {{ $labels.job }} do not show the same number of members
          description: The mesh is cut, or some nodes are of another mesh. Compare the memberlists of the nodes.

      - alert: MusterDuplicateId
        expr: max by (job) (increase(muster_duplicate_id_total[5m])) > 0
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
          description: After a drill, delete it. For a move, point the advertised address at it. While nobody responds there, a restart of its pods promotes it.

      # A member that nobody reaches makes the handshakes of all others fail, and ClusterUnreachable names it.
      - alert: MusterHandshakesFail
        expr: |
          sum by (job, instance) (rate(muster_handshakes_total{side="client",result="failed"}[5m]))
            / sum by (job, instance) (rate(muster_handshakes_total{side="client"}[5m])) > 0.2
            unless on (job, instance) (muster_member_unreachable and on (job, member) min by (job, member) (muster_member_unreachable) == 1)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the handshakes of {{ $labels.instance }} fail"
          description: muster_handshake_failures_total tells why.

      - alert: MusterLateCycles
        expr: increase(muster_late_cycles_total[10m]) > 5
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is often too busy to gossip in time"
          description: Its process does not get to run. Look at its CPU limit and at muster_event_loop_delay_seconds.

      - alert: MusterEventLoopSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(muster_event_loop_delay_seconds_bucket{job="muster"}[5m]))) > 0.5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The event loop of {{ $labels.instance }} is {{ $value | humanizeDuration }} late
          description: Above a gossip interval the node gets suspected.

      - alert: MusterRecordsRefused
        expr: sum by (job, instance, reason) (increase(muster_records_refused_total[10m])) > 10
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses records of its peers ({{ $labels.reason }})"
          description: A peer has a wrong clock, another version, or bad intentions. The log names it.

      - alert: MusterSnapshotNotWritten
        expr: increase(muster_snapshot_writes_total{result="failed"}[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} can not write its snapshot"
          description: After a restart it needs a bootstrap node to find the mesh. Check that its data directory is writable and not full. In a sidecar that is the volume at /var/lib/muster.

      # The agent tries again at least once a minute, so a short outage of the API server raises no alert.
      - alert: MusterStateNotStored
        expr: increase(muster_state_syncs_total{result="failed"}[3m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot store its state in its Secret"
          description: Revocations and renewals may be lost when all pods are replaced. Its log and `muster doctor` say why.

      - alert: MusterHttpErrors
        expr: |
          sum by (job, instance) (rate(muster_http_requests_total{status=~"5..",route!="/readyz"}[5m]))
            / sum by (job, instance) (rate(muster_http_requests_total[5m])) > 0.01
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of the HTTP requests of {{ $labels.instance }} fail"
          description: The log has each of them under its request id.

      - alert: MusterLoginsRefused
        expr: sum by (job, instance) (rate(muster_http_authentications_total{result=~"invalid|expired"}[5m])) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses {{ $value | humanize }} tokens a second"
          description: A client has an old token, or somebody guesses.

      - alert: MusterReloadFailed
        expr: increase(muster_http_reloads_total{result="failed"}[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} can not use its new {{ $labels.what }}"
          description: The former one stays in use. The log says what is wrong.

      - alert: MusterPolicyNotEnforced
        expr: muster_policy_lagging > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The cluster of {{ $labels.instance }} does not enforce the current policy, blocks and revocations
          description: Run `muster policy status`, and see /readyz of its auth server.

      - alert: MusterDirectivesNearLimit
        expr: muster_directives >= 8000
        labels:
          severity: warning
        annotations:
          summary: The mesh of {{ $labels.instance }} holds {{ $value }} of at most 10000 directives
          description: At the limit no further user can be blocked. Use the names of removed clusters again.

      # As in the memberlist, a certificate is fine while a third of its lifetime is left. cert-manager renews it only then, which `for` allows.
      # Agents of 0.5.0 report no lifetime, so `unless` leaves them the limit in days.
      - alert: MusterCertificateExpires
        expr: |
          (muster_http_certificate_expiry_timestamp_seconds > 0) - time() < 7 * 24 * 3600
            unless muster_http_certificate_expiry_timestamp_seconds - time() > muster_http_certificate_lifetime_seconds / 3
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The certificate of {{ $labels.instance }} {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}
          description: Replace its files or their Secret. If `muster invite` has issued it, run `muster renew --http URL` where you ran `muster init`. The URL is that of any agent, such as the forwarded port 7980 of a sidecar.

      - alert: MusterGossipCertificateExpires
        expr: muster_gossip_certificate_renewal_due == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The certificate with which {{ $labels.instance }} takes part in the mesh, or its CA, has to be replaced soon
          description: At this agent, `muster info` says which and until when. Run `muster renew --http URL` where you ran `muster init`. The URL is that of any agent, such as the forwarded port 7980 of a sidecar. With your own CA, replace the files or their Secret.

      # The last line covers agents of 0.5.0, and a certificate that `muster renew` has extended, which keeps its start.
      - alert: MusterGossipCertificateExpires
        expr: |
          (muster_gossip_certificate_expiry_timestamp_seconds > 0) - time() < 7 * 24 * 3600
            unless muster_gossip_certificate_expiry_timestamp_seconds - time() > muster_gossip_certificate_lifetime_seconds / 6
            unless muster_gossip_certificate_renewal_due == 0
        labels:
          severity: critical
        annotations:
          summary: The certificate with which {{ $labels.instance }} takes part in the mesh {{ if gt $value 0.0 }}expires in {{ $value | humanizeDuration }}{{ else }}has expired{{ end }}
          description: All other nodes refuse it afterwards. Run `muster renew --http URL` where you ran `muster init`. The URL is that of any agent, such as the forwarded port 7980 of a sidecar. With your own CA, replace the files or their Secret.

      # Also for clusters whose agents are not scraped. After a renewal, agents with an old connection still know the old certificate.
      - alert: ClusterCertificateExpires
        expr: |
          max by (job, member) (muster_peer_certificate_expiry_timestamp_seconds) - time() < 14 * 24 * 3600
            unless on (job, member) muster_peer_certificate_expiry_timestamp_seconds - time() > muster_peer_certificate_lifetime_seconds / 3
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The certificate with which {{ $labels.member }} takes part in the mesh expires in {{ $value | humanizeDuration }}
          description: All other nodes refuse it afterwards. Run `muster renew --http URL` where you ran `muster init`. The URL is that of any agent, such as the forwarded port 7980 of a sidecar. With your own CA, check why it does not renew.
