# Each alert has two checks: it is silent just before its time, and it fires for the faulty series alone.
rule_files:
  - alerts.yml

evaluation_interval: 1m

tests:
  - name: KonsulAgentDown
    interval: 1m
    input_series:
      - series: 'up{job="konsul",instance="a:8500"}'
        values: "1 0x9"
      - series: 'up{job="konsul",instance="b:8500"}'
        values: "1x10"
      - series: 'up{job="other",instance="c:80"}'
        values: "0x10"
    alert_rule_test:
      - { alertname: KonsulAgentDown, eval_time: 2m }
      - alertname: KonsulAgentDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: warning, job: konsul, instance: "a:8500" }
            exp_annotations:
              summary: "The agent at a:8500 does not answer Prometheus."
              description: "Run `konsul explain` on that machine. With access control, check the token of Prometheus."

  - name: KonsulNoLeader
    interval: 1m
    input_series:
      - series: 'konsul_server_has_leader{dc="dc1",node="a"}'
        values: "1 0x9"
      - series: 'konsul_server_has_leader{dc="dc2",node="b"}'
        values: "0x10"
      - series: 'konsul_server_has_leader{dc="dc2",node="c"}'
        values: "1x10"
    alert_rule_test:
      - { alertname: KonsulNoLeader, eval_time: 1m }
      - alertname: KonsulNoLeader
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, dc: dc1 }
            exp_annotations:
              summary: "dc1 has no leader, so nothing can be written there."
              description: "Run `konsul cluster status`, and start the servers that are down."

  - name: KonsulServerUnhealthy
    interval: 1m
    input_series:
      - series: 'konsul_autopilot_healthy{dc="dc1",node="a"}'
        values: "1 0x9"
    alert_rule_test:
      - { alertname: KonsulServerUnhealthy, eval_time: 2m }
      - alertname: KonsulServerUnhealthy
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: warning, dc: dc1 }
            exp_annotations:
              summary: "A server of dc1 is down or trails the leader."
              description: "Run `konsul operator autopilot state`."

  - name: KonsulNoFailureTolerance
    interval: 1m
    input_series:
      - series: 'konsul_autopilot_failure_tolerance{dc="dc1",node="a"}'
        values: "1 0x9"
      - series: 'konsul_raft_peers{dc="dc1",node="a"}'
        values: "3x10"
      - series: 'konsul_autopilot_failure_tolerance{dc="alone",node="b"}'
        values: "0x10"
      - series: 'konsul_raft_peers{dc="alone",node="b"}'
        values: "1x10"
    alert_rule_test:
      - { alertname: KonsulNoFailureTolerance, eval_time: 5m }
      - alertname: KonsulNoFailureTolerance
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: critical, dc: dc1 }
            exp_annotations:
              summary: "dc1 stops taking writes if one more server fails."
              description: "Run `konsul operator autopilot state`, and repair the servers or links that it names."

  - name: KonsulServerLinkBroken
    interval: 1m
    input_series:
      - series: 'konsul_autopilot_link_broken{dc="dc1",node="a",server="b",peer="c"}'
        values: "0 1x9"
      - series: 'konsul_autopilot_link_broken{dc="dc1",node="a",server="a",peer="b"}'
        values: "0x10"
    alert_rule_test:
      - { alertname: KonsulServerLinkBroken, eval_time: 2m }
      - alertname: KonsulServerLinkBroken
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: warning, dc: dc1, server: b, peer: c }
            exp_annotations:
              summary: "The link between b and c of dc1 is broken."
              description: "Run `konsul explain`, and open the server port between them in both directions."

  - name: KonsulLeaderChangesOften
    interval: 1m
    input_series:
      - series: 'konsul_raft_state_leader_total{dc="dc1",node="a"}'
        values: "0x15 1 1 2 2 3"
      - series: 'konsul_raft_state_leader_total{dc="dc1",node="b"}'
        values: "0x15 0 1 1 2 2"
    alert_rule_test:
      - { alertname: KonsulLeaderChangesOften, eval_time: 17m }
      - alertname: KonsulLeaderChangesOften
        eval_time: 20m
        exp_alerts:
          - exp_labels: { severity: warning, dc: dc1 }
            exp_annotations:
              summary: "The leader of dc1 has changed more than three times in 15 minutes."
              description: "Look for slow disks, busy processors and lost packets on the servers."

  - name: KonsulSlowCommits
    interval: 1m
    input_series:
      - series: 'konsul_raft_commit_time_seconds_bucket{dc="dc1",le="0.5"}'
        values: "0+90x20"
      - series: 'konsul_raft_commit_time_seconds_bucket{dc="dc1",le="1"}'
        values: "0+100x20"
      - series: 'konsul_raft_commit_time_seconds_bucket{dc="dc1",le="+Inf"}'
        values: "0+100x20"
      - series: 'konsul_raft_commit_time_seconds_bucket{dc="dc2",le="0.5"}'
        values: "0+100x20"
      - series: 'konsul_raft_commit_time_seconds_bucket{dc="dc2",le="+Inf"}'
        values: "0+100x20"
    alert_rule_test:
      - { alertname: KonsulSlowCommits, eval_time: 10m }
      - alertname: KonsulSlowCommits
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: warning, dc: dc1 }
            exp_annotations:
              summary: "More than one in a hundred writes in dc1 takes over half a second."
              description: 'Compare the disk times of the servers on the dashboard "Konsul: datacenter".'

  - name: KonsulHealthOutOfDate
    interval: 1m
    input_series:
      - series: 'konsul_conditions_nodes{dc="dc1",node="a",condition="health-out-of-date"}'
        values: "0 0 2 2"
      - series: 'konsul_conditions_nodes{dc="dc2",node="b",condition="backup-failing"}'
        values: "1x3"
    alert_rule_test:
      - { alertname: KonsulHealthOutOfDate, eval_time: 2m }
      - alertname: KonsulHealthOutOfDate
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, dc: dc1 }
            exp_annotations:
              summary: "Agents in dc1 cannot update the catalog, so callers may get dead instances."
              description: "Run `konsul explain`, which names the nodes and the reason."

  - name: KonsulDuplicateDatacenter
    interval: 1m
    input_series:
      - series: 'konsul_conditions_nodes{dc="dc1",node="a",condition="duplicate-datacenter"}'
        values: "0 0 3 3"
      - series: 'konsul_conditions_nodes{dc="dc2",node="b",condition="backup-failing"}'
        values: "1x3"
    alert_rule_test:
      - { alertname: KonsulDuplicateDatacenter, eval_time: 2m }
      - alertname: KonsulDuplicateDatacenter
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, dc: dc1 }
            exp_annotations:
              summary: "Servers in dc1 know of several clusters with one datacenter name."
              description: "Run `konsul explain`, which names the clusters with their addresses."

  - name: KonsulHeapFilling
    interval: 1m
    input_series:
      - series: 'konsul_runtime_heap_limit_bytes{dc="dc1",node="a"}'
        values: "100x3"
      - series: 'konsul_runtime_heap_live_bytes{dc="dc1",node="a"}'
        values: "10 29 31 32"
    alert_rule_test:
      - { alertname: KonsulHeapFilling, eval_time: 2m }
      - alertname: KonsulHeapFilling
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: warning, dc: dc1, node: a }
            exp_annotations:
              summary: "The heap of a in dc1 is filling."
              description: "Delete data, or give the servers more memory, before new data is refused."

  - name: KonsulHeapFull
    interval: 1m
    input_series:
      - series: 'konsul_runtime_heap_room_bytes{dc="dc1",node="a"}'
        values: "30 1 0"
    alert_rule_test:
      - { alertname: KonsulHeapFull, eval_time: 1m }
      - alertname: KonsulHeapFull
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, dc: dc1, node: a }
            exp_annotations:
              summary: "The heap of a in dc1 has no room for new data."
              description: "Delete data, or restart the servers one by one with more memory."

  - name: KonsulAgentCondition
    interval: 1m
    input_series:
      - series: 'konsul_conditions_nodes{dc="dc1",node="a",condition="health-out-of-date"}'
        values: "1x11"
      - series: 'konsul_conditions_nodes{dc="dc1",node="a",condition="join-failing"}'
        values: "0 1x10"
    alert_rule_test:
      - { alertname: KonsulAgentCondition, eval_time: 10m }
      - alertname: KonsulAgentCondition
        eval_time: 11m
        exp_alerts:
          - exp_labels: { severity: warning, dc: dc1, condition: join-failing }
            exp_annotations:
              summary: "Agents in dc1 report join-failing."
              description: "Run `konsul explain`, which names the nodes and the reason."

  - name: KonsulBackupFailed
    interval: 1m
    input_series:
      - series: 'konsul_backup_failures_total{dc="dc1",node="a"}'
        values: "0 0 0 1 1"
    alert_rule_test:
      - { alertname: KonsulBackupFailed, eval_time: 2m }
      - alertname: KonsulBackupFailed
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: warning, dc: dc1, node: a }
            exp_annotations:
              summary: "A backup of a in dc1 has failed."
              description: "Read the output of the check of the service konsul-backup."

  - name: KonsulCertificateExpires
    interval: 1m
    input_series:
      - series: 'konsul_agent_tls_cert_expiry_seconds{dc="dc1",node="a",file="tls.https.cert_file"}'
        values: "604860-60x20"
      - series: 'konsul_agent_tls_cert_lifetime_seconds{dc="dc1",node="a",file="tls.https.cert_file"}'
        values: "31536000x20"
      # A certificate for 72 hours raises the alert only in the last fifth of that time.
      - series: 'konsul_agent_tls_cert_expiry_seconds{dc="dc1",node="b",file="tls.internal_rpc.cert_file"}'
        values: "86400-60x20"
      - series: 'konsul_agent_tls_cert_expiry_seconds{dc="dc1",node="c",file="tls.internal_rpc.cert_file"}'
        values: "51930-60x20"
      - series: 'konsul_agent_tls_cert_lifetime_seconds{dc="dc1",node="b",file="tls.internal_rpc.cert_file"}'
        values: "259200x20"
      - series: 'konsul_agent_tls_cert_lifetime_seconds{dc="dc1",node="c",file="tls.internal_rpc.cert_file"}'
        values: "259200x20"
      - series: 'konsul_mesh_active_signing_ca_expiry_seconds{dc="dc1",node="a"}'
        values: "9000000x20"
    alert_rule_test:
      - { alertname: KonsulCertificateExpires, eval_time: 11m }
      - alertname: KonsulCertificateExpires
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: warning, dc: dc1, node: a, file: tls.https.cert_file }
            exp_annotations: &expiring
              summary: "A certificate in dc1 expires within a week."
              description: "Renew the file that the label `file` names. Without this label it is the CA of the services; run konsul explain with the name of the datacenter."
          - exp_labels: { severity: warning, dc: dc1, node: c, file: tls.internal_rpc.cert_file }
            exp_annotations: *expiring

  - name: KonsulReplicationLag
    interval: 1m
    input_series:
      - series: 'konsul_federation_replication_lag_seconds{dc="dc1",source_dc="dc1",target_dc="dc2"}'
        values: "0+60x9"
      - series: 'konsul_federation_replication_lag_seconds{dc="dc2",source_dc="dc1",target_dc="dc2"}'
        values: "0+60x9"
      - series: 'konsul_federation_replication_lag_seconds{dc="dc3",source_dc="dc1",target_dc="dc3"}'
        values: "60x9"
    alert_rule_test:
      - { alertname: KonsulReplicationLag, eval_time: 2m }
      - alertname: KonsulReplicationLag
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, source_dc: dc1, target_dc: dc2 }
            exp_annotations:
              summary: "Global data in dc2 is more than 60 seconds behind dc1."
              description: "Run `konsul datacenter list`, and `konsul explain` with the name of the datacenter."

  - name: KonsulNoElectedPrimary
    interval: 1m
    input_series:
      - series: 'konsul_federation_has_majority{dc="dc1"}'
        values: "1 0x9"
      - series: 'konsul_federation_has_majority{dc="dc2"}'
        values: "1 0 1x8"
    alert_rule_test:
      - { alertname: KonsulNoElectedPrimary, eval_time: 1m }
      - alertname: KonsulNoElectedPrimary
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, dc: dc1 }
            exp_annotations:
              summary: "dc1 reaches no majority of the voting datacenters, and cannot write global data."
              description: "Run `konsul datacenter list`, and repair the datacenters that do not answer."

  - name: KonsulNoSpareDatacenter
    interval: 1m
    input_series:
      - series: 'konsul_federation_failure_tolerance{dc="dc1"}'
        values: "1 0x9"
    alert_rule_test:
      - { alertname: KonsulNoSpareDatacenter, eval_time: 5m }
      - alertname: KonsulNoSpareDatacenter
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: warning, dc: dc1 }
            exp_annotations:
              summary: "The primary dc1 may stop global writes if one more voting datacenter is lost."
              description: "Run `konsul datacenter list`, and repair the datacenters that do not answer."

  - name: KonsulMajorityBehind
    interval: 1m
    input_series:
      - series: 'konsul_federation_unheld_seconds{dc="dc1"}'
        values: "0+60x9"
      - series: 'konsul_federation_voters{dc="dc1"}'
        values: "3x9"
      - series: 'konsul_federation_unheld_seconds{dc="manual"}'
        values: "0+60x9"
    alert_rule_test:
      - { alertname: KonsulMajorityBehind, eval_time: 1m }
      - alertname: KonsulMajorityBehind
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, dc: dc1 }
            exp_annotations:
              summary: "A majority of the voting datacenters lacks global writes of dc1."
              description: "Run `konsul datacenter list`: it shows the writes, and the datacenters that lack them."

  - name: KonsulDatacenterDisconnected
    interval: 1m
    input_series:
      - series: 'konsul_reach_hops{dc="dc1",node="a",datacenter="dc2"}'
        values: "1 0x9"
      - series: 'konsul_reach_hops{dc="dc1",node="a",datacenter="dc3"}'
        values: "0x10"
      - series: 'konsul_reach_hops{dc="dc1",node="b",datacenter="dc3"}'
        values: "2x10"
    alert_rule_test:
      - { alertname: KonsulDatacenterDisconnected, eval_time: 5m }
      - alertname: KonsulDatacenterDisconnected
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: critical, dc: dc1, datacenter: dc2 }
            exp_annotations:
              summary: "No server of dc1 has reached dc2 for five minutes."
              description: "Run `konsul explain` with the name of the datacenter."

  - name: KonsulMirrorOld
    interval: 1m
    input_series:
      - series: 'konsul_mirror_age_seconds{dc="hub",node="a",source="shop-1",to="sites/shop-1/"}'
        values: "30+60x11"
      - series: 'konsul_mirror_age_seconds{dc="hub",node="a",source="shop-2",to="sites/shop-2/"}'
        values: "40x11"
    alert_rule_test:
      - { alertname: KonsulMirrorOld, eval_time: 9m }
      - alertname: KonsulMirrorOld
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning, dc: hub, source: shop-1, to: sites/shop-1/ }
            exp_annotations:
              summary: "The copy of shop-1 in sites/shop-1/ of hub is over ten minutes old."
              description: "Run `konsul mirror list`, which shows the reason and the next command."

  - name: KonsulWanGossipFailures
    interval: 1m
    input_series:
      - series: 'konsul_federation_wan_gossip_health{dc="dc1",node="a"}'
        values: "1 0.8x9"
      - series: 'konsul_federation_wan_gossip_health{dc="dc2",node="b"}'
        values: "1x10"
    alert_rule_test:
      - { alertname: KonsulWanGossipFailures, eval_time: 5m }
      - alertname: KonsulWanGossipFailures
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: warning, dc: dc1 }
            exp_annotations:
              summary: "Gossip in dc1 reports failed servers in the pools between datacenters."
              description: "Run `konsul members -wan` or `konsul operator area members`. Remove servers that are gone for good with `konsul force-leave`."

  - name: KonsulGatewayDown
    interval: 1m
    input_series:
      - series: 'up{job="konsul-gateway",instance="g:9102"}'
        values: "1 0x9"
    alert_rule_test:
      - { alertname: KonsulGatewayDown, eval_time: 1m }
      - alertname: KonsulGatewayDown
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: critical, job: konsul-gateway, instance: "g:9102" }
            exp_annotations:
              summary: "The gateway at g:9102 is down."
              description: "Start `konsul gateway` there. Calls from other datacenters fail unless another gateway runs."

  - name: KonsulGlobalQuotaNearlyReached
    interval: 1m
    input_series:
      - series: 'konsul_global_quota_used_ratio{dc="dc1",node="a",quota="bytes"}'
        values: "0.5 0.8x9"
      - series: 'konsul_global_quota_used_ratio{dc="dc1",node="a",quota="items"}'
        values: "0.79x10"
    alert_rule_test:
      - { alertname: KonsulGlobalQuotaNearlyReached, eval_time: 5m }
      - alertname: KonsulGlobalQuotaNearlyReached
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: warning, dc: dc1, quota: bytes }
            exp_annotations:
              summary: "Global data uses 80 % or more of its quota for bytes."
              description: "Run `konsul global usage`. Delete global data, or raise the quota in `global_data`."

  - name: KonsulGlobalQuotaRefusesWrites
    interval: 1m
    input_series:
      - series: 'konsul_global_refused_quota_total{dc="dc1",node="a"}'
        values: "0 0 0 1 1"
    alert_rule_test:
      - { alertname: KonsulGlobalQuotaRefusesWrites, eval_time: 2m }
      - alertname: KonsulGlobalQuotaRefusesWrites
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, dc: dc1 }
            exp_annotations:
              summary: "The primary dc1 refuses global writes because of the quota."
              description: "Run `konsul global usage`. Delete global data, or raise the quota in `global_data`."
