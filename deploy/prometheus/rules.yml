# Alerts on StemeDB. Each has a page in docs/runbooks/ and a case in
# rules_test.yml or rules_hours_test.yml. The scrape job is named stemedb.
#
# The labels namespace and cluster tell clusters apart, so every aggregation and match must
# keep both. tests/alerts checks that, and repeats each case beside healthy clusters.
groups:
  - name: stemedb
    rules:
      - alert: StemedbNodeDown
        expr: up{job="stemedb"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus"
          runbook: docs/runbooks/node-down.md

      # A cluster whose targets have all vanished, as pods do, is remembered for an hour. If
      # Prometheus knows no node at all, the alert fires without labels.
      - alert: StemedbNoLeader
        expr: |
          group by (namespace, cluster) (
            up{job="stemedb"}
            or last_over_time(stemedb_cluster_is_leader{job="stemedb"}[1h])
            or absent(up{job="stemedb"} or last_over_time(stemedb_cluster_is_leader{job="stemedb"}[1h]))
          )
          unless on (namespace, cluster) stemedb_cluster_is_leader{job="stemedb"} == 1
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "No node leads: writes and linearizable reads fail"
          runbook: docs/runbooks/no-leader.md

      # Fewer voters are alive than there are, and one more lost ends writes. Only the
      # leader's count matters, because only it has Raft's contact with every voter.
      # Without a leader, StemedbNoLeader fires.
      - alert: StemedbQuorumAtRisk
        expr: |
          min by (namespace, cluster) (
            stemedb_cluster_voters_alive{job="stemedb"} < stemedb_cluster_voters{job="stemedb"}
            and stemedb_cluster_voters_alive{job="stemedb"} <= floor(stemedb_cluster_voters{job="stemedb"} / 2) + 1
            and stemedb_cluster_is_leader{job="stemedb"} == 1
          )
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} voters are alive: the cluster cannot lose one more"
          runbook: docs/runbooks/quorum-at-risk.md

      # Kubernetes takes a pod that was scaled away out of Prometheus's targets, so StemedbNodeDown
      # stays silent although the pod is still a voter.
      - alert: StemedbVotersGone
        expr: |
          max by (namespace, cluster) (
            stemedb_cluster_voters{job="stemedb"} > stemedb_cluster_voters_alive{job="stemedb"}
            and stemedb_cluster_is_leader{job="stemedb"} == 1
          ) - count by (namespace, cluster) (up{job="stemedb"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Voters are gone but were never removed from the cluster: {{ $value }}"
          runbook: docs/runbooks/voters-gone.md

      # This also covers a voter that works on its open connections, but could not take part in an election.
      - alert: StemedbMemberUnhealthy
        expr: |
          max by (namespace, cluster, peer) (
            stemedb_cluster_member_healthy{job="stemedb"}
            and on (namespace, cluster, instance) stemedb_cluster_is_leader{job="stemedb"} == 1
          ) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The cluster cannot count on {{ $labels.peer }}"
          runbook: docs/runbooks/member-unhealthy.md

      # The time that a node's last probe took until its read index was applied, or the age of its
      # oldest unanswered one. Beyond read-timeout, which is 5 s by default, its default reads
      # fail, and it is soon not ready.
      # A node's own measure comes first, because to a node that is cut off all others seem
      # behind. The others speak for a node of 0.4, and for one that Prometheus does not reach.
      - alert: StemedbLag
        expr: |
          (
            max by (namespace, cluster, peer) (
              stemedb_sync_lag_seconds{job="stemedb"}
              and on (namespace, cluster, instance, peer) label_replace(stemedb_node_info{job="stemedb"}, "peer", "$1", "node", "(.*)")
            )
            or max by (namespace, cluster, peer) (stemedb_sync_lag_seconds{job="stemedb"})
          ) > 5
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.peer }} is {{ $value | humanizeDuration }} behind"
          runbook: docs/runbooks/lag.md

      - alert: StemedbDivergence
        expr: |
          max by (namespace, cluster, instance) (increase(stemedb_sync_divergence_total{job="stemedb"}[1h])) > 0
          or max by (namespace, cluster, instance) (stemedb_sync_digest_agrees{job="stemedb"}) == 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has seen nodes with different states at the same log index"
          runbook: docs/runbooks/divergence.md

      # Other alerts cover a member that is down or behind.
      - alert: StemedbDigestUnknown
        expr: |
          max by (namespace, cluster, peer) (
            stemedb_sync_digest_unknown{job="stemedb"} == 1
            and stemedb_cluster_member_healthy{job="stemedb"} == 1
            and on (namespace, cluster, instance) stemedb_cluster_is_leader{job="stemedb"} == 1
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The state of {{ $labels.peer }} is not being compared with the other nodes'"
          runbook: docs/runbooks/divergence.md

      - alert: StemedbDataSetAside
        expr: stemedb_data_aside_folders{job="stemedb"} > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has set data aside, in which there may be claims that the cluster lacks"
          runbook: docs/runbooks/divergence.md

      - alert: StemedbPurgePending
        expr: stemedb_purge_pending{job="stemedb"} == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} still has erased content in its files"
          runbook: docs/runbooks/purge.md

      - alert: StemedbDiskSpaceLow
        expr: |
          stemedb_disk_free_bytes{job="stemedb"} / stemedb_disk_size_bytes{job="stemedb"} < 0.15
          or predict_linear(stemedb_disk_free_bytes{job="stemedb"}[6h], 86400) < 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} is filling up"
          runbook: docs/runbooks/disk-space.md

      - alert: StemedbDiskSpaceCritical
        expr: stemedb_disk_free_bytes{job="stemedb"} / stemedb_disk_size_bytes{job="stemedb"} < 0.05
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the disk of {{ $labels.instance }} is free"
          runbook: docs/runbooks/disk-space.md

      - alert: StemedbDiskBelowMinimum
        expr: stemedb_disk_low{job="stemedb"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Less is free on the disk of {{ $labels.instance }} than its minimum: it does not lead, and one more such voter may end writes"
          runbook: docs/runbooks/disk-space.md

      - alert: StemedbDiskWritesRefused
        expr: stemedb_disk_writes_refused{job="stemedb"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The cluster refuses writes for want of disk space, says its leader {{ $labels.instance }}"
          runbook: docs/runbooks/disk-space.md

      # A node shows this for at least one scrape, however short the trouble was.
      - alert: StemedbDiskUnavailable
        expr: |
          stemedb_disk_unavailable{job="stemedb"} == 1
          or increase(stemedb_disk_troubles_total{job="stemedb"}[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "The disk of {{ $labels.instance }} hangs or fails, or did in the last ten minutes"
          runbook: docs/runbooks/disk-hung.md

      # The value is 1 for a node's clock, and otherwise the seconds by which the log is ahead.
      - alert: StemedbClockFar
        expr: stemedb_clock_far{job="stemedb"} == 1 or stemedb_clock_log_ahead_seconds{job="stemedb"} > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ if gt $value 1.0 }}The log's time is {{ $value | humanizeDuration }} ahead of the clock of {{ $labels.instance }}:
            recent times are refused in known_at, diffs and restores{{ else }}The clock of {{ $labels.instance }} is more than 10 s
            from the other voters': it leads only if no other can{{ end }}
          runbook: docs/runbooks/clock.md

      # The counter begins anew with the process, which has repaired the damage by then.
      - alert: StemedbDiskDamaged
        expr: stemedb_disk_damages_total{job="stemedb"} > 0
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} returned damaged data: {{ $labels.part }}"
          runbook: docs/runbooks/disk-damaged.md

      - alert: StemedbSlowFsync
        expr: histogram_quantile(0.99, sum by (namespace, cluster, instance, le) (rate(stemedb_log_store_sync_seconds_bucket{job="stemedb"}[5m]))) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "One in a hundred appends to the log of {{ $labels.instance }} takes {{ $value | humanizeDuration }} and more"
          runbook: docs/runbooks/slow-fsync.md

      - alert: StemedbSlowWrites
        expr: histogram_quantile(0.99, sum by (namespace, cluster, instance, le) (rate(stemedb_commit_seconds_bucket{job="stemedb"}[5m]))) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One in a hundred commits through {{ $labels.instance }} takes {{ $value | humanizeDuration }} and more"
          runbook: docs/runbooks/latency.md

      # Only reads of single questions count. Exports, tables and reports may well take long.
      - alert: StemedbSlowReads
        expr: |
          histogram_quantile(0.99, sum by (namespace, cluster, instance, le) (
            rate(stemedb_query_latency_seconds_bucket{job="stemedb", endpoint=~"answer|layered|skeptic"}[5m])
          )) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "One in a hundred answers of {{ $labels.instance }} takes {{ $value | humanizeDuration }} and more"
          runbook: docs/runbooks/latency.md

      # This is the memory that Go counts against its limit. Mapped files are left out, since the kernel can drop them.
      - alert: StemedbMemoryHigh
        expr: |
          (go_memstats_sys_bytes{job="stemedb"} - go_memstats_heap_released_bytes{job="stemedb"})
          / stemedb_memory_limit_bytes{job="stemedb"} > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory limit"
          runbook: docs/runbooks/memory.md

      # Probes answer 503 by design while a node starts, stops or is behind.
      - alert: StemedbErrorRate
        expr: |
          sum by (namespace, cluster, instance) (rate(stemedb_http_requests_total{job="stemedb", code=~"5..", route!~"/readyz|/livez"}[5m]))
          / sum by (namespace, cluster, instance) (rate(stemedb_http_requests_total{job="stemedb", route!~"/readyz|/livez"}[5m])) > 0.02
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests to {{ $labels.instance }} fail"
          runbook: docs/runbooks/error-rate.md

      # The SDKs get through a burst by retrying, so only refusals that go on need somebody.
      - alert: StemedbOverloaded
        expr: rate(stemedb_overload_refusals_total{job="stemedb"}[2m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is overloaded, and refuses {{ $value | humanize }} requests a second"
          runbook: docs/runbooks/overload.md

      # HAProxy refuses most of the excess itself, so the nodes may count none.
      - alert: StemedbBalancerQueue
        expr: haproxy_backend_current_queue{job="haproxy"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} requests wait in HAProxy, because the nodes cannot keep up"
          runbook: docs/runbooks/overload.md

      - alert: StemedbQuarantineBacklog
        expr: max by (namespace, cluster) (stemedb_quarantine_pending{job="stemedb"}) > 100
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} quarantined claims wait for a reviewer"
          runbook: docs/runbooks/quarantine-backlog.md

      - alert: StemedbBreakerOpen
        expr: max by (namespace, cluster) (stemedb_circuit_breakers_open{job="stemedb"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} agents, keys or addresses are kept out"
          runbook: docs/runbooks/breaker-open.md

      # With 14 days (1209600 s) or more left, the cause is that the files are unusable.
      - alert: StemedbCertificateExpiry
        expr: |
          stemedb_certificate_expiry_timestamp_seconds{job="stemedb"} - time() < 14 * 86400
          or (stemedb_certificate_expiry_timestamp_seconds{job="stemedb"} - time() and stemedb_certificate_unusable{job="stemedb"} == 1)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.use }} certificate of {{ $labels.instance }} {{ if ge $value 1209600.0 }}has unusable files, and {{ end }}expires in {{ $value | humanizeDuration }}"
          runbook: docs/runbooks/certificate-expiry.md

      # The leader knows of the newest backup; the others may know of older ones. The
      # first backup of a large state takes its time. The replicated record of backups outlasts restarts. It is
      # taken from the leader, because to a node that is behind the state seems unchanged.
      - alert: StemedbBackupTooOld
        expr: |
          time() - max by (namespace, cluster) (stemedb_backup_last_success_timestamp_seconds{job="stemedb"})
          > (2 * max by (namespace, cluster) (stemedb_backup_interval_seconds{job="stemedb"}) > 0)
          unless time() - max by (namespace, cluster) (stemedb_backup_current_timestamp_seconds{job="stemedb"} > 0 and stemedb_cluster_is_leader{job="stemedb"} == 1)
          <= 2 * max by (namespace, cluster) (stemedb_backup_interval_seconds{job="stemedb"})
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "No scheduled backup has succeeded for twice its interval"
          runbook: docs/runbooks/backup.md

      # What a disaster would lose. Without log backups, StemedbBackupTooOld and StemedbBackupMissing watch that.
      # Without a schedule, log backups are expected if one is ahead of the full backups, or was so half a day ago.
      - alert: StemedbBackupBehind
        expr: |
          time() - max by (namespace, cluster) (stemedb_backup_newest_timestamp_seconds{job="stemedb"} > 0 and stemedb_cluster_is_leader{job="stemedb"} == 1)
          > (
            2 * max by (namespace, cluster) (stemedb_backup_log_interval_seconds{job="stemedb"}) > 0
            or 1800 + (max by (namespace, cluster) (stemedb_backup_log_interval_seconds{job="stemedb"}) == 0)
            and max by (namespace, cluster) (
              stemedb_backup_newest_timestamp_seconds{job="stemedb"} - stemedb_backup_current_timestamp_seconds{job="stemedb"} > 60
              or stemedb_backup_newest_timestamp_seconds{job="stemedb"} offset 12h - stemedb_backup_current_timestamp_seconds{job="stemedb"} offset 12h > 60
            )
          )
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Recent writes are in no backup, and a disaster would lose them"
          runbook: docs/runbooks/backup.md

      - alert: StemedbBackupFailing
        expr: max by (namespace, cluster) (stemedb_backup_failing{job="stemedb"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Scheduled backups fail: stemectl cluster doctor shows the last error"
          runbook: docs/runbooks/backup.md

      # A rolling restart that changes a setting takes less time.
      - alert: StemedbSettingsDiffer
        expr: |
          min by (namespace, cluster, setting) (stemedb_setting_checksum{job="stemedb"})
          != max by (namespace, cluster, setting) (stemedb_setting_checksum{job="stemedb"})
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The nodes have different values for {{ $labels.setting }}"
          runbook: docs/runbooks/settings-differ.md

      # A new setting begins far behind, so the lag must also have ceased to fall.
      - alert: StemedbExpiryBehind
        expr: |
          min by (namespace, cluster) (stemedb_expiry_lag_seconds{job="stemedb"}) > 3600
          unless min by (namespace, cluster) (stemedb_expiry_lag_seconds{job="stemedb"})
            < min by (namespace, cluster) (stemedb_expiry_lag_seconds{job="stemedb"} offset 20m)
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "Expiry is more than an hour behind and is not catching up, so the disks fill"
          runbook: docs/runbooks/expiry.md

      # The leader replaces the backup by itself, but a store that changes files needs a look.
      - alert: StemedbBackupDamaged
        expr: increase(stemedb_backup_damages_total{job="stemedb"}[6h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} found the newest scheduled backup damaged in the last six hours"
          runbook: docs/runbooks/backup.md

      # For backups that a timer takes every night.
      - alert: StemedbBackupMissing
        expr: |
          max by (namespace, cluster) (stemedb_backup_interval_seconds{job="stemedb"}) == 0
          unless time() - max by (namespace, cluster) (stemedb_backup_last_sent_timestamp_seconds{job="stemedb"} > 0) < 3600
          unless time() - max by (namespace, cluster) (stemedb_backup_current_timestamp_seconds{job="stemedb"} > 0 and stemedb_cluster_is_leader{job="stemedb"} == 1) < 3600
        for: 25h
        labels: {severity: warning}
        annotations:
          summary: "No full backup has been taken for more than a day"
          runbook: docs/runbooks/backup.md
