# Alertmanager in docker-compose.yml. It collects alerts and shows them; to be
# told of them, give the receiver an e-mail address, a webhook or the like.
route:
  receiver: operator
  group_by: [alertname, namespace, cluster]
  group_wait: 10s
  group_interval: 5m
  repeat_interval: 4h
  routes:
    - matchers: ['severity="critical"']
      receiver: operator
      repeat_interval: 1h

# While a cluster has no leader, the lag that follows from it is no news.
inhibit_rules:
  - source_matchers: ['alertname="StemedbNoLeader"']
    target_matchers: ['alertname=~"StemedbLag|StemedbQuorumAtRisk|StemedbErrorRate"']
    equal: [namespace, cluster]

receivers:
  - name: operator
