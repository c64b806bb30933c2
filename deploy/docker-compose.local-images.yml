# For tests: images made by scripts/debian-images.sh instead of pulled ones, and
# the nodes' own ports, on loopback, in addition to HAProxy's.
services:
  node1:
    ports: ["127.0.0.1:${STEMEDB_PORT_1:?}:18180"]
  node2:
    ports: ["127.0.0.1:${STEMEDB_PORT_2:?}:18180"]
  node3:
    ports: ["127.0.0.1:${STEMEDB_PORT_3:?}:18180"]
  haproxy:
    image: stemedb-test/haproxy
  prometheus:
    image: stemedb-test/prometheus
  alertmanager:
    image: stemedb-test/alertmanager
  # Debian has no Grafana. This container cannot start, which `make up-docker` must only warn of.
  grafana:
    image: stemedb-test/haproxy
    entrypoint: [/no-grafana]
    restart: "no"
