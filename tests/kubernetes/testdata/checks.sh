# What happens before each section of the page, and what must hold after it.

mkdir -p ~
cd ~
cp "$WORK/kubeconfig" "$KUBECONFIG"
touch writes
writer=    # its process, while it runs
pod_count= # how many there should be, once there is a cluster

begin() {
  echo "=== $1 (${SECONDS}s)"
  if declare -F "before_$1" > /dev/null; then "before_$1"; fi
}

# After every section all pods are healthy voters, no write has failed, and no acknowledged one is missing.
end() { # SECTION STATUS
  expect "the status of $1" "$2" 0
  "after_$1"
  [ -n "$pod_count" ] || return 0
  admin cluster wait
  expect "the members" "$(members)" "$(seq -f 'stemedb-%g:voter' 0 $((pod_count - 1)) | xargs)"
  expect "restarts of containers" "$(of_pods '.status.containerStatuses[0].restartCount' | sort -u)" 0
  [ -n "$writer" ] || return 0
  local before
  before=$(acknowledged)
  eventually more_writes_than "$before"
  [ "$(claims)" -ge "$before" ] || fail "the cluster has $(claims) of $before acknowledged claims"
}

finish() {
  stop_writer
  echo "=== $(acknowledged) writes in ${SECONDS}s, of which none failed and the slowest took $(sort -n -k 2 writes | tail -n 1 | cut -c 4-)"
}

fail() {
  trap - ERR
  set +e
  {
    echo "FAILED: $1"
    kubectl get pods,pvc,endpointslices -o wide
    kubectl get events | tail -n 10
    for pod in $(kubectl get pods -o name); do
      echo "--- $pod"
      kubectl logs "$pod" | grep -v '"route"' | tail -n 20 | cut -c 1-400
    done
  } >&2
  kill $$
}
trap '[ $BASH_SUBSHELL != 0 ] || fail "$BASH_COMMAND"' ERR

expect() { [ "$2" = "$3" ] || fail "$1: got '$2', want '$3'"; }
says() { grep -q "$1" <<< "$("${@:2}" 2>&1 || true)"; } # MESSAGE COMMAND...

eventually() {
  local deadline=$((SECONDS + 180))
  until "$@"; do
    [ $SECONDS -lt $deadline ] || fail "$* does not succeed"
    sleep 1
  done
}

# The page's commands wait without a limit, which a test cannot do.
kubectl() { timeout 10m kubectl "$@"; }

# admin is stemectl with the admin key. The pods of 0.4 have no client file.
admin() { kubectl exec stemedb-0 -- stemectl "$@" ${key_of_04:+--api-key "$key_of_04"}; }
members() { admin cluster members | awk '$3 ~ /voter/ {print $1 ":" $3}' | sort | xargs; }
status() { admin cluster status | awk -v name="$1" '$1 == name {print $2}'; }
of_pods() { kubectl get pods -l app.kubernetes.io/name=stemedb -o "jsonpath={range .items[*]}{$1}{'\n'}{end}"; }
volumes() { kubectl get pvc -l app.kubernetes.io/name=stemedb -o name | wc -l; }
url() { echo "https://stemedb-$1.$namespace.svc:18180"; } # api or all
ask() { curl -sS --max-time 20 --cacert cluster/ca.pem -H "X-API-Key: $app_key" "$@"; }
served_certificate() { openssl s_client -connect "$1:18180" < /dev/null 2> /dev/null | sed -n '/BEGIN CERT/,/END CERT/p'; }

# The free space and the speed of the disk are those of the machine that runs the test.
complaints() { { stemectl doctor || true; } | awk '$1 ~ /^(warn|fail)$/ && $2 != "space" && $2 != "disk"'; }

# claims counts those of the cluster. The read before it makes the node catch up.
claims() {
  admin query --subject nothing > /dev/null
  status assertions
}

acknowledged() { grep -c ^ok writes || true; }

more_writes_than() {
  expect "failed writes" "$(grep -v ^ok writes || true)" ""
  [ "$(acknowledged)" -gt "$1" ]
}

start_writer() { # URLS [AUTHORITIES]
  local before
  stop_writer
  before=$(acknowledged)
  STEMEDB_API_KEY=$app_key writer -urls "$1" -ca "${2:-cluster/ca.pem}" >> writes &
  writer=$!
  eventually more_writes_than "$before"
}

stop_writer() {
  [ -n "$writer" ] || return 0
  kill "$writer"
  wait "$writer"
  writer=
  more_writes_than 0
  expect "the claims" "$(claims)" "$(acknowledged)"
}

# use_key FILE lets the writer use a new API key, with a quota that lasts for the whole test.
use_key() {
  app_key=$(awk '$1 == "secret" {print $2}' "$1")
  admin keys update "$(awk '$1 == "id" {print $2}' "$1")" --quota 100000000 > /dev/null
}

after_your_shell() {
  expect "the namespace" "$(kubectl config view --minify -o 'jsonpath={..namespace}')" "$namespace"
}

before_the_image_and_the_manifests() { download_release "$THIS_VERSION" "$WORK"; }
after_the_image_and_the_manifests() {
  says "image: registry.example.com/stemedb:$THIS_VERSION" kubectl kustomize .
}

after_first_start() {
  pod_count=3
  expect "what doctor complains of" "$(complaints)" ""
  expect "warnings of the strictest policy for pods" \
    "$(kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce=restricted 2>&1 > /dev/null)" ""
}

after_connect() {
  use_key app-key.txt
  start_writer "$(url api)"
  for service in api all; do
    eventually says '^200$' ask -o /dev/null -w '%{http_code}' "$(url $service)/v1/query?subject=nothing"
    says api_key_missing curl -sS --cacert cluster/ca.pem "$(url $service)/v1/query?subject=nothing"
  done
  # The ServiceMonitor asks a pod's address, and expects this name.
  says stemedb_cluster_voters curl -sS --cacert cluster/ca.pem \
    --resolve "nodes.stemedb.internal:18180:$(of_pods .status.podIP | tail -n 1)" https://nodes.stemedb.internal:18180/metrics
}

after_scale_up() { pod_count=5; }

before_scale_down() { stemectl cluster transfer stemedb-4; }
after_scale_down() {
  pod_count=3
  expect "the volumes" "$(volumes)" 3
  expect "failures that doctor finds" "$(complaints | grep ^fail || true)" ""
  # An eviction of the leader, as when its machine is drained, must not stop the writer.
  local evicted
  evicted=$(of_pods .metadata.uid | sed -n 1p)
  echo '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "stemedb-0"}}' > eviction.json
  eventually kubectl create --raw "/api/v1/namespaces/$namespace/pods/stemedb-0/eviction" -f eviction.json
  eventually is_gone "$evicted"
  kubectl rollout status statefulset stemedb
}
is_gone() { ! says "$1" of_pods .metadata.uid; }

before_if_pods_were_scaled_away() {
  kubectl scale statefulset stemedb --replicas 3
  kubectl wait --for delete pod/stemedb-3 pod/stemedb-4 --timeout 5m
  for pod in stemedb-3 stemedb-4; do eventually says "^fail  *scaling  *$pod " complaints; done
  if stemectl doctor > /dev/null; then fail "doctor succeeds"; fi
  # These are the figures on which the alert fires: more voters than answer, and than Prometheus has targets.
  eventually says '^stemedb_cluster_voters_alive 3$' ask "$(url api)/metrics"
  says '^stemedb_cluster_voters 5$' ask "$(url api)/metrics"
  expect "the targets" "$(kubectl get endpointslices -l kubernetes.io/service-name=stemedb -o 'jsonpath={..targetRef.name}' | wc -w)" 3
}
after_if_pods_were_scaled_away() {
  pod_count=3
  expect "the volumes" "$(volumes)" 3
  expect "failures that doctor finds" "$(complaints | grep ^fail || true)" ""
}

# The next release has the same programs. The other session upgrades from older ones.
before_upgrade() {
  version=$THIS_VERSION.next
  download_release "$version" "$WORK"
}
after_upgrade() {
  expect "the images" "$(of_pods '.spec.containers[0].image' | sort -u)" "registry.example.com/stemedb:$version"
}

volume_of() { kubectl get pvc "data-$1" -o 'jsonpath={.spec.volumeName}'; }
before_replace_a_volume() {
  stemectl cluster transfer stemedb-1
  old_volume=$(volume_of stemedb-1)
}
after_replace_a_volume() {
  [ "$(volume_of stemedb-1)" != "$old_volume" ] || fail "the pod has its old volume"
}

before_back_up() { cp "$WORK/bucket.env" .; }
after_back_up() { eventually says ' full ' stemectl backup list --dir "$bucket"; }

before_a_backup_right_now() { stop_writer; }
after_a_backup_right_now() {
  cp writes backed-up
  start_writer "$(url api)" # what it writes from now on is lost in the restore
}

before_restore() {
  stop_writer
  old_cluster=$(status cluster)
}
after_restore() {
  [ "$(status cluster)" != "$old_cluster" ] || fail "the cluster has its old id"
  cp backed-up writes
  expect "the restored claims" "$(claims)" "$(acknowledged)"
  start_writer "$(url api)"
  eventually says " full  *$(status cluster | cut -c 1-8)" stemectl backup list --dir "$bucket"
}

before_renew_the_certificate() {
  old_certificate=$(cat cluster/secret/node.pem)
  old_pods=$(of_pods .metadata.uid)
}
serves_the_certificate() { [ "$(served_certificate "$1")" = "$(cat cluster/secret/node.pem)" ]; }
after_renew_the_certificate() {
  [ "$(cat cluster/secret/node.pem)" != "$old_certificate" ] || fail "the certificate is the old one"
  for address in $(of_pods .status.podIP); do eventually serves_the_certificate "$address"; done
  expect "the pods" "$(of_pods .metadata.uid)" "$old_pods"
}

before_replace_the_authority_and_the_gossip_key() { cp cluster/ca.pem old-ca.pem; }
after_replace_the_authority_and_the_gossip_key() {
  expect "the authorities" "$(grep -c BEGIN cluster/ca.pem)" 2
}

before_finish_the_rotation() { start_writer "$(url api)"; }
after_finish_the_rotation() {
  expect "the authorities" "$(grep -c BEGIN cluster/ca.pem)" 1
  says "certificate problem" curl -sS --cacert old-ca.pem "$(url api)/livez"
  start_writer "$(url api)"
}

before_without_a_majority() {
  stop_writer
  kubectl scale statefulset stemedb --replicas 1
  kubectl wait --for delete pod/stemedb-1 pod/stemedb-2 --timeout 5m
  eventually says "Failed to connect" ask "$(url api)/livez"
  eventually says '"no_leader"' ask "$(url all)/v1/query?subject=nothing"
  eventually says '^200$' ask -o /dev/null -w '%{http_code}' "$(url all)/v1/query?subject=nothing&consistency=local"
}
after_without_a_majority() { start_writer "$(url api)"; }

# This installs version 0.4 as its own manual says, in another folder.
before_a_certificate_with_both_names() {
  key_of_04=$(openssl rand -hex 32)
  kubectl create namespace "$namespace"
  mkdir 0.4
  cd 0.4
  download_release 0.4.0-dev "$WORK/0.4"
  "$WORK/0.4/bin/stemedb" certs ca --out ca
  "$WORK/0.4/bin/stemedb" certs node --ca ca --name node --host=stemedb-{0,1,2}.stemedb --out node
  kubectl create secret generic stemedb --from-file ca/ca.pem --from-file node/node.pem --from-file node/node-key.pem \
    --from-literal "root-api-key=$key_of_04" --from-literal "gossip-key=$(openssl rand -hex 32)"
  skopeo copy oci-archive:stemedb_0.4.0-dev_linux_amd64.oci.tar docker://registry.example.com/stemedb:0.4.0-dev
  tar -xzf stemedb_0.4.0-dev_kustomize.tar.gz
  sed -i 's|newName: stemedb|newName: registry.example.com/stemedb|; s|# - backup.yaml|- backup.yaml|' stemedb/kustomization.yaml
  kubectl apply -k stemedb
  kubectl rollout status statefulset stemedb
  cd ..
  cp -r 0.4/ca .
  pod_count=3
  admin cluster wait
  admin keys create --name app --role write > app-key.txt
  use_key app-key.txt
  start_writer "http://stemedb-api.$namespace.svc:18180" ca/ca.pem
  old_cluster=$(status cluster)
}
after_a_certificate_with_both_names() {
  old_file 'node\.pem' | cmp - cluster/secret/node.pem
}

before_new_pods() { start_writer "http://stemedb-api.$namespace.svc:18180,$(url all)"; }
after_new_pods() {
  unset key_of_04
  expect "the cluster" "$(status cluster)" "$old_cluster"
  expect "the images" "$(of_pods '.spec.containers[0].image' | sort -u)" "registry.example.com/stemedb:$THIS_VERSION"
  expect "members with full names" "$(stemectl cluster members | grep -c "\.$namespace\.svc\.cluster\.local:18182")" 3
}

before_https_for_all_clients() { start_writer "$(url api),$(url all)"; }
after_https_for_all_clients() {
  start_writer "$(url api)"
  expect "the CronJobs" "$(kubectl get cronjobs -o name)" ""
  expect "what doctor complains of" "$(complaints)" ""
}

