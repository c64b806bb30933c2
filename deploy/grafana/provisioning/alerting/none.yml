# Grafana logs an error at its start if this folder is missing.
apiVersion: 1
