# Alerts for Konsul. `promtool test rules alerts.test.yml` tests them.
groups:
  - name: konsul-datacenter
    rules:
      - alert: KonsulAgentDown
        expr: up{job="konsul"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The agent at {{ $labels.instance }} does not answer Prometheus."
          description: "Run `konsul explain` on that machine. With access control, check the token of Prometheus."

      - alert: KonsulNoLeader
        expr: max by (dc) (konsul_server_has_leader) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.dc }} has no leader, so nothing can be written there."
          description: "Run `konsul cluster status`, and start the servers that are down."

      - alert: KonsulServerUnhealthy
        expr: min by (dc) (konsul_autopilot_healthy) == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "A server of {{ $labels.dc }} is down or trails the leader."
          description: "Run `konsul operator autopilot state`."

      - alert: KonsulNoFailureTolerance
        expr: >-
          min by (dc) (konsul_autopilot_failure_tolerance) == 0 and max by (dc) (konsul_raft_peers) >= 3
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.dc }} stops taking writes if one more server fails."
          description: "Run `konsul operator autopilot state`, and repair the servers or links that it names."

      - alert: KonsulServerLinkBroken
        expr: max by (dc, server, peer) (konsul_autopilot_link_broken) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The link between {{ $labels.server }} and {{ $labels.peer }} of {{ $labels.dc }} is broken."
          description: "Run `konsul explain`, and open the server port between them in both directions."

      - alert: KonsulLeaderChangesOften
        expr: sum by (dc) (increase(konsul_raft_state_leader_total[15m])) > 3
        labels: { severity: warning }
        annotations:
          summary: "The leader of {{ $labels.dc }} has changed more than three times in 15 minutes."
          description: "Look for slow disks, busy processors and lost packets on the servers."

      - alert: KonsulSlowCommits
        expr: >-
          histogram_quantile(0.99, sum by (dc, le) (rate(konsul_raft_commit_time_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "More than one in a hundred writes in {{ $labels.dc }} takes over half a second."
          description: 'Compare the disk times of the servers on the dashboard "Konsul: datacenter".'

      - alert: KonsulHealthOutOfDate
        expr: max by (dc) (konsul_conditions_nodes{condition="health-out-of-date"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Agents in {{ $labels.dc }} cannot update the catalog, so callers may get dead instances."
          description: "Run `konsul explain`, which names the nodes and the reason."

      - alert: KonsulDuplicateDatacenter
        expr: max by (dc) (konsul_conditions_nodes{condition=~"duplicate-datacenter|datacenter-shut-out"}) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Servers in {{ $labels.dc }} know of several clusters with one datacenter name."
          description: "Run `konsul explain`, which names the clusters with their addresses."

      - alert: KonsulHeapFilling
        expr: konsul_runtime_heap_live_bytes / konsul_runtime_heap_limit_bytes >= 0.3
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The heap of {{ $labels.node }} in {{ $labels.dc }} is filling."
          description: "Delete data, or give the servers more memory, before new data is refused."

      - alert: KonsulHeapFull
        expr: konsul_runtime_heap_room_bytes == 0
        labels: { severity: critical }
        annotations:
          summary: "The heap of {{ $labels.node }} in {{ $labels.dc }} has no room for new data."
          description: "Delete data, or restart the servers one by one with more memory."

      - alert: KonsulAgentCondition
        expr: max by (dc, condition) (konsul_conditions_nodes{condition!~"health-out-of-date|heap-.*|duplicate-datacenter|datacenter-shut-out|mirror-unreachable"}) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Agents in {{ $labels.dc }} report {{ $labels.condition }}."
          description: "Run `konsul explain`, which names the nodes and the reason."

      - alert: KonsulBackupFailed
        expr: sum by (dc, node) (increase(konsul_backup_failures_total[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: "A backup of {{ $labels.node }} in {{ $labels.dc }} has failed."
          description: "Read the output of the check of the service konsul-backup."

      # Certificates that agents renew themselves last only days, so a week alone would always match.
      - alert: KonsulCertificateExpires
        expr: >-
          min by (dc, node, file) (
            konsul_agent_tls_cert_expiry_seconds < 7 * 86400
            unless konsul_agent_tls_cert_expiry_seconds > konsul_agent_tls_cert_lifetime_seconds / 5
          )
          or min by (dc) (konsul_mesh_active_signing_ca_expiry_seconds) < 7 * 86400
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "A certificate in {{ $labels.dc }} expires within a week."
          description: "Renew the file that the label `file` names. Without this label it is the CA of the services; run konsul explain with the name of the datacenter."

  - name: konsul-federation
    rules:
      - alert: KonsulReplicationLag
        expr: max by (source_dc, target_dc) (konsul_federation_replication_lag_seconds) > 60
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Global data in {{ $labels.target_dc }} is more than 60 seconds behind {{ $labels.source_dc }}."
          description: "Run `konsul datacenter list`, and `konsul explain` with the name of the datacenter."

      - alert: KonsulNoElectedPrimary
        expr: max by (dc) (konsul_federation_has_majority) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.dc }} reaches no majority of the voting datacenters, and cannot write global data."
          description: "Run `konsul datacenter list`, and repair the datacenters that do not answer."

      - alert: KonsulNoSpareDatacenter
        expr: max by (dc) (konsul_federation_failure_tolerance) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The primary {{ $labels.dc }} may stop global writes if one more voting datacenter is lost."
          description: "Run `konsul datacenter list`, and repair the datacenters that do not answer."

      - alert: KonsulMajorityBehind
        expr: max by (dc) (konsul_federation_unheld_seconds) > 30 and on (dc) max by (dc) (konsul_federation_voters) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A majority of the voting datacenters lacks global writes of {{ $labels.dc }}."
          description: "Run `konsul datacenter list`: it shows the writes, and the datacenters that lack them."

      - alert: KonsulDatacenterDisconnected
        expr: max by (dc, datacenter) (konsul_reach_hops) == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "No server of {{ $labels.dc }} has reached {{ $labels.datacenter }} for five minutes."
          description: "Run `konsul explain` with the name of the datacenter."

      - alert: KonsulMirrorOld
        expr: max by (dc, source, to) (konsul_mirror_age_seconds) > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The copy of {{ $labels.source }} in {{ $labels.to }} of {{ $labels.dc }} is over ten minutes old."
          description: "Run `konsul mirror list`, which shows the reason and the next command."

      - alert: KonsulWanGossipFailures
        expr: max by (dc) (konsul_federation_wan_gossip_health) < 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Gossip in {{ $labels.dc }} reports failed servers in the pools between datacenters."
          description: "Run `konsul members -wan` or `konsul operator area members`. Remove servers that are gone for good with `konsul force-leave`."

      - alert: KonsulGatewayDown
        expr: up{job="konsul-gateway"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The gateway at {{ $labels.instance }} is down."
          description: "Start `konsul gateway` there. Calls from other datacenters fail unless another gateway runs."

      - alert: KonsulGlobalQuotaNearlyReached
        expr: max by (dc, quota) (konsul_global_quota_used_ratio) >= 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Global data uses 80 % or more of its quota for {{ $labels.quota }}."
          description: "Run `konsul global usage`. Delete global data, or raise the quota in `global_data`."

      - alert: KonsulGlobalQuotaRefusesWrites
        expr: sum by (dc) (increase(konsul_global_refused_quota_total[5m])) > 0
        labels: { severity: critical }
        annotations:
          summary: "The primary {{ $labels.dc }} refuses global writes because of the quota."
          description: "Run `konsul global usage`. Delete global data, or raise the quota in `global_data`."
