# For the Prometheus operator, of the headless service, so that it asks nodes that
# are not ready too. The rules and dashboards go by the job stemedb.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: stemedb
  labels: {app.kubernetes.io/name: stemedb}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: {app.kubernetes.io/name: stemedb, app.kubernetes.io/component: nodes}
  endpoints:
    - port: https
      scheme: https
      tlsConfig:
        serverName: nodes.stemedb.internal # which the certificate has besides the pods' names
        ca:
          secret: {name: stemedb, key: ca.pem}
      path: /metrics
      interval: 5s
      scrapeTimeout: 4s
      relabelings: # the pod's name is the node's id
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
