# Three nodes of StemeDB in a namespace of their own. They need the secret stemedb, whose files
# `stemedb prepare --kubernetes` writes. docs/operate/kubernetes.md has the procedures.
apiVersion: v1
kind: Service
metadata:
  name: stemedb
  labels: {app.kubernetes.io/name: stemedb, app.kubernetes.io/component: nodes}
spec:
  # Names for the pods. They must resolve before a pod is ready: it becomes ready
  # by finding the others.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: stemedb}
  ports:
    - {name: https, port: 18180, targetPort: https}
    - {name: cluster, port: 18182, targetPort: cluster}
    - {name: gossip, port: 18183, targetPort: gossip}
    - {name: gossip-udp, port: 18183, targetPort: gossip-udp, protocol: UDP}
---
# For clients: ready nodes only. The Services name the pods' port, so that none leads to a pod of
# the manifests of 0.4, whose port is called http and has no TLS.
apiVersion: v1
kind: Service
metadata:
  name: stemedb-api
  labels: {app.kubernetes.io/name: stemedb, app.kubernetes.io/component: api}
spec:
  selector: {app.kubernetes.io/name: stemedb}
  ports:
    - {name: https, port: 18180, targetPort: https}
---
# For clients that need an answer when no node is ready, as without a majority. A node
# that is not ready answers local reads, and says why it refuses the rest.
apiVersion: v1
kind: Service
metadata:
  name: stemedb-all
  labels: {app.kubernetes.io/name: stemedb, app.kubernetes.io/component: api-all}
spec:
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: stemedb}
  ports:
    - {name: https, port: 18180, targetPort: https}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: stemedb
  labels: {app.kubernetes.io/name: stemedb}
spec:
  serviceName: stemedb
  # Scaling down takes more than a smaller number: see docs/operate/kubernetes.md.
  replicas: 3
  # All at once, because no pod is ready until a majority runs, or at the first start all three.
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  # Volumes are deleted only by hand, so that scaling to zero loses nothing.
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels: {app.kubernetes.io/name: stemedb}
  template:
    metadata:
      labels: {app.kubernetes.io/name: stemedb}
    spec:
      # Longer than STEMEDB_SHUTDOWN_DELAY and STEMEDB_SHUTDOWN_TIMEOUT.
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: stemedb}
      # Only a preference, so that pods also run on machines that have no zone.
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: stemedb}
      containers:
        - name: stemedb
          image: stemedb:0.11.0
          imagePullPolicy: IfNotPresent
          envFrom:
            - configMapRef: {name: stemedb-settings, optional: true} # your own settings
            - secretRef: {name: stemedb-bucket, optional: true} # the backup schedule and its credentials
          env:
            - name: STEMEDB_NODE_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: POD_DOMAIN, value: stemedb.$(POD_NAMESPACE).svc.cluster.local}
            # A pod finds its full name in its own hosts file. For a shorter one it would ask DNS,
            # whose cache may still have the address of the pod before it.
            - {name: STEMEDB_ADVERTISE_ADDR, value: $(STEMEDB_NODE_ID).$(POD_DOMAIN)}
            # Further pods find the cluster through these three.
            - {name: STEMEDB_JOIN, value: "stemedb-0.$(POD_DOMAIN),stemedb-1.$(POD_DOMAIN),stemedb-2.$(POD_DOMAIN)"}
            - {name: STEMEDB_BOOTSTRAP_EXPECT, value: "3"}
            - {name: STEMEDB_DATA_DIR, value: /data}
            - {name: STEMEDB_HTTP_ADDR, value: "0.0.0.0:18180"}
            - {name: STEMEDB_CLUSTER_ADDR, value: "0.0.0.0:18182"}
            - {name: STEMEDB_GOSSIP_ADDR, value: "0.0.0.0:18183"}
            # Until every kube-proxy and the ingress know that the pod ends.
            - {name: STEMEDB_SHUTDOWN_DELAY, value: 5s}
            - {name: STEMEDB_AUTH_ENABLED, value: "true"}
            # The network policy below lets Prometheus and the ingress in only;
            # the ingress must not pass /metrics on.
            - {name: STEMEDB_AUTH_OPEN_METRICS, value: "true"}
            - {name: STEMEDB_ROOT_API_KEY_FILE, value: /secrets/root-api-key}
            - {name: STEMEDB_GOSSIP_KEY_FILE, value: /secrets/gossip-key}
            - {name: STEMEDB_TLS_CA, value: /secrets/ca.pem}
            - {name: STEMEDB_TLS_CERT, value: /secrets/node.pem}
            - {name: STEMEDB_TLS_KEY, value: /secrets/node-key.pem}
            - {name: STEMEDB_HTTP_TLS_CERT, value: /secrets/node.pem}
            - {name: STEMEDB_HTTP_TLS_KEY, value: /secrets/node-key.pem}
            - {name: STEMECTL_CLIENT_FILE, value: /secrets/client.conf} # for kubectl exec
          ports:
            - {name: https, containerPort: 18180}
            - {name: cluster, containerPort: 18182}
            - {name: gossip, containerPort: 18183}
            - {name: gossip-udp, containerPort: 18183, protocol: UDP}
          # The HTTP server answers while a long recovery runs. Neither of these two
          # depends on other nodes: a restart would repair nothing there.
          startupProbe:
            httpGet: {path: /livez, port: https, scheme: HTTPS}
            periodSeconds: 2
            failureThreshold: 30
          livenessProbe:
            httpGet: {path: /livez, port: https, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 2
          resources:
            requests: {cpu: "1", memory: 1Gi}
            # The node takes Go's memory limit from this, so GOMEMLIMIT is not needed.
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            - {name: tmp, mountPath: /tmp} # for stemectl backup restore and import
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: secrets
          secret: {secretName: stemedb, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 20Gi}}
---
# Drains of machines take one node at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: stemedb
  labels: {app.kubernetes.io/name: stemedb}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: IfHealthyBudget
  selector:
    matchLabels: {app.kubernetes.io/name: stemedb}
---
# The nodes' own ports are for nodes. The API is for stemectl in the nodes' pods, for
# pods that carry the label stemedb-client, and for the namespaces of Prometheus and
# the ingress: change their names to yours.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: stemedb
  labels: {app.kubernetes.io/name: stemedb}
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: stemedb}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: stemedb}
      ports:
        - {port: 18180, protocol: TCP}
        - {port: 18182, protocol: TCP}
        - {port: 18183, protocol: TCP}
        - {port: 18183, protocol: UDP}
    - from:
        - podSelector:
            matchLabels: {stemedb-client: "true"}
        - namespaceSelector:
            matchExpressions:
              - {key: kubernetes.io/metadata.name, operator: In, values: [monitoring, ingress]}
      ports:
        - {port: 18180, protocol: TCP}
  egress:
    - to:
        - podSelector:
            matchLabels: {app.kubernetes.io/name: stemedb}
      ports:
        - {port: 18180, protocol: TCP}
        - {port: 18182, protocol: TCP}
        - {port: 18183, protocol: TCP}
        - {port: 18183, protocol: UDP}
    - to:
        - namespaceSelector: {}
      ports: # names
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
    # The bucket for backups: HTTPS, and the port that stores of your own often have. Add `to` if you
    # know its addresses. A collector of traces or an embedding service on another port needs a rule too.
    - ports:
        - {port: 443, protocol: TCP}
        - {port: 9000, protocol: TCP}
    # The agent of EKS Pod Identity, which hands out the credentials of the pod's role. Port 80 stays
    # closed to all other addresses, and so to the machine's metadata service.
    - to:
        - ipBlock: {cidr: 169.254.170.23/32}
        - ipBlock: {cidr: "fd00:ec2::23/128"}
      ports:
        - {port: 80, protocol: TCP}
