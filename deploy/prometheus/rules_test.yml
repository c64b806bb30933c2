# Unit tests of rules.yml: promtool test rules rules_test.yml
rule_files: [rules.yml]
evaluation_interval: 15s

tests:
  - name: one node down
    interval: 15s
    input_series:
      - {series: 'up{instance="a", job="stemedb"}', values: '1x4 0x20'}
      - {series: 'up{instance="b", job="stemedb"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 1m, alertname: StemedbNodeDown}
      - eval_time: 3m
        alertname: StemedbNodeDown
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: warning}
            exp_annotations:
              summary: "a does not answer Prometheus"
              runbook: docs/runbooks/node-down.md
  - name: no node leads
    interval: 15s
    input_series:
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x8 0x10'}
      - {series: 'stemedb_cluster_is_leader{instance="b", job="stemedb"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StemedbNoLeader}
      - eval_time: 3m
        alertname: StemedbNoLeader
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "No node leads: writes and linearizable reads fail"
              runbook: docs/runbooks/no-leader.md
  - name: no node is seen at all
    interval: 15s
    input_series:
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x4 stale'}
    alert_rule_test:
      - {eval_time: 1m, alertname: StemedbNoLeader}
      - eval_time: 3m
        alertname: StemedbNoLeader
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "No node leads: writes and linearizable reads fail"
              runbook: docs/runbooks/no-leader.md
  - name: no node has ever answered
    interval: 15s
    input_series:
      - {series: 'up{instance="a", job="stemedb"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 3m
        alertname: StemedbNoLeader
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "No node leads: writes and linearizable reads fail"
              runbook: docs/runbooks/no-leader.md
  - name: two of three voters
    interval: 15s
    input_series:
      - {series: 'stemedb_cluster_voters_alive{instance="a", job="stemedb"}', values: '3x8 2x20'}
      - {series: 'stemedb_cluster_voters{instance="a", job="stemedb"}', values: '3x30'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StemedbQuorumAtRisk}
      - eval_time: 5m
        alertname: StemedbQuorumAtRisk
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "2 voters are alive: the cluster cannot lose one more"
              runbook: docs/runbooks/quorum-at-risk.md
  - name: four of five voters are no risk
    interval: 15s
    input_series:
      - {series: 'stemedb_cluster_voters_alive{instance="a", job="stemedb"}', values: '4x30'}
      - {series: 'stemedb_cluster_voters{instance="a", job="stemedb"}', values: '5x30'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 5m, alertname: StemedbQuorumAtRisk}
  - name: three of five voters
    interval: 15s
    input_series:
      - {series: 'stemedb_cluster_voters_alive{instance="a", job="stemedb"}', values: '3x30'}
      - {series: 'stemedb_cluster_voters{instance="a", job="stemedb"}', values: '5x30'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x30'}
    alert_rule_test:
      - eval_time: 5m
        alertname: StemedbQuorumAtRisk
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "3 voters are alive: the cluster cannot lose one more"
              runbook: docs/runbooks/quorum-at-risk.md
  - name: a node alone is no risk
    interval: 15s
    input_series:
      - {series: 'stemedb_cluster_voters_alive{instance="a", job="stemedb"}', values: '1x30'}
      - {series: 'stemedb_cluster_voters{instance="a", job="stemedb"}', values: '1x30'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 5m, alertname: StemedbQuorumAtRisk}
  - name: a follower that sees no other voter raises no alarm while the leader reaches all
    interval: 15s
    input_series:
      - {series: 'stemedb_cluster_voters_alive{instance="a", job="stemedb"}', values: '3x30'}
      - {series: 'stemedb_cluster_voters{instance="a", job="stemedb"}', values: '3x30'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x30'}
      - {series: 'stemedb_cluster_voters_alive{instance="b", job="stemedb"}', values: '1x30'}
      - {series: 'stemedb_cluster_voters{instance="b", job="stemedb"}', values: '3x30'}
      - {series: 'stemedb_cluster_is_leader{instance="b", job="stemedb"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 5m, alertname: StemedbQuorumAtRisk}
      - {eval_time: 5m, alertname: StemedbNoLeader}
  - name: the risk outlasts a change of the leader
    interval: 15s
    input_series:
      - {series: 'stemedb_cluster_voters_alive{instance="a", job="stemedb"}', values: '2x30'}
      - {series: 'stemedb_cluster_voters{instance="a", job="stemedb"}', values: '3x30'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x8 0x20'}
      - {series: 'stemedb_cluster_voters_alive{instance="b", job="stemedb"}', values: '2x30'}
      - {series: 'stemedb_cluster_voters{instance="b", job="stemedb"}', values: '3x30'}
      - {series: 'stemedb_cluster_is_leader{instance="b", job="stemedb"}', values: '0x8 1x20'}
    alert_rule_test:
      - eval_time: 2m30s
        alertname: StemedbQuorumAtRisk
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "2 voters are alive: the cluster cannot lose one more"
              runbook: docs/runbooks/quorum-at-risk.md
  - name: the leader's word on a member's health counts
    interval: 15s
    input_series:
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x30'}
      - {series: 'stemedb_cluster_is_leader{instance="b", job="stemedb"}', values: '0x30'}
      - {series: 'stemedb_cluster_member_healthy{instance="a", job="stemedb", peer="n2"}', values: '1x3 0x15 1x10'}
      - {series: 'stemedb_cluster_member_healthy{instance="a", job="stemedb", peer="n3"}', values: '1x30'}
      - {series: 'stemedb_cluster_member_healthy{instance="b", job="stemedb", peer="n2"}', values: '1x30'}
      - {series: 'stemedb_cluster_member_healthy{instance="b", job="stemedb", peer="n3"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StemedbMemberUnhealthy}
      - eval_time: 4m
        alertname: StemedbMemberUnhealthy
        exp_alerts:
          - exp_labels: {severity: warning, peer: n2}
            exp_annotations:
              summary: "The cluster cannot count on n2"
              runbook: docs/runbooks/member-unhealthy.md
      - {eval_time: 6m, alertname: StemedbMemberUnhealthy}
  - name: one of five voters was scaled away
    interval: 15s
    input_series:
      - {series: 'up{instance="a", job="stemedb"}', values: '1x60'}
      - {series: 'up{instance="b", job="stemedb"}', values: '1x60'}
      - {series: 'up{instance="c", job="stemedb"}', values: '1x60'}
      - {series: 'up{instance="d", job="stemedb"}', values: '1x60'}
      - {series: 'up{instance="e", job="stemedb"}', values: '1x4 stale'}
      - {series: 'stemedb_cluster_voters_alive{instance="a", job="stemedb"}', values: '5x4 4x55'}
      - {series: 'stemedb_cluster_voters{instance="a", job="stemedb"}', values: '5x40 4x19'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x60'}
    alert_rule_test:
      - {eval_time: 4m, alertname: StemedbVotersGone} # a pod that restarts is gone for a moment too
      - {eval_time: 8m, alertname: StemedbNodeDown}
      - {eval_time: 8m, alertname: StemedbQuorumAtRisk}
      - eval_time: 8m
        alertname: StemedbVotersGone
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "Voters are gone but were never removed from the cluster: 1"
              runbook: docs/runbooks/voters-gone.md
      - {eval_time: 12m, alertname: StemedbVotersGone} # it has been removed
  - name: a voter that is down but still a target is not gone
    interval: 15s
    input_series:
      - {series: 'up{instance="a", job="stemedb"}', values: '1x40'}
      - {series: 'up{instance="b", job="stemedb"}', values: '1x40'}
      - {series: 'up{instance="c", job="stemedb"}', values: '0x40'}
      - {series: 'stemedb_cluster_voters_alive{instance="a", job="stemedb"}', values: '2x40'}
      - {series: 'stemedb_cluster_voters{instance="a", job="stemedb"}', values: '3x40'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x40'}
    alert_rule_test:
      - {eval_time: 8m, alertname: StemedbVotersGone}
  - name: voters that the leader reaches are not gone, even if Prometheus does not know them
    interval: 15s
    input_series:
      - {series: 'up{instance="a", job="stemedb"}', values: '1x40'}
      - {series: 'up{instance="b", job="stemedb"}', values: '1x40'}
      - {series: 'stemedb_cluster_voters_alive{instance="a", job="stemedb"}', values: '3x40'}
      - {series: 'stemedb_cluster_voters{instance="a", job="stemedb"}', values: '3x40'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x40'}
      - {series: 'stemedb_cluster_voters_alive{instance="b", job="stemedb"}', values: '1x40'}
      - {series: 'stemedb_cluster_voters{instance="b", job="stemedb"}', values: '3x40'}
      - {series: 'stemedb_cluster_is_leader{instance="b", job="stemedb"}', values: '0x40'}
    alert_rule_test:
      - {eval_time: 8m, alertname: StemedbVotersGone}
  - name: many entries under load and a short pause are no lag
    interval: 15s
    input_series:
      - {series: 'stemedb_sync_lag_entries{instance="a", job="stemedb", peer="b"}', values: '5000x30'}
      - {series: 'stemedb_sync_lag_seconds{instance="a", job="stemedb", peer="b"}', values: '1.5x8 12 27 1.5x20'}
    alert_rule_test:
      - {eval_time: 2m30s, alertname: StemedbLag}
      - {eval_time: 5m, alertname: StemedbLag}
  - name: a peer stays just too far behind to be ready
    interval: 15s
    input_series:
      - {series: 'stemedb_sync_lag_entries{instance="a", job="stemedb", peer="b"}', values: '0x30'}
      - {series: 'stemedb_sync_lag_seconds{instance="a", job="stemedb", peer="b"}', values: '6x30'}
    alert_rule_test:
      - eval_time: 2m
        alertname: StemedbLag
        exp_alerts:
          - exp_labels: {peer: b, severity: warning}
            exp_annotations:
              summary: "b is 6s behind"
              runbook: docs/runbooks/lag.md
  - name: a node that is cut off is behind, and the node that it does not hear from is not
    interval: 15s
    input_series:
      - {series: 'stemedb_node_info{instance="host-a", job="stemedb", node="a"}', values: '1x30'}
      - {series: 'stemedb_node_info{instance="host-b", job="stemedb", node="b"}', values: '1x30'}
      - {series: 'stemedb_sync_lag_seconds{instance="host-a", job="stemedb", peer="a"}', values: '0.5x30'}
      - {series: 'stemedb_sync_lag_seconds{instance="host-b", job="stemedb", peer="a"}', values: '0+15x30'}
      - {series: 'stemedb_sync_lag_seconds{instance="host-b", job="stemedb", peer="b"}', values: '0+15x30'}
    alert_rule_test:
      - eval_time: 2m
        alertname: StemedbLag
        exp_alerts:
          - exp_labels: {peer: b, severity: warning}
            exp_annotations:
              summary: "b is 2m 0s behind"
              runbook: docs/runbooks/lag.md
  - name: one peer is behind
    interval: 15s
    input_series:
      - {series: 'stemedb_sync_lag_seconds{instance="a", job="stemedb", peer="b"}', values: '0x8 11+15x20'}
      - {series: 'stemedb_sync_lag_seconds{instance="a", job="stemedb", peer="c"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StemedbLag}
      - eval_time: 5m
        alertname: StemedbLag
        exp_alerts:
          - exp_labels: {peer: b, severity: warning}
            exp_annotations:
              summary: "b is 2m 56s behind"
              runbook: docs/runbooks/lag.md
  - name: a divergence was seen
    interval: 15s
    input_series:
      - {series: 'stemedb_sync_divergence_total{instance="a", job="stemedb"}', values: '0x8 1x20'}
      - {series: 'stemedb_sync_divergence_total{instance="b", job="stemedb"}', values: '0x30'}
      - {series: 'stemedb_sync_digest_agrees{instance="a", job="stemedb"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StemedbDivergence}
      - eval_time: 3m
        alertname: StemedbDivergence
        exp_alerts:
          - exp_labels: {instance: a, severity: critical}
            exp_annotations:
              summary: "a has seen nodes with different states at the same log index"
              runbook: docs/runbooks/divergence.md
  - name: a node is the one that differs
    interval: 15s
    input_series:
      - {series: 'stemedb_sync_digest_agrees{instance="a", job="stemedb"}', values: '1x8 0x20'}
      - {series: 'stemedb_sync_digest_agrees{instance="b", job="stemedb"}', values: '1x30'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StemedbDivergence}
      - eval_time: 3m
        alertname: StemedbDivergence
        exp_alerts:
          - exp_labels: {instance: a, severity: critical}
            exp_annotations:
              summary: "a has seen nodes with different states at the same log index"
              runbook: docs/runbooks/divergence.md
  - name: a node was rebuilt
    interval: 15s
    input_series:
      - {series: 'stemedb_data_aside_folders{instance="a", job="stemedb"}', values: '0x8 1x20'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StemedbDataSetAside}
      - eval_time: 3m
        alertname: StemedbDataSetAside
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: warning}
            exp_annotations:
              summary: "a has set data aside, in which there may be claims that the cluster lacks"
              runbook: docs/runbooks/divergence.md
  - name: the disk is nearly full
    interval: 15s
    input_series:
      - {series: 'stemedb_disk_free_bytes{instance="a", job="stemedb"}', values: '10x8 4x20'}
      - {series: 'stemedb_disk_size_bytes{instance="a", job="stemedb"}', values: '100x30'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StemedbDiskSpaceCritical}
      - eval_time: 4m
        alertname: StemedbDiskSpaceCritical
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: critical}
            exp_annotations:
              summary: "4% of the disk of a is free"
              runbook: docs/runbooks/disk-space.md
  - name: less is free than the minimum
    interval: 15s
    input_series:
      - {series: 'stemedb_disk_low{instance="a", job="stemedb"}', values: '0x8 1x20'}
      - {series: 'stemedb_disk_low{instance="b", job="stemedb"}', values: '0x30'}
      - {series: 'stemedb_disk_writes_refused{instance="b", job="stemedb"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StemedbDiskBelowMinimum}
      - {eval_time: 2m30s, alertname: StemedbDiskBelowMinimum}
      - {eval_time: 4m, alertname: StemedbDiskWritesRefused}
      - eval_time: 4m
        alertname: StemedbDiskBelowMinimum
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: warning}
            exp_annotations:
              summary: "Less is free on the disk of a than its minimum: it does not lead, and one more such voter may end writes"
              runbook: docs/runbooks/disk-space.md
  - name: writes are refused for want of space
    interval: 15s
    input_series:
      - {series: 'stemedb_disk_writes_refused{instance="a", job="stemedb"}', values: '0x8 1x20'}
      - {series: 'stemedb_disk_writes_refused{instance="b", job="stemedb"}', values: '0x30'}
    alert_rule_test:
      - {eval_time: 2m15s, alertname: StemedbDiskWritesRefused}
      - eval_time: 4m
        alertname: StemedbDiskWritesRefused
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: critical}
            exp_annotations:
              summary: "The cluster refuses writes for want of disk space, says its leader a"
              runbook: docs/runbooks/disk-space.md
  - name: a disk hangs
    interval: 15s
    input_series:
      - {series: 'stemedb_disk_unavailable{instance="a", job="stemedb"}', values: '0x8 1x200'}
      - {series: 'stemedb_disk_unavailable{instance="b", job="stemedb"}', values: '0x200'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StemedbDiskUnavailable}
      - eval_time: 30m
        alertname: StemedbDiskUnavailable
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: critical}
            exp_annotations:
              summary: "The disk of a hangs or fails, or did in the last ten minutes"
              runbook: docs/runbooks/disk-hung.md
  - name: a disk hung between two scrapes
    interval: 15s
    input_series:
      - {series: 'stemedb_disk_unavailable{instance="a", job="stemedb"}', values: '0x200'}
      - {series: 'stemedb_disk_troubles_total{instance="a", job="stemedb"}', values: '0x8 1x200'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StemedbDiskUnavailable}
      - eval_time: 4m
        alertname: StemedbDiskUnavailable
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: critical}
            exp_annotations:
              summary: "The disk of a hangs or fails, or did in the last ten minutes"
              runbook: docs/runbooks/disk-hung.md
      - {eval_time: 20m, alertname: StemedbDiskUnavailable}
  - name: a disk returned damaged data
    interval: 15s
    input_series:
      - {series: 'stemedb_disk_damages_total{instance="a", job="stemedb", part="log"}', values: '0x8 1x80'}
      - {series: 'stemedb_disk_damages_total{instance="a", job="stemedb", part="state"}', values: '0x80'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StemedbDiskDamaged}
      - eval_time: 4m
        alertname: StemedbDiskDamaged
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, part: log, severity: warning}
            exp_annotations:
              summary: "The disk of a returned damaged data: log"
              runbook: docs/runbooks/disk-damaged.md
  - name: appends take long
    interval: 15s
    input_series:
      - {series: 'stemedb_log_store_sync_seconds_bucket{instance="a", job="stemedb", le="0.0064"}', values: '0+100x80'}
      - {series: 'stemedb_log_store_sync_seconds_bucket{instance="a", job="stemedb", le="0.2048"}', values: '0+110x80'}
      - {series: 'stemedb_log_store_sync_seconds_bucket{instance="a", job="stemedb", le="+Inf"}', values: '0+110x80'}
    alert_rule_test:
      - eval_time: 15m
        alertname: StemedbSlowFsync
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations:
              summary: "One in a hundred appends to the log of a takes 183ms and more"
              runbook: docs/runbooks/slow-fsync.md
  - name: appends are quick
    interval: 15s
    input_series:
      - {series: 'stemedb_log_store_sync_seconds_bucket{instance="a", job="stemedb", le="0.0064"}', values: '0+110x80'}
      - {series: 'stemedb_log_store_sync_seconds_bucket{instance="a", job="stemedb", le="0.2048"}', values: '0+110x80'}
      - {series: 'stemedb_log_store_sync_seconds_bucket{instance="a", job="stemedb", le="+Inf"}', values: '0+110x80'}
    alert_rule_test:
      - {eval_time: 15m, alertname: StemedbSlowFsync}
  - name: commits through one node take long
    interval: 15s
    input_series:
      - {series: 'stemedb_commit_seconds_bucket{instance="a", job="stemedb", le="0.512"}', values: '0+90x80'}
      - {series: 'stemedb_commit_seconds_bucket{instance="a", job="stemedb", le="2.048"}', values: '0+100x80'}
      - {series: 'stemedb_commit_seconds_bucket{instance="a", job="stemedb", le="+Inf"}', values: '0+100x80'}
      - {series: 'stemedb_commit_seconds_bucket{instance="b", job="stemedb", le="0.512"}', values: '0+100x80'}
      - {series: 'stemedb_commit_seconds_bucket{instance="b", job="stemedb", le="2.048"}', values: '0+100x80'}
      - {series: 'stemedb_commit_seconds_bucket{instance="b", job="stemedb", le="+Inf"}', values: '0+100x80'}
    alert_rule_test:
      - {eval_time: 9m, alertname: StemedbSlowWrites}
      - eval_time: 15m
        alertname: StemedbSlowWrites
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations:
              summary: "One in a hundred commits through a takes 1.894s and more"
              runbook: docs/runbooks/latency.md
  - name: answers take long on one node, and exports on another
    interval: 15s
    input_series:
      - {series: 'stemedb_query_latency_seconds_bucket{instance="a", job="stemedb", endpoint="answer", le="0.512"}', values: '0+90x80'}
      - {series: 'stemedb_query_latency_seconds_bucket{instance="a", job="stemedb", endpoint="answer", le="2.048"}', values: '0+100x80'}
      - {series: 'stemedb_query_latency_seconds_bucket{instance="a", job="stemedb", endpoint="answer", le="+Inf"}', values: '0+100x80'}
      - {series: 'stemedb_query_latency_seconds_bucket{instance="b", job="stemedb", endpoint="export", le="0.512"}', values: '0+0x80'}
      - {series: 'stemedb_query_latency_seconds_bucket{instance="b", job="stemedb", endpoint="export", le="2.048"}', values: '0+100x80'}
      - {series: 'stemedb_query_latency_seconds_bucket{instance="b", job="stemedb", endpoint="export", le="+Inf"}', values: '0+100x80'}
    alert_rule_test:
      - {eval_time: 9m, alertname: StemedbSlowReads}
      - eval_time: 15m
        alertname: StemedbSlowReads
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations:
              summary: "One in a hundred answers of a takes 1.894s and more"
              runbook: docs/runbooks/latency.md
  - name: one node stays near its memory limit, and another gives memory back after a peak
    interval: 15s
    input_series:
      - {series: 'stemedb_memory_limit_bytes{instance="a", job="stemedb"}', values: '1000x80'}
      - {series: 'go_memstats_sys_bytes{instance="a", job="stemedb"}', values: '1000x80'}
      - {series: 'go_memstats_heap_released_bytes{instance="a", job="stemedb"}', values: '50x80'}
      - {series: 'stemedb_memory_limit_bytes{instance="b", job="stemedb"}', values: '1000x80'}
      - {series: 'go_memstats_sys_bytes{instance="b", job="stemedb"}', values: '1000x80'}
      - {series: 'go_memstats_heap_released_bytes{instance="b", job="stemedb"}', values: '0x20 500x60'}
    alert_rule_test:
      - {eval_time: 14m, alertname: StemedbMemoryHigh}
      - eval_time: 16m
        alertname: StemedbMemoryHigh
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: warning}
            exp_annotations:
              summary: "a uses 95% of its memory limit"
              runbook: docs/runbooks/memory.md
  - name: one request in twenty fails
    interval: 15s
    input_series:
      - {series: 'stemedb_http_requests_total{instance="a", job="stemedb", code="200", route="/v1/query"}', values: '0+95x80'}
      - {series: 'stemedb_http_requests_total{instance="a", job="stemedb", code="503", route="/v1/assert"}', values: '0+5x80'}
    alert_rule_test:
      - eval_time: 15m
        alertname: StemedbErrorRate
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations:
              summary: "5% of the requests to a fail"
              runbook: docs/runbooks/error-rate.md
  - name: only probes fail
    interval: 15s
    input_series:
      - {series: 'stemedb_http_requests_total{instance="a", job="stemedb", code="200", route="/v1/query"}', values: '0+95x80'}
      - {series: 'stemedb_http_requests_total{instance="a", job="stemedb", code="503", route="/readyz"}', values: '0+50x80'}
      - {series: 'stemedb_http_requests_total{instance="a", job="stemedb", code="503", route="/v1/assert"}', values: '0+1x80'}
    alert_rule_test:
      - {eval_time: 15m, alertname: StemedbErrorRate}
  - name: one node is overloaded for long, and another by a burst
    interval: 15s
    input_series:
      - {series: 'stemedb_overload_refusals_total{instance="a", job="stemedb"}', values: '0+300x80'}
      - {series: 'stemedb_overload_refusals_total{instance="b", job="stemedb"}', values: '0x30 5000x50'}
    alert_rule_test:
      - {eval_time: 4m, alertname: StemedbOverloaded}
      - eval_time: 9m
        alertname: StemedbOverloaded
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: warning}
            exp_annotations:
              summary: "a is overloaded, and refuses 20 requests a second"
              runbook: docs/runbooks/overload.md
  - name: one queue of HAProxy stands, and another is used briefly
    interval: 15s
    input_series:
      - {series: 'haproxy_backend_current_queue{instance="lb", job="haproxy", proxy="nodes"}', values: '90x80'}
      - {series: 'haproxy_backend_current_queue{instance="lb", job="haproxy", proxy="search"}', values: '0x30 5x10 0x40'}
    alert_rule_test:
      - eval_time: 9m
        alertname: StemedbBalancerQueue
        exp_alerts:
          - exp_labels: {instance: lb, job: haproxy, proxy: nodes, severity: warning}
            exp_annotations:
              summary: "90 requests wait in HAProxy, because the nodes cannot keep up"
              runbook: docs/runbooks/overload.md
  - name: somebody is kept out for long
    interval: 15s
    input_series:
      - {series: 'stemedb_circuit_breakers_open{instance="a", job="stemedb"}', values: '2x80'}
      - {series: 'stemedb_circuit_breakers_open{instance="b", job="stemedb"}', values: '0x80'}
    alert_rule_test:
      - {eval_time: 5m, alertname: StemedbBreakerOpen}
      - eval_time: 15m
        alertname: StemedbBreakerOpen
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "2 agents, keys or addresses are kept out"
              runbook: docs/runbooks/breaker-open.md
  - name: a certificate has a week left
    interval: 15s
    input_series:
      - {series: 'stemedb_certificate_expiry_timestamp_seconds{instance="a", job="stemedb", use="http"}', values: '604800x80'}
      - {series: 'stemedb_certificate_expiry_timestamp_seconds{instance="a", job="stemedb", use="cluster"}', values: '31536000x80'}
    alert_rule_test:
      - {eval_time: 5m, alertname: StemedbCertificateExpiry}
      - eval_time: 15m
        alertname: StemedbCertificateExpiry
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, use: http, severity: warning}
            exp_annotations:
              summary: "The http certificate of a expires in 6d 23h 45m 0s"
              runbook: docs/runbooks/certificate-expiry.md
  - name: a renewed certificate is refused
    interval: 15s
    input_series:
      - {series: 'stemedb_certificate_expiry_timestamp_seconds{instance="a", job="stemedb", use="http"}', values: '2592000x80'}
      - {series: 'stemedb_certificate_expiry_timestamp_seconds{instance="a", job="stemedb", use="cluster"}', values: '2592000x80'}
      - {series: 'stemedb_certificate_unusable{instance="a", job="stemedb", use="http"}', values: '1x4 0x75'}
      - {series: 'stemedb_certificate_unusable{instance="a", job="stemedb", use="cluster"}', values: '1x80'}
    alert_rule_test:
      - {eval_time: 5m, alertname: StemedbCertificateExpiry}
      - eval_time: 15m
        alertname: StemedbCertificateExpiry
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, use: cluster, severity: warning}
            exp_annotations:
              summary: "The cluster certificate of a has unusable files, and expires in 29d 23h 45m 0s"
              runbook: docs/runbooks/certificate-expiry.md
  - name: a clock is wrong
    interval: 15s
    input_series:
      - {series: 'stemedb_clock_far{instance="a", job="stemedb"}', values: '0x4 1x2 0x4 1x10'}
      - {series: 'stemedb_clock_far{instance="b", job="stemedb"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StemedbClockFar}
      - eval_time: 5m
        alertname: StemedbClockFar
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: warning}
            exp_annotations:
              summary: "The clock of a is more than 10 s from the other voters': it leads only if no other can"
              runbook: docs/runbooks/clock.md
  - name: a clock was ahead, and the log's time still is
    interval: 1m
    input_series:
      - {series: 'stemedb_clock_far{instance="a", job="stemedb"}', values: '0x12'}
      - {series: 'stemedb_clock_log_ahead_seconds{instance="a", job="stemedb"}', values: '0 0 370-60x6 0x4'}
    alert_rule_test:
      - {eval_time: 2m, alertname: StemedbClockFar}
      - eval_time: 5m
        alertname: StemedbClockFar
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: warning}
            exp_annotations:
              summary: "The log's time is 3m 10s ahead of the clock of a: recent times are refused in known_at, diffs and restores"
              runbook: docs/runbooks/clock.md
      - {eval_time: 8m, alertname: StemedbClockFar}
  - name: the reports of b do not arrive, and c is down
    interval: 1m
    input_series:
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x10'}
      - {series: 'stemedb_sync_digest_unknown{instance="a", job="stemedb", peer="b"}', values: '1x10'}
      - {series: 'stemedb_sync_digest_unknown{instance="a", job="stemedb", peer="c"}', values: '1x10'}
      - {series: 'stemedb_cluster_member_healthy{instance="a", job="stemedb", peer="b"}', values: '1x10'}
      - {series: 'stemedb_cluster_member_healthy{instance="a", job="stemedb", peer="c"}', values: '0x10'}
    alert_rule_test:
      - {eval_time: 4m, alertname: StemedbDigestUnknown}
      - eval_time: 6m
        alertname: StemedbDigestUnknown
        exp_alerts:
          - exp_labels: {peer: b, severity: warning}
            exp_annotations:
              summary: "The state of b is not being compared with the other nodes'"
              runbook: docs/runbooks/divergence.md
