# The first process of the test's namespaces. It runs Kubernetes and a bucket until its input ends,
# and the kernel then ends all other processes in them.

address=10.244.0.1 # of the node, and the pods' gateway
pods=10.244.0.0/24
services=10.96.0.0/16

refuse_unless_isolated() {
  local outside setting
  read -r _ outside _ < /proc/self/uid_map
  if [ $$ != 1 ] || [ "$outside" = 0 ] || [ -n "$(ip route)" ]; then
    echo "this script must run in the namespaces that the test makes for it"
    exit 1
  fi
  for setting in /proc/sys/{vm/overcommit_memory,kernel/panic,kernel/panic_on_oops}; do
    if [ -w $setting ]; then
      echo "a kubelet could change the machine's $setting"
      exit 1
    fi
  done
}

start() { "$@" < /dev/null > "logs/$1" 2>&1 & }

await() {
  local deadline=$((SECONDS + 300))
  until "$@" > logs/awaited 2>&1; do
    if [ $SECONDS -gt $deadline ]; then
      echo "$* does not succeed"
      tail -n 15 logs/*
      exit 1
    fi
    sleep 1
  done
}

set_up_mounts() {
  mkdir -p logs cgroup var/{lib,log}
  mount -t tmpfs tmpfs /run
  mount --bind var/lib /var/lib
  mount --bind var/log /var/log
  mount -t sysfs -o ro sysfs /sys
  mount -t cgroup2 cgroup2 cgroup
  mount --bind cgroup /sys/fs/cgroup
  mount --make-rshared /
  mkdir cgroup/node
  echo $$ > cgroup/node/cgroup.procs
}

set_up_network() {
  hostname node
  ip link set lo up
  # Without an address of its own, a bridge would change it as pods come and go.
  ip link add pods address 02:00:0a:f4:00:01 type bridge
  ip address add $address/24 dev pods
  ip link set pods up
  ip route add $services dev pods
  echo 1 > /proc/sys/net/ipv4/ip_forward
  printf 'nameserver %s\nsearch cluster.local\noptions ndots:5\n' $address > resolv.conf
  mount --bind resolv.conf /etc/resolv.conf
}

start_control_plane() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,admin,system:masters" > tokens.csv
  openssl req -x509 -newkey rsa:2048 -noenc -days 1 -subj /CN=kubernetes -addext subjectAltName=IP:$address -keyout api.key -out api.pem
  kubectl config set-cluster test --server https://$address:6443 --certificate-authority api.pem --embed-certs
  kubectl config set-credentials admin --token "$token"
  kubectl config set-context test --cluster test --user admin
  kubectl config use-context test
  start etcd --data-dir etcd
  start kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address $address --advertise-address $address \
    --tls-cert-file api.pem --tls-private-key-file api.key --token-auth-file tokens.csv --authorization-mode RBAC \
    --service-account-issuer https://kubernetes.default.svc --service-account-key-file api.key --service-account-signing-key-file api.key \
    --service-cluster-ip-range $services --kubelet-preferred-address-types InternalIP
  await kubectl get --raw /readyz
  start kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 \
    --root-ca-file api.pem --service-account-private-key-file api.key
  start kube-scheduler --kubeconfig kubeconfig --leader-elect=false --secure-port 0
}

# An unprivileged runtime can set neither limits nor a lower score for the OOM killer.
start_runtime() {
  mkdir cni
  cat > cni/pods.conflist <<END
{
  "cniVersion": "1.0.0",
  "name": "pods",
  "plugins": [{
    "type": "bridge", "bridge": "pods", "isDefaultGateway": true, "hairpinMode": true,
    "ipam": {"type": "host-local", "subnet": "$pods"}
  }]
}
END
  cat > containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt"]

[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:latest"
cni = {bin_dir = "$WORK/bin", conf_dir = "$WORK/cni"}
disable_apparmor = true
disable_cgroup = true
restrict_oom_score_adj = true
END
  start containerd --config containerd.toml
  pack_image pause.tar localhost/pause:latest '{"User": "10001:10001", "Entrypoint": ["/catatonit", "-P"]}' bin/catatonit
  await ctr --namespace k8s.io images import pause.tar
}

start_kubelet() {
  cat > kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
clusterDomain: cluster.local
clusterDNS: [$address]
resolvConf: ""
syncFrequency: 15s # how soon pods see a changed secret
authentication:
  anonymous: {enabled: true}
  webhook: {enabled: false}
authorization: {mode: AlwaysAllow}
# The kubelet manages none of the machine's resources, and evicts no pod because of them.
featureGates: {KubeletInUserNamespace: true}
cgroupDriver: cgroupfs
cgroupsPerQOS: false
enforceNodeAllocatable: []
evictionHard: {memory.available: 1Mi}
failSwapOn: false
imageGCHighThresholdPercent: 100
localStorageCapacityIsolation: false
makeIPTablesUtilChains: false
maxOpenFiles: 4096
oomScoreAdj: 0
volumePluginDir: /var/lib/kubelet-plugins
END
  start kubelet --kubeconfig kubeconfig --config kubelet.yaml --node-ip $address
  start kube-proxy --kubeconfig kubeconfig --proxy-mode nftables --cluster-cidr $pods --oom-score-adj 0 \
    --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
}

start_dns() {
  cat > Corefile <<END
cluster.local {
  bind $address
  cache 30
  kubernetes {
    kubeconfig $WORK/kubeconfig test
    ttl 30
  }
}
. {
  bind $address
  template ANY ANY {
    rcode NXDOMAIN
  }
}
END
  start coredns -conf Corefile
}

# Nothing provisions volumes here, and none is used twice, so there are enough for all sessions from the start.
create_volumes() {
  for i in $(seq 30); do
    mkdir -p "volumes/$i/lost+found"
    cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$i}
spec:
  accessModes: [ReadWriteOnce]
  capacity: {storage: 100Gi}
  local: {path: $WORK/volumes/$i}
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]
END
  done | kubectl create -f -
}

start_bucket() {
  mkdir -p s3/data/backups s3/meta
  start versitygw --port $address:9000 --access test --secret test-secret --quiet posix --sidecar "$WORK/s3/meta" "$WORK/s3/data"
  cat > bucket.env <<END
AWS_ENDPOINT_URL=http://$address:9000
AWS_REGION=us-east-1
AWS_ACCESS_KEY_ID=test
AWS_SECRET_ACCESS_KEY=test-secret
END
}

refuse_unless_isolated
set_up_mounts
set_up_network
start_runtime
start_control_plane
start_kubelet
start_dns
start_bucket
create_volumes
await kubectl wait --for condition=Ready node/node
await getent hosts kubernetes.default.svc.cluster.local
echo "Kubernetes is ready"
read -r || true
