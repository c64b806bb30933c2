# Prometheus in docker-compose.yml. Nodes elsewhere that want an API key for
# /metrics: add `authorization: {credentials_file: ...}` with a read-only key.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [rules.yml]

alerting:
  alertmanagers:
    - static_configs:
        - targets: ["alertmanager:9093"] # the profile alertmanager

scrape_configs:
  # The rules and the dashboards go by this name of the job.
  - job_name: stemedb
    static_configs:
      - targets: ["node1:18180", "node2:18180", "node3:18180"]
    # Dashboards and alerts call a node by its instance. Without the port, that is its id.
    relabel_configs:
      - {source_labels: [__address__], regex: "(.*):.*", target_label: instance}
  - job_name: haproxy
    static_configs:
      - targets: ["haproxy:18404"]
