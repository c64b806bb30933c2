# The unit tests of rules.yml that span hours. They evaluate the rules less often, to save time.
rule_files: [rules.yml]
evaluation_interval: 1m

tests:
  - name: a divergence is an hour old
    interval: 1m
    input_series:
      - {series: 'stemedb_sync_divergence_total{instance="a", job="stemedb"}', values: '0x3 1x90'}
    alert_rule_test:
      - eval_time: 30m
        alertname: StemedbDivergence
        exp_alerts:
          - exp_labels: {instance: a, severity: critical}
            exp_annotations:
              summary: "a has seen nodes with different states at the same log index"
              runbook: docs/runbooks/divergence.md
      - {eval_time: 80m, alertname: StemedbDivergence}
  - name: one node does not finish its purge
    interval: 1m
    input_series:
      - {series: 'stemedb_purge_pending{instance="a", job="stemedb"}', values: '1x70'}
      - {series: 'stemedb_purge_pending{instance="b", job="stemedb"}', values: '1x10 0x60'}
    alert_rule_test:
      - {eval_time: 50m, alertname: StemedbPurgePending}
      - eval_time: 65m
        alertname: StemedbPurgePending
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: warning}
            exp_annotations:
              summary: "a still has erased content in its files"
              runbook: docs/runbooks/purge.md
  - name: a tenth of the disk is free
    interval: 1m
    input_series:
      - {series: 'stemedb_disk_free_bytes{instance="a", job="stemedb"}', values: '50x10 10x60'}
      - {series: 'stemedb_disk_size_bytes{instance="a", job="stemedb"}', values: '100x70'}
    alert_rule_test:
      - {eval_time: 9m, alertname: StemedbDiskSpaceLow}
      - eval_time: 60m
        alertname: StemedbDiskSpaceLow
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: warning}
            exp_annotations:
              summary: "The disk of a is filling up"
              runbook: docs/runbooks/disk-space.md
  - name: the disk lasts longer than a day
    interval: 1m
    input_series:
      - {series: 'stemedb_disk_free_bytes{instance="a", job="stemedb"}', values: '1000000-100x500'}
      - {series: 'stemedb_disk_size_bytes{instance="a", job="stemedb"}', values: '1000000x500'}
    alert_rule_test:
      - {eval_time: 500m, alertname: StemedbDiskSpaceLow}
  - name: the disk is full within the day
    interval: 1m
    input_series:
      - {series: 'stemedb_disk_free_bytes{instance="a", job="stemedb"}', values: '1000000-1000x500'}
      - {series: 'stemedb_disk_size_bytes{instance="a", job="stemedb"}', values: '1000000x500'}
    alert_rule_test:
      - eval_time: 400m
        alertname: StemedbDiskSpaceLow
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: warning}
            exp_annotations:
              summary: "The disk of a is filling up"
              runbook: docs/runbooks/disk-space.md
  - name: nobody reviews
    interval: 1m
    input_series:
      - {series: 'stemedb_quarantine_pending{instance="a", job="stemedb"}', values: '101x100'}
      - {series: 'stemedb_quarantine_pending{instance="b", job="stemedb"}', values: '101x100'}
    alert_rule_test:
      - {eval_time: 50m, alertname: StemedbQuarantineBacklog}
      - eval_time: 90m
        alertname: StemedbQuarantineBacklog
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "101 quarantined claims wait for a reviewer"
              runbook: docs/runbooks/quarantine-backlog.md
  - name: backups fail
    interval: 1m
    input_series:
      - {series: 'stemedb_backup_interval_seconds{instance="a", job="stemedb"}', values: '3600x400'}
      - {series: 'stemedb_backup_interval_seconds{instance="b", job="stemedb"}', values: '3600x400'}
      - {series: 'stemedb_backup_last_success_timestamp_seconds{instance="a", job="stemedb"}', values: '0x60 3600x340'}
      - {series: 'stemedb_backup_last_success_timestamp_seconds{instance="b", job="stemedb"}', values: '0x400'}
    alert_rule_test:
      - {eval_time: 3h, alertname: StemedbBackupTooOld}
      - {eval_time: 235m, alertname: StemedbBackupTooOld}
      - eval_time: 5h
        alertname: StemedbBackupTooOld
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "No scheduled backup has succeeded for twice its interval"
              runbook: docs/runbooks/backup.md
  - name: a backup is found damaged
    interval: 2m
    input_series:
      - {series: 'stemedb_backup_damages_total{instance="a", job="stemedb"}', values: '0x10 1x200'}
    alert_rule_test:
      - {eval_time: 15m, alertname: StemedbBackupDamaged}
      - eval_time: 25m
        alertname: StemedbBackupDamaged
        exp_alerts:
          - exp_labels: {instance: a, job: stemedb, severity: warning}
            exp_annotations:
              summary: "a found the newest scheduled backup damaged in the last six hours"
              runbook: docs/runbooks/backup.md
      - {eval_time: 390m, alertname: StemedbBackupDamaged}
  - name: backups go well while the leader changes
    interval: 1m
    input_series:
      - {series: 'stemedb_backup_interval_seconds{instance="a", job="stemedb"}', values: '3600x400'}
      - {series: 'stemedb_backup_interval_seconds{instance="b", job="stemedb"}', values: '3600x400'}
      - {series: 'stemedb_backup_last_success_timestamp_seconds{instance="a", job="stemedb"}', values: '0x30 1800x370'}
      - {series: 'stemedb_backup_last_success_timestamp_seconds{instance="b", job="stemedb"}', values: '0x90 5400x60 9000x60 12600x60 16200x60 19800x70'}
    alert_rule_test:
      - {eval_time: 3h, alertname: StemedbBackupTooOld}
      - {eval_time: 6h, alertname: StemedbBackupTooOld}
  - name: no backup was ever taken
    interval: 1m
    input_series:
      - {series: 'stemedb_backup_interval_seconds{instance="a", job="stemedb"}', values: '3600x400'}
      - {series: 'stemedb_backup_last_success_timestamp_seconds{instance="a", job="stemedb"}', values: '0x400'}
    alert_rule_test:
      - {eval_time: 2h, alertname: StemedbBackupTooOld}
      - eval_time: 4h
        alertname: StemedbBackupTooOld
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "No scheduled backup has succeeded for twice its interval"
              runbook: docs/runbooks/backup.md
  - name: backups are not scheduled
    interval: 1m
    input_series:
      - {series: 'stemedb_backup_interval_seconds{instance="a", job="stemedb"}', values: '0x400'}
      - {series: 'stemedb_backup_last_success_timestamp_seconds{instance="a", job="stemedb"}', values: '0x400'}
    alert_rule_test:
      - {eval_time: 5h, alertname: StemedbBackupTooOld}
  - name: a timer takes one backup, the node restarts, and no backup follows
    interval: 2m
    input_series:
      - {series: 'stemedb_backup_interval_seconds{instance="a", job="stemedb"}', values: '0x900'}
      - {series: 'stemedb_backup_last_sent_timestamp_seconds{instance="a", job="stemedb"}', values: '0x59 7200x90 0x750'}
    alert_rule_test:
      - {eval_time: 27h, alertname: StemedbBackupMissing}
      - eval_time: 29h
        alertname: StemedbBackupMissing
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "No full backup has been taken for more than a day"
              runbook: docs/runbooks/backup.md
  - name: after a restart, the last backup stays current for three hours, and for ever on a node that is cut off
    interval: 2m
    input_series:
      - {series: 'stemedb_backup_interval_seconds{instance="a", job="stemedb"}', values: '3600x220'}
      - {series: 'stemedb_backup_last_success_timestamp_seconds{instance="a", job="stemedb"}', values: '0x220'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x220'}
      - {series: 'stemedb_backup_current_timestamp_seconds{instance="a", job="stemedb"}', values: '0+120x90 10800x130'}
      - {series: 'stemedb_backup_current_timestamp_seconds{instance="b", job="stemedb"}', values: '0+120x220'}
    alert_rule_test:
      - {eval_time: 5h, alertname: StemedbBackupTooOld}
      - eval_time: 7h
        alertname: StemedbBackupTooOld
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "No scheduled backup has succeeded for twice its interval"
              runbook: docs/runbooks/backup.md
  - name: nothing has changed since a backup by hand
    interval: 2m
    input_series:
      - {series: 'stemedb_backup_interval_seconds{instance="a", job="stemedb"}', values: '0x800'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x800'}
      - {series: 'stemedb_backup_current_timestamp_seconds{instance="a", job="stemedb"}', values: '0+120x800'}
    alert_rule_test:
      - {eval_time: 26h, alertname: StemedbBackupMissing}
  - name: log backups stall after an hour
    interval: 2m
    input_series:
      - {series: 'stemedb_backup_log_interval_seconds{instance="a", job="stemedb"}', values: '600x70'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x70'}
      - {series: 'stemedb_backup_newest_timestamp_seconds{instance="a", job="stemedb"}', values: '0+120x30 3600x40'}
      - {series: 'stemedb_cluster_is_leader{instance="b", job="stemedb"}', values: '0x70'}
      - {series: 'stemedb_backup_newest_timestamp_seconds{instance="b", job="stemedb"}', values: '0+120x70'}
    alert_rule_test:
      - {eval_time: 100m, alertname: StemedbBackupBehind}
      - eval_time: 120m
        alertname: StemedbBackupBehind
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "Recent writes are in no backup, and a disaster would lose them"
              runbook: docs/runbooks/backup.md
  - name: the timer of log backups dies after an hour
    interval: 2m
    input_series:
      - {series: 'stemedb_backup_log_interval_seconds{instance="a", job="stemedb"}', values: '0x70'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x70'}
      - {series: 'stemedb_backup_newest_timestamp_seconds{instance="a", job="stemedb"}', values: '0+120x30 3600x40'}
      - {series: 'stemedb_backup_current_timestamp_seconds{instance="a", job="stemedb"}', values: '1x70'}
    alert_rule_test:
      - {eval_time: 116m, alertname: StemedbBackupBehind}
      - eval_time: 124m
        alertname: StemedbBackupBehind
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "Recent writes are in no backup, and a disaster would lose them"
              runbook: docs/runbooks/backup.md
  - name: the timer of log backups dies just before a full backup
    interval: 4m
    input_series:
      - {series: 'stemedb_backup_log_interval_seconds{instance="a", job="stemedb"}', values: '0x220'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x220'}
      - {series: 'stemedb_backup_newest_timestamp_seconds{instance="a", job="stemedb"}', values: '0+240x195 46800x25'}
      - {series: 'stemedb_backup_current_timestamp_seconds{instance="a", job="stemedb"}', values: '1x194 46800x26'}
    alert_rule_test:
      - {eval_time: 836m, alertname: StemedbBackupBehind}
      - eval_time: 844m
        alertname: StemedbBackupBehind
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "Recent writes are in no backup, and a disaster would lose them"
              runbook: docs/runbooks/backup.md
  - name: there are no log backups to stall
    interval: 2m
    input_series:
      - {series: 'stemedb_backup_log_interval_seconds{instance="a", job="stemedb"}', values: '0x70'}
      - {series: 'stemedb_cluster_is_leader{instance="a", job="stemedb"}', values: '1x70'}
      - {series: 'stemedb_backup_newest_timestamp_seconds{instance="a", job="stemedb"}', values: '1x70'}
      - {series: 'stemedb_backup_current_timestamp_seconds{instance="a", job="stemedb"}', values: '1x70'}
    alert_rule_test:
      - {eval_time: 120m, alertname: StemedbBackupBehind}
  - name: every attempt fails
    interval: 2m
    input_series:
      - {series: 'stemedb_backup_failing{instance="a", job="stemedb"}', values: '1x20'}
      - {series: 'stemedb_backup_failing{instance="b", job="stemedb"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 10m, alertname: StemedbBackupFailing}
      - eval_time: 20m
        alertname: StemedbBackupFailing
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "Scheduled backups fail: stemectl cluster doctor shows the last error"
              runbook: docs/runbooks/backup.md
  - name: one node has no backup schedule
    interval: 2m
    input_series:
      - {series: 'stemedb_setting_checksum{instance="a", job="stemedb", setting="backup-url"}', values: '0x30'}
      - {series: 'stemedb_setting_checksum{instance="b", job="stemedb", setting="backup-url"}', values: '7x30'}
      - {series: 'stemedb_setting_checksum{instance="a", job="stemedb", setting="defense"}', values: '5x30'}
      - {series: 'stemedb_setting_checksum{instance="b", job="stemedb", setting="defense"}', values: '5x30'}
    alert_rule_test:
      - {eval_time: 20m, alertname: StemedbSettingsDiffer}
      - eval_time: 40m
        alertname: StemedbSettingsDiffer
        exp_alerts:
          - exp_labels: {setting: backup-url, severity: warning}
            exp_annotations:
              summary: "The nodes have different values for backup-url"
              runbook: docs/runbooks/settings-differ.md
  - name: expiry is paused
    interval: 2m
    input_series:
      - {series: 'stemedb_expiry_lag_seconds{instance="a", job="stemedb"}', values: '0+120x50'}
    alert_rule_test:
      - {eval_time: 80m, alertname: StemedbExpiryBehind}
      - eval_time: 100m
        alertname: StemedbExpiryBehind
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: "Expiry is more than an hour behind and is not catching up, so the disks fill"
              runbook: docs/runbooks/expiry.md
  - name: expiry was just set, and works through a year of history
    interval: 2m
    input_series:
      - {series: 'stemedb_expiry_lag_seconds{instance="a", job="stemedb"}', values: '0x15 31000000-100000x40'}
    alert_rule_test:
      - {eval_time: 50m, alertname: StemedbExpiryBehind}
      - {eval_time: 70m, alertname: StemedbExpiryBehind}
      - {eval_time: 100m, alertname: StemedbExpiryBehind}
