# What happens before each section of the pages, and what must hold after it.

members="1 2 3" # the last numbers of their addresses

begin() {
  echo "=== $1 (${SECONDS}s)"
  if declare -F "before_$1" > /dev/null; then "before_$1"; fi
  [ "$1" = load_balancers ] || start_writer "$1"
}

# After every section the cluster takes writes, also through both load balancers, and each node has all that were acknowledged.
end() { # SECTION STATUS
  expect "the status of $1" "$2" 0
  [ "$1" = load_balancers ] || stop_writer "$1"
  "after_$1"
  unset -f "after_$1"
  [ -n "$balancers" ] || write_claim
  for url in $balancers; do write_through "$url"; done
  for i in $members; do
    expect "the claims on $NETWORK$i" "$(values Ledger --url "https://$NETWORK$i:18180")" "$(sort acknowledged)"
  done
}

finish() {
  echo "=== the end (${SECONDS}s)"
  expect "checks without a section" "$(compgen -A function after_ || true)" ""
  ssh standby systemctl stop stemedb
}

expect() { [ "$2" = "$3" ] || fail "$1: got '$2', want '$3'"; }

refused() { # MESSAGE COMMAND...
  if "${@:2}" > refusal 2>&1; then fail "${*:2} succeeded"; fi
  grep -q "$1" refusal || fail "${*:2} does not say '$1': $(cat refusal)"
}

eventually() {
  local deadline=$((SECONDS + 60))
  until "$@"; do
    [ $SECONDS -lt $deadline ] || fail "$* does not succeed"
    sleep 0.2
  done
}

says() { grep -q "$1" <<< "$("${@:2}" 2>&1 || true)"; } # MESSAGE COMMAND...

claim() { # SUBJECT VALUE [FLAG...]
  stemectl assert --key agent.pem --subject "$1" --predicate entry --value "$2" \
    --source "page $2" --class Expert --confidence 0.9 "${@:3}"
}

write_claim() { # [FLAG...]
  local value=$((7001 + $(wc -l < acknowledged)))
  claim Ledger $value "$@" > /dev/null || fail "a write was refused"
  echo $value >> acknowledged
}

values() { stemectl query -o json --limit 1000 --subject "$@" | sed -nE 's/.*"value": ([0-9]+).*/\1/p' | sort; }
voters() { stemectl cluster members | awk '$2 == "alive" && $3 == "voter" {print $1}' | sort | xargs; }
cluster_id() { stemectl cluster status | awk '$1 == "cluster" {print $2}'; }
format() { stemectl cluster status -o json | sed -nE "s/.*\"$1\": ([0-9]+).*/\\1/p"; } # current or possible
secret() { awk '$1 == "secret" {print $2}' "$1"; }

admin_key() { sed -n 's/^api-key = //p' cluster/client.conf; }
holders() { { grep -rlF -- "$1" "${@:2}" || true; } | xargs; } # TEXT PATH...

before_start_the_cluster() {
  echo "$THIS_VERSION" > stemedb.deb
  for node in db1 db2 db3; do scp stemedb.deb $node: && ssh $node apt-get install -y ./stemedb.deb; done
  ssh db1 'echo STEMEDB_BACKUP_KEEP=3 >> etc/stemedb/settings.env'
  stemectl keys generate agent.pem
  touch acknowledged
}
after_start_the_cluster() {
  expect voters "$(voters)" "db1 db2 db3"
  refused api_key_missing stemectl --api-key= subjects
  expect "files with the authority's key" "$(holders "$(sed -n 2p cluster/authority-1/ca-key.pem)" machines/*/etc cluster/*.bundle)" ""
  # The free space is that of the machine that runs the test.
  expect "what doctor says of encryption" "$(stemectl doctor | grep -v '^fail  *space ' | grep -c -e encryption -e '^fail' || true)" 0
}

before_connecting() {
  stemectl keys create --name shop --role write > app-key.txt
  unset STEMECTL_CLIENT_FILE
}
after_connecting() { STEMEDB_API_KEY=$(secret app-key.txt) write_claim; }

setting_of() { # NUMBER_OF_THE_NODE SETTING
  curl -fsS --cacert cluster/ca.pem -H "X-API-Key: $(admin_key)" "https://$NETWORK$1:18180/v1/admin/settings" |
    sed -nE "s/.*\"name\":\"$2\",[^}]*\"value\":\"([^\"]*)\".*/\1/p"
}
after_changing_a_setting() {
  expect "backup-keep, which db1 overrides" "$(for i in 1 2 3; do setting_of $i backup-keep; done | xargs)" "3 30 30"
}

# db1 takes a setting with which db2 cannot start. A roll-back that began with db1 would lose the majority.
failing_roll_out() (
  fail() { return 1; }
  roll_out "${nodes[@]}"
)
before_rolling_back_a_setting() {
  mkdir machines/db{1,3}/audit
  stemedb prepare cluster --set audit-file=audit/reads.ndjson
  refused "Stopped at db2" failing_roll_out
  ssh db2 '! runs'
  expect "the setting on db1" "$(setting_of 1 audit-file)" audit/reads.ndjson
  untouched=$(cat machines/db3/pid)
}
after_rolling_back_a_setting() {
  expect "the setting" "$(for i in 1 2 3; do setting_of $i audit-file; done | xargs)" ""
  expect "the process of db3" "$(cat machines/db3/pid)" "$untouched"
}

before_load_balancers() { install_balancers; }
after_load_balancers() { test_balancers; }

after_adding_nodes() {
  expect voters "$(voters)" "db1 db2 db3 db4 db5"
  expect_servers "db1 db2 db3 db4 db5"
  expect "later files with the admin key" "$(holders "$(admin_key)" machines/db[45]/etc cluster/*.bundle)" ""
}

before_removing_nodes() { stemectl cluster transfer db5; }
after_removing_nodes() {
  expect voters "$(voters)" "db1 db2 db3"
  expect "files that name a removed node" "$(holders "${NETWORK}5:" machines/lb/etc)" ""
}

before_a_machine_is_lost() {
  start_writer "the loss"
  ssh db3 stop_node KILL 137
  rm -r machines/db3
  write_claim
  stop_writer "the loss"
  test_balancers_without_a_node
  local cause="cannot reach the node at ${NETWORK}3:18182: connect: connection refused"
  eventually says "gave up waiting.*$cause" stemectl cluster wait --timeout 1s --url "https://${NETWORK}1:18180"
  eventually says "peers .*$cause" stemectl doctor
}
after_a_machine_is_lost() {
  expect voters "$(voters)" "db1 db2 db3"
  expect_servers "db1 db2 db3"
}

after_taking_a_backup() { cp acknowledged backed-up; }

before_restoring_a_cluster() {
  old_cluster=$(cluster_id)
  backup=$(basename backups/stemedb-backup-*)
  scp -r backups db1:
}
after_restoring_a_cluster() {
  [ "$(cluster_id)" != "$old_cluster" ]
  expect voters "$(voters)" "db1 db2 db3"
  expect "the restored claims" "$(values Ledger)" "$(cat backed-up)"
  cp backed-up acknowledged
  ssh db1 rm -r backups
}

after_api_keys() {
  stemectl keys rotate "$(awk '$1 == "id" {print $2}' app-key.txt)" --overlap 0 > new-app-key.txt
  expect "old keys that are the new one" "$(holders "$(admin_key)" cluster/old-root-keys.txt)" ""
  STEMEDB_API_KEY=$(awk '{print $3}' cluster/old-root-keys.txt) write_claim
  for i in 1 2 3; do # a node that accepts the new secret refuses the old one
    stemectl --api-key "$(secret new-app-key.txt)" --url "https://$NETWORK$i:18180" subjects > /dev/null
    refused forbidden stemectl --api-key "$(secret new-app-key.txt)" --url "https://$NETWORK$i:18180" cluster wait
    refused api_key_ stemectl --api-key "$(secret app-key.txt)" --url "https://$NETWORK$i:18180" subjects
  done
  STEMEDB_API_KEY=$(secret new-app-key.txt) write_claim
}

before_without_any_admin_key() {
  lost_key=$(admin_key)
  sed -i '/^api-key/d' cluster/client.conf
  refused api_key_missing stemectl keys list
  cp machines/db1/etc/stemedb/settings.env usual-settings.env
}
after_without_any_admin_key() {
  cmp machines/db1/etc/stemedb/settings.env usual-settings.env
  for i in 1 2 3; do
    stemectl --url "https://$NETWORK$i:18180" keys list > /dev/null
    refused api_key_ stemectl --api-key "$lost_key" --url "https://$NETWORK$i:18180" subjects
    refused api_key_missing stemectl --api-key= --url "https://$NETWORK$i:18180" subjects
  done
  expect "rotations of root in the audit" "$(stemectl cluster audit --kind api_key | grep -c 'rotate  *root')" 2
  STEMEDB_API_KEY=$(secret new-app-key.txt) write_claim
}

before_ca_and_gossip_key() {
  cp cluster/ca.pem old-ca.pem
  old_gossip_key=$(cat machines/db1/etc/stemedb/gossip.key)
}
after_ca_and_gossip_key() {
  stemectl cluster wait
  refused "unknown authority" stemectl --ca old-ca.pem ready
  for node in "${nodes[@]}"; do cmp cluster/ca.pem "machines/$node/etc/stemedb/ca.pem"; done
  cmp cluster/ca.pem machines/lb/etc/ssl/stemedb-ca.pem
  expect "files with the old gossip key" "$(holders "$old_gossip_key" machines/db[123]/etc cluster)" ""
  expect "nodes with an admin key" "$(compgen -G 'machines/db[123]/etc/stemedb/root.key' || true)" ""
  expect "the operator's own setting" "$(grep -cx STEMEDB_BACKUP_KEEP=3 machines/db1/etc/stemedb/settings.env)" 1
  expect voters "$(voters)" "db1 db2 db3"
}

served_certificate() { openssl s_client -connect "$NETWORK$1:18180" < /dev/null 2> /dev/null | sed -n '/BEGIN CERT/,/END CERT/p'; }
before_certificates() { old_certificate=$(served_certificate 1) processes=$(cat machines/db[123]/pid); }
after_certificates() { expect_renewed; }
expect_renewed() {
  [ "$(served_certificate 1)" != "$old_certificate" ]
  for i in 1 2 3; do
    expect "the certificate of db$i" "$(served_certificate $i)" "$(openssl x509 -in machines/db$i/etc/stemedb/node.pem)"
  done
  expect "the processes" "$(cat machines/db[123]/pid)" "$processes"
}

# Raft logs are not compressed, so grep finds a name there. tests/clustertest searches the other files.
nodes_that_hold() { { grep -rl "$1" machines/db[123]/var || true; } | cut -d/ -f2 | sort -u | xargs; }
before_erasures() {
  claim "Jane Doe" 42
  for i in 1 2 3; do expect "the claims on db$i" "$(values "Jane Doe" --url "https://$NETWORK$i:18180")" 42; done
  expect "nodes with the name" "$(nodes_that_hold "Jane Doe")" "db1 db2 db3"
}
after_erasures() {
  expect "nodes with the name" "$(nodes_that_hold "Jane Doe")" ""
  expect "erased claims" "$(values "Jane Doe")" ""
  expect backups "$(compgen -G 'backups/stemedb-backup-*' | wc -l)" 2
}

after_which_log_store() {
  expect "the logs" "$(basename -a machines/db[123]/var/lib/stemedb/raft* | xargs)" "raft.db raft-wal raft.db"
}

before_upgrade() {
  old_format=$(format current)
  echo "$NEXT_VERSION" > stemedb.deb
}
after_upgrade() { expect "the format" "$(format current)" "$old_format"; }

after_raising_the_cluster_version() {
  values Ledger --url "https://${NETWORK}1:18180" > /dev/null # a linearizable read lets db1 catch up
  expect "the format" "$(format current)" $((old_format + 1))
}

# The drill of docs/runbooks/standby.md.

after_setting_up_the_standby() {
  expect voters "$(voters)" "db1 db2 db3"
  members="1 2 3 9"
}

after_watching_the_lag() {
  eventually says '^stemedb_sync_lag_seconds{peer="standby"} [0-7]\(\.[0-9]*\)\?$' stemectl metrics --url "https://${NETWORK}1:18180"
}

# The link fails first, and then the site.
before_taking_over() {
  old_cluster=$(cluster_id)
  cp cluster/client.conf old-client.conf
  stemectl table before.csv --verdicts
  ssh standby systemctl stop stemedb
  claim Late 1
  for node in "${nodes[@]}"; do ssh "$node" stop_node KILL 137; done
  ssh standby systemctl start stemedb
}
after_taking_over() {
  members=9
  [ "$(cluster_id)" != "$old_cluster" ]
  expect voters "$(voters)" standby
  stemectl table after.csv --verdicts
  cmp before.csv <(grep -v "Meanwhile taking_over" after.csv)
  expect_servers standby
  expect "the write that did not reach the standby" "$(values Late)" ""
}

before_keeping_the_old_cluster_from_returning() {
  old_node=(--client-file old-client.conf --url "https://${NETWORK}1:18180")
  for node in "${nodes[@]}"; do ssh "$node" systemctl start stemedb; done
  eventually claim Astray 1 "${old_node[@]}"
  eventually says "another cluster" cat machines/db1/journal
  expect "what the old cluster has taken" "$(values Astray "${old_node[@]}")" 1
  expect "what the new cluster has of it" "$(values Astray)" ""
  expect voters "$(voters)" standby
}
after_keeping_the_old_cluster_from_returning() {
  stemectl cluster wait
  refused "verification failed" openssl verify -CAfile cluster/ca.pem machines/db1/etc/stemedb/node.pem
}
