# A full backup of the cluster of stemedb.yaml every night, onto a volume of its
# own, and the log every ten minutes. The secret stemedb-backup must be there, with
# an API key with the role backup as api-key. Copy the volume away from this cluster.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: stemedb-backups
  labels: {app.kubernetes.io/name: stemedb-backup}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 100Gi}}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: stemedb-backup
  labels: {app.kubernetes.io/name: stemedb-backup}
spec:
  schedule: "30 2 * * *"
  concurrencyPolicy: Forbid
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          # The network policy of the nodes lets pods with the second label in.
          labels: {app.kubernetes.io/name: stemedb-backup, stemedb-client: "true"}
        spec:
          restartPolicy: Never
          affinity: # jobs that overlap share a machine, since only one can mount the volume
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels: {app.kubernetes.io/name: stemedb-backup}
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            seccompProfile: {type: RuntimeDefault}
          initContainers:
            - name: create
              image: stemedb:0.5.0-dev
              command: [/stemectl, backup, create, --dir, /backups]
              env:
                - {name: STEMEDB_URL, value: "http://stemedb-api:18180"}
                - name: STEMEDB_API_KEY
                  valueFrom: {secretKeyRef: {name: stemedb-backup, key: api-key}}
              securityContext: &confined
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts: &mounts
                - {name: backups, mountPath: /backups}
          containers:
            - name: prune # only after a backup that succeeded
              image: stemedb:0.5.0-dev
              command: [/stemectl, backup, prune, --dir, /backups, --keep, "7", --keep-within, 720h]
              securityContext: *confined
              volumeMounts: *mounts
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: stemedb-backups}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: stemedb-backup-log
  labels: {app.kubernetes.io/name: stemedb-backup}
spec:
  schedule: "5-55/10 * * * *" # not in the minute of the full backup
  concurrencyPolicy: Forbid
  failedJobsHistoryLimit: 3
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          labels: {app.kubernetes.io/name: stemedb-backup, stemedb-client: "true"}
        spec:
          restartPolicy: Never
          affinity: # jobs that overlap share a machine, since only one can mount the volume
            podAffinity:
              requiredDuringSchedulingIgnoredDuringExecution:
                - topologyKey: kubernetes.io/hostname
                  labelSelector:
                    matchLabels: {app.kubernetes.io/name: stemedb-backup}
          automountServiceAccountToken: false
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: create
              image: stemedb:0.5.0-dev
              command: [/stemectl, backup, create, --log-only, --dir, /backups]
              env:
                - {name: STEMEDB_URL, value: "http://stemedb-api:18180"}
                - name: STEMEDB_API_KEY
                  valueFrom: {secretKeyRef: {name: stemedb-backup, key: api-key}}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: backups, mountPath: /backups}
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: stemedb-backups}
