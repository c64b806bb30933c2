# Three nodes behind HAProxy on one machine, with Prometheus; Alertmanager and
# Grafana behind profiles. `make up-docker` builds the image, writes keys and
# certificates into deploy/secrets/, and starts all but Alertmanager. See
# docs/operate/install.md, and docs/reference/platforms.md if your machine has SELinux.
#
# .env.example lists the variables. All ports are published on loopback unless
# STEMEDB_BIND says otherwise. Only HAProxy's API port may be shown to others:
# the statistics page and Prometheus ask for no password.
#
# Only keys that docker-compose 1.29 and the v2 plugin share. The public images
# have long support. docs/reference/platforms.md says which versions have run.

x-hardened: &hardened
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # By default, Docker lets a container's log grow until the disk is full.
  logging:
    driver: json-file
    options: {max-size: 50m, max-file: "5"}

x-node: &node
  <<: *hardened
  image: ${STEMEDB_IMAGE:-stemedb:0.11.0}
  tmpfs: ["/tmp:mode=1777"] # for stemectl restore and import
  # Longer than STEMEDB_SHUTDOWN_DELAY and STEMEDB_SHUTDOWN_TIMEOUT, in which a
  # node hands leadership over and drains.
  stop_grace_period: 30s
  # No node is ready until a majority runs, so no service may wait for this check.
  healthcheck:
    test: ["CMD", "/stemectl", "cluster", "ready", "--url", "http://127.0.0.1:18180"]
    interval: 5s
    timeout: 5s
    retries: 6
    start_period: 20s

x-environment: &environment
  STEMEDB_DATA_DIR: /data
  STEMEDB_HTTP_ADDR: 0.0.0.0:18180
  STEMEDB_CLUSTER_ADDR: 0.0.0.0:18182
  STEMEDB_GOSSIP_ADDR: 0.0.0.0:18183
  STEMEDB_BOOTSTRAP_EXPECT: "3"
  STEMEDB_JOIN: node1,node2,node3
  STEMEDB_AUTH_ENABLED: "true"
  # HAProxy does not pass /metrics on, so that only this network sees it.
  STEMEDB_AUTH_OPEN_METRICS: "true"
  STEMEDB_TRUSTED_PROXIES: ${STEMEDB_SUBNET:-172.29.83.0/24}
  STEMEDB_ROOT_API_KEY_FILE: /run/secrets/root-api-key
  STEMEDB_GOSSIP_KEY_FILE: /run/secrets/gossip-key
  STEMEDB_TLS_CA: /run/secrets/ca.pem
  # HAProxy checks every second; until it has noticed, a node that stops serves on.
  STEMEDB_SHUTDOWN_DELAY: 2s
  STEMEDB_LOG_LEVEL: ${STEMEDB_LOG_LEVEL:-info}
  STEMEDB_OTLP_ENDPOINT: ${STEMEDB_OTLP_ENDPOINT:-}
  STEMEDB_BACKUP_URL: ${STEMEDB_BACKUP_URL:-}
  STEMEDB_BACKUP_INTERVAL: ${STEMEDB_BACKUP_INTERVAL:-}
  STEMEDB_BACKUP_LOG_INTERVAL: ${STEMEDB_BACKUP_LOG_INTERVAL:-}
  STEMEDB_BACKUP_KEEP: ${STEMEDB_BACKUP_KEEP:-}
  STEMEDB_BACKUP_AGE_RECIPIENTS: ${STEMEDB_BACKUP_AGE_RECIPIENTS:-}
  # These have other names in .env, so that the AWS_ variables of your shell never reach the nodes.
  AWS_ENDPOINT_URL: ${BUCKET_ENDPOINT_URL:-}
  AWS_REGION: ${BUCKET_REGION:-}
  AWS_ACCESS_KEY_ID: ${BUCKET_ACCESS_KEY_ID:-}
  AWS_SECRET_ACCESS_KEY: ${BUCKET_SECRET_ACCESS_KEY:-}

services:
  node1:
    <<: *node
    hostname: node1
    environment:
      <<: *environment
      STEMEDB_NODE_ID: node1
      STEMEDB_ADVERTISE_ADDR: node1
      STEMEDB_TLS_CERT: /run/secrets/node1.pem
      STEMEDB_TLS_KEY: /run/secrets/node1-key.pem
    volumes: ["node1:/data"]
    secrets: [root-api-key, gossip-key, ca.pem, node1.pem, node1-key.pem]
  node2:
    <<: *node
    hostname: node2
    environment:
      <<: *environment
      STEMEDB_NODE_ID: node2
      STEMEDB_ADVERTISE_ADDR: node2
      STEMEDB_TLS_CERT: /run/secrets/node2.pem
      STEMEDB_TLS_KEY: /run/secrets/node2-key.pem
    volumes: ["node2:/data"]
    secrets: [root-api-key, gossip-key, ca.pem, node2.pem, node2-key.pem]
  node3:
    <<: *node
    hostname: node3
    environment:
      <<: *environment
      STEMEDB_NODE_ID: node3
      STEMEDB_ADVERTISE_ADDR: node3
      STEMEDB_TLS_CERT: /run/secrets/node3.pem
      STEMEDB_TLS_KEY: /run/secrets/node3-key.pem
    volumes: ["node3:/data"]
    secrets: [root-api-key, gossip-key, ca.pem, node3.pem, node3-key.pem]

  haproxy:
    <<: *hardened
    image: ${HAPROXY_IMAGE:-haproxy:3.4}
    depends_on: [node1, node2, node3] # their names must resolve when it starts
    stop_grace_period: 30s
    ports:
      - "${STEMEDB_BIND:-127.0.0.1}:${STEMEDB_HTTPS_PORT:-18443}:18443"
      - "127.0.0.1:${STEMEDB_STATS_PORT:-18404}:18404"
    volumes: ["./deploy/haproxy:/usr/local/etc/haproxy:ro"]
    secrets: [haproxy.pem]

  prometheus:
    <<: *hardened
    image: ${PROMETHEUS_IMAGE:-prom/prometheus:v3.13.7}
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=${STEMEDB_METRICS_RETENTION:-15d}
    ports: ["127.0.0.1:${STEMEDB_PROMETHEUS_PORT:-19090}:9090"]
    volumes:
      - ./deploy/prometheus:/etc/prometheus:ro
      - prometheus:/prometheus

  alertmanager:
    <<: *hardened
    image: ${ALERTMANAGER_IMAGE:-prom/alertmanager:v0.35.1}
    profiles: [alertmanager]
    command:
      - --config.file=/etc/alertmanager/alertmanager.yml
      - --storage.path=/alertmanager
      - --cluster.listen-address=
    ports: ["127.0.0.1:${STEMEDB_ALERTMANAGER_PORT:-19093}:9093"]
    volumes:
      - ./deploy/alertmanager:/etc/alertmanager:ro
      - alertmanager:/alertmanager

  grafana:
    <<: *hardened
    image: ${GRAFANA_IMAGE:-grafana/grafana:13.4.1}
    profiles: [grafana]
    tmpfs: ["/tmp:mode=1777"]
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/secrets/grafana-password
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      # Grafana stops its Prometheus plugin to update it, which fails on a read-only root, and does not start it again.
      GF_PLUGINS_PREINSTALL_AUTO_UPDATE: "false"
      GF_USERS_ALLOW_SIGN_UP: "false"
      GF_USERS_HOME_PAGE: /d/stemedb-overview
    ports: ["127.0.0.1:${STEMEDB_GRAFANA_PORT:-13000}:3000"]
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./docs/grafana:/var/lib/grafana-dashboards:ro
      - ./docs/runbooks:/usr/share/grafana/public/runbooks:ro # a firing alert links there
      - grafana:/var/lib/grafana
    secrets: [grafana-password]

networks:
  default:
    ipam:
      config:
        # HAProxy's address is in it, and the nodes believe its X-Forwarded-For.
        - subnet: ${STEMEDB_SUBNET:-172.29.83.0/24}

volumes:
  node1:
  node2:
  node3:
  prometheus:
  alertmanager:
  grafana:

secrets:
  root-api-key: {file: "${STEMEDB_SECRETS:-./deploy/secrets}/root-api-key"}
  gossip-key: {file: "${STEMEDB_SECRETS:-./deploy/secrets}/gossip-key"}
  ca.pem: {file: "${STEMEDB_SECRETS:-./deploy/secrets}/ca.pem"}
  node1.pem: {file: "${STEMEDB_SECRETS:-./deploy/secrets}/node1.pem"}
  node1-key.pem: {file: "${STEMEDB_SECRETS:-./deploy/secrets}/node1-key.pem"}
  node2.pem: {file: "${STEMEDB_SECRETS:-./deploy/secrets}/node2.pem"}
  node2-key.pem: {file: "${STEMEDB_SECRETS:-./deploy/secrets}/node2-key.pem"}
  node3.pem: {file: "${STEMEDB_SECRETS:-./deploy/secrets}/node3.pem"}
  node3-key.pem: {file: "${STEMEDB_SECRETS:-./deploy/secrets}/node3-key.pem"}
  haproxy.pem: {file: "${STEMEDB_SECRETS:-./deploy/secrets}/haproxy.pem"}
  grafana-password: {file: "${STEMEDB_SECRETS:-./deploy/secrets}/grafana-password"}
