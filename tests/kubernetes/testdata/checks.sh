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
  stemectl cluster wait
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

members() { stemectl cluster members | awk '$3 ~ /voter/ {print $1 ":" $3}' | sort | xargs; }
status() { stemectl cluster status | awk -v name="$1" '$1 == name {print $2}'; }
of_pods() { kubectl get pods -l app.kubernetes.io/name=stemedb -o "jsonpath={range .items[*]}{$1}{'\n'}{end}"; }
volumes() { kubectl get pvc -l app.kubernetes.io/name=stemedb -o name | wc -l; }
url() { echo "https://stemedb-$1.$namespace.svc:18180"; } # api or all
ask() { curl -sS --max-time 20 --cacert cluster/ca.pem -H "X-API-Key: $app_key" "$@"; }
served_certificate() { openssl s_client -connect "$1:18180" < /dev/null 2> /dev/null | sed -n '/BEGIN CERT/,/END CERT/p'; }

# The free space and the speed of the disk are those of the machine that runs the test. Most sessions take no backups.
complaints() { { stemectl doctor || true; } | awk '$1 ~ /^(warn|fail)$/ && $2 != "space" && $2 != "disk" && $2 != "backup"'; }

# claims counts those of the cluster. The read before it makes the node catch up.
claims() {
  stemectl query --subject nothing > /dev/null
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
  stemectl keys update "$(awk '$1 == "id" {print $2}' "$1")" --quota 100000000 > /dev/null
}

after_your_shell() {
  expect "the namespace" "$(kubectl config view --minify -o 'jsonpath={..namespace}')" "$namespace"
}

# The session "old" installs the previous release with that release's own programs.
from_previous() { [ "$namespace" = old ]; }

before_the_image_and_the_manifests() {
  local release=$WORK
  first_version=$THIS_VERSION
  if from_previous; then
    release=$WORK/previous
    first_version=$PREVIOUS_VERSION
  fi
  PATH=$release/bin:$PATH
  download_release "$first_version" "$release"
}
after_the_image_and_the_manifests() {
  says "image: registry.example.com/stemedb:$first_version" kubectl kustomize .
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

# A session that began with this version goes to a next release, which has the same programs.
before_upgrade() {
  version=$THIS_VERSION.next
  if from_previous; then
    version=$THIS_VERSION
    stemectl keys create --name app --role write > app-key.txt
    use_key app-key.txt
    start_writer "$(url api)"
  fi
  PATH=$WORK/bin:$PATH
  download_release "$version" "$WORK"
  old_cluster=$(status cluster)
}
after_upgrade() {
  expect "the images" "$(of_pods '.spec.containers[0].image' | sort -u)" "registry.example.com/stemedb:$version"
  expect "the cluster" "$(status cluster)" "$old_cluster"
  from_previous || return 0
  # The cluster keeps its command format. If this version has a newer one, doctor says so until it is raised.
  local warning=
  if [ "$THIS_FORMAT" -gt "$PREVIOUS_FORMAT" ]; then warning="warn format"; fi
  eventually doctor_finds "$PREVIOUS_FORMAT" "$warning"
  stemectl cluster raise-format
  eventually doctor_finds "$THIS_FORMAT" ""
}
doctor_finds() { # FORMAT COMPLAINTS
  local found
  found=$(complaints)
  echo "doctor complains of: ${found:-nothing}"
  [ "$(awk 'NF {print $1, $2}' <<< "$found")" = "$2" ] && says "writes command format $1\b" stemectl doctor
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
  backup=$(env $(cat bucket.env) stemectl backup list --dir $bucket | awk '$2 == "full" {name = $1} END {print name}')
  old_cluster=$(status cluster)
}
after_restore() {
  [ "$(status cluster)" != "$old_cluster" ] || fail "the cluster has its old id"
  if says backup-identity kubectl describe secret stemedb; then fail "the pods still have the identity"; fi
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

before_replace_the_certificate_authority_and_the_gossip_key() { cp cluster/ca.pem old-ca.pem; }
after_replace_the_certificate_authority_and_the_gossip_key() {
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
