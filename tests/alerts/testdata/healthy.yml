# What a healthy cluster shows of each metric that an alert uses. The nodes have the names of those
# in the unit tests, so that a rule which confuses clusters also confuses them. Node b leads.
#
# A series begins at its value, and grows by per_second. Time begins at 0, so a timestamp that is
# always the present is {value: 1, per_second: 1}. Without the label instance, all three nodes have
# the series, and without the label job, it is in the job stemedb.
- {series: 'up', value: 1}
- {series: 'stemedb_node_info{instance="a", node="a"}', value: 1}
- {series: 'stemedb_node_info{instance="b", node="b"}', value: 1}
- {series: 'stemedb_node_info{instance="c", node="c"}', value: 1}
- {series: 'stemedb_cluster_is_leader{instance="a"}', value: 0}
- {series: 'stemedb_cluster_is_leader{instance="b"}', value: 1}
- {series: 'stemedb_cluster_is_leader{instance="c"}', value: 0}
- {series: 'stemedb_cluster_voters', value: 3}
- {series: 'stemedb_cluster_voters_alive', value: 3}
- {series: 'stemedb_cluster_member_healthy{peer="b"}', value: 1}
- {series: 'stemedb_cluster_member_healthy{peer="c"}', value: 1}
- {series: 'stemedb_cluster_member_healthy{peer="n2"}', value: 1}
- {series: 'stemedb_sync_lag_seconds{peer="a"}', value: 0.5}
- {series: 'stemedb_sync_lag_seconds{peer="b"}', value: 0.5}
- {series: 'stemedb_sync_divergence_total', value: 0}
- {series: 'stemedb_sync_digest_agrees', value: 1}
- {series: 'stemedb_sync_digest_unknown{peer="b"}', value: 0}
- {series: 'stemedb_clock_far', value: 0}
- {series: 'stemedb_clock_log_ahead_seconds', value: 0}

- {series: 'stemedb_data_aside_folders', value: 0}
- {series: 'stemedb_purge_pending', value: 0}
- {series: 'stemedb_expiry_lag_seconds', value: 0}
- {series: 'stemedb_disk_free_bytes', value: 900000}
- {series: 'stemedb_disk_size_bytes', value: 1000000}
- {series: 'stemedb_disk_low', value: 0}
- {series: 'stemedb_disk_writes_refused', value: 0}
- {series: 'stemedb_disk_unavailable', value: 0}
- {series: 'stemedb_disk_troubles_total', value: 0}
- {series: 'stemedb_disk_damages_total{part="log"}', value: 0}

- {series: 'stemedb_log_store_sync_seconds_bucket{le="0.0064"}', per_second: 1000}
- {series: 'stemedb_log_store_sync_seconds_bucket{le="0.2048"}', per_second: 1000}
- {series: 'stemedb_log_store_sync_seconds_bucket{le="+Inf"}', per_second: 1000}
- {series: 'stemedb_commit_seconds_bucket{le="0.512"}', per_second: 1000}
- {series: 'stemedb_commit_seconds_bucket{le="2.048"}', per_second: 1000}
- {series: 'stemedb_commit_seconds_bucket{le="+Inf"}', per_second: 1000}
- {series: 'stemedb_query_latency_seconds_bucket{endpoint="answer", le="0.512"}', per_second: 1000}
- {series: 'stemedb_query_latency_seconds_bucket{endpoint="answer", le="2.048"}', per_second: 1000}
- {series: 'stemedb_query_latency_seconds_bucket{endpoint="answer", le="+Inf"}', per_second: 1000}
- {series: 'stemedb_http_requests_total{code="200", route="/v1/query"}', per_second: 1000}
- {series: 'stemedb_overload_refusals_total', value: 0}
- {series: 'haproxy_backend_current_queue{job="haproxy", instance="lb", proxy="nodes"}', value: 0}

- {series: 'stemedb_memory_limit_bytes', value: 4000}
- {series: 'go_memstats_sys_bytes', value: 1000}
- {series: 'go_memstats_heap_released_bytes', value: 100}

- {series: 'stemedb_quarantine_pending', value: 0}
- {series: 'stemedb_circuit_breakers_open', value: 0}
- {series: 'stemedb_certificate_expiry_timestamp_seconds{use="cluster"}', value: 31536000}
- {series: 'stemedb_certificate_unusable{use="cluster"}', value: 0}
- {series: 'stemedb_setting_checksum{setting="backup-url"}', value: 11}
- {series: 'stemedb_setting_checksum{setting="defense"}', value: 12}

- {series: 'stemedb_backup_interval_seconds', value: 3600}
- {series: 'stemedb_backup_log_interval_seconds', value: 600}
- {series: 'stemedb_backup_last_success_timestamp_seconds', value: 1, per_second: 1}
- {series: 'stemedb_backup_current_timestamp_seconds', value: 1, per_second: 1}
- {series: 'stemedb_backup_newest_timestamp_seconds', value: 1, per_second: 1}
- {series: 'stemedb_backup_last_sent_timestamp_seconds', value: 1, per_second: 1}
- {series: 'stemedb_backup_failing', value: 0}
- {series: 'stemedb_backup_damages_total', value: 0}
