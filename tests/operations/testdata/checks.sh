# What happens before each section of docs/operate/operations.md, and what must hold after it.

begin() {
  echo "=== $1 (${SECONDS}s)"
  if declare -F "before_$1" > /dev/null; then "before_$1"; fi
}

# After every section the cluster takes writes, and each node has all that were acknowledged.
end() { # SECTION STATUS
  expect "the status of $1" "$2" 0
  "after_$1"
  unset -f "after_$1"
  write_claim
  for i in 1 2 3; do
    expect "the claims on db$i" "$(values Ledger --url "https://$NETWORK$i:18180")" "$(sort acknowledged)"
  done
}

finish() {
  expect "checks without a section" "$(compgen -A function after_ || true)" ""
  for node in $nodes; do ssh "$node" systemctl stop stemedb; done
}

expect() { [ "$2" = "$3" ] || fail "$1: got '$2', want '$3'"; }

refused() { # MESSAGE COMMAND...
  if "${@:2}" > refusal 2>&1; then fail "${*:2} succeeded"; fi
  grep -q "$1" refusal || fail "${*:2} does not say '$1': $(cat refusal)"
}

claim() { # SUBJECT VALUE
  stemectl assert --key agent.pem --subject "$1" --predicate entry --number "$2" \
    --source "page $2" --class Expert --confidence 0.9
}

write_claim() {
  local value=$((7001 + $(wc -l < acknowledged)))
  claim Ledger $value > /dev/null || fail "a write was refused"
  echo $value >> acknowledged
}

values() { stemectl query -o json --limit 1000 --subject "$@" | sed -nE 's/.*"value": ([0-9]+).*/\1/p' | sort; }
voters() { stemectl cluster members | awk '$2 == "alive" && $3 == "voter" {print $1}' | sort | xargs; }
cluster_id() { stemectl cluster status | awk '$1 == "cluster" {print $2}'; }
format() { stemectl cluster status -o json | sed -nE "s/.*\"$1\": ([0-9]+).*/\\1/p"; } # current or possible
secret() { awk '$1 == "secret" {print $2}' "$1"; }

before_first_start() {
  echo "$THIS_VERSION" > stemedb.deb
  stemectl keys generate agent.pem
  touch acknowledged
}
after_first_start() {
  expect voters "$(voters)" "db1 db2 db3"
  refused api_key_missing stemectl --api-key= subjects
  STEMEDB_API_KEY=$(secret app-key.txt) write_claim
}

after_adding_nodes() {
  stemectl cluster wait # the page has only asked the new nodes
  expect voters "$(voters)" "db1 db2 db3 db4 db5"
}

before_removing_nodes() { stemectl cluster transfer db5; }
after_removing_nodes() { expect voters "$(voters)" "db1 db2 db3"; }

before_a_machine_is_lost() {
  ssh db3 stop_node KILL 137
  rm -r machines/db3
  write_claim
  refused "gave up waiting" stemectl cluster wait --timeout 1s
}
after_a_machine_is_lost() { expect voters "$(voters)" "db1 db2 db3"; }

after_backups() { cp acknowledged backed-up; }

before_restore() { old_cluster=$(cluster_id); }
after_restore() {
  [ "$(cluster_id)" != "$old_cluster" ]
  expect voters "$(voters)" "db1 db2 db3"
  expect "the restored claims" "$(values Ledger)" "$(cat backed-up)"
  cp backed-up acknowledged
}

after_api_keys() {
  [ "$STEMEDB_API_KEY" != "$(cat old-root-keys.txt)" ]
  STEMEDB_API_KEY=$(cat old-root-keys.txt) write_claim
  for i in 1 2 3; do # a node that accepts the new secret refuses the old one
    stemectl --api-key "$(secret new-app-key.txt)" --url "https://$NETWORK$i:18180" subjects > /dev/null
    refused forbidden stemectl --api-key "$(secret new-app-key.txt)" --url "https://$NETWORK$i:18180" cluster wait
    refused api_key_ stemectl --api-key "$(secret app-key.txt)" --url "https://$NETWORK$i:18180" subjects
  done
  STEMEDB_API_KEY=$(secret new-app-key.txt) write_claim
}

served_certificate() { openssl s_client -connect "$NETWORK$1:18180" < /dev/null 2> /dev/null | sed -n '/BEGIN CERT/,/END CERT/p'; }
before_certificates() { old_certificate=$(served_certificate 1); }
after_certificates() {
  [ "$(served_certificate 1)" != "$old_certificate" ]
  for i in 1 2 3; do
    expect "the certificate of db$i" "$(served_certificate $i)" "$(openssl x509 -in ca/nodes/db$i.pem)"
  done
}

after_the_certificate_authority() {
  refused "unknown authority" stemectl --ca old-ca/ca.pem ready
  for node in $nodes; do cmp ca/ca.pem "machines/$node/etc/stemedb/ca.pem"; done
}

before_the_gossip_key() { old_gossip_key=$(cat gossip.key); }
after_the_gossip_key() {
  expect "files with the old key" "$(grep -l "$old_gossip_key" machines/db[123]/etc/stemedb/* || true)" ""
  expect voters "$(voters)" "db1 db2 db3"
}

# Raft logs are not compressed, so grep finds a name there. tests/clustertest searches the other files.
nodes_that_hold() { { grep -rl "$1" machines/db[123]/var || true; } | cut -d/ -f2 | sort -u | xargs; }
before_erasure() {
  claim "Jane Doe" 42
  for i in 1 2 3; do expect "the claims on db$i" "$(values "Jane Doe" --url "https://$NETWORK$i:18180")" 42; done
  expect "nodes with the name" "$(nodes_that_hold "Jane Doe")" "db1 db2 db3"
}
after_erasure() {
  expect "nodes with the name" "$(nodes_that_hold "Jane Doe")" ""
  expect "erased claims" "$(values "Jane Doe")" ""
  expect backups "$(compgen -G 'backups/stemedb-backup-*' | wc -l)" 2
}

after_which_log_store() {
  expect "the logs" "$(basename -a machines/db[123]/var/lib/stemedb/raft* | xargs)" "raft-wal raft.db raft-wal"
}

before_upgrade() {
  old_format=$(format current)
  echo "$NEXT_VERSION" > stemedb.deb
}
after_upgrade() { expect "the format" "$(format current)" "$old_format"; }

after_raising_the_format() {
  values Ledger --url "https://${NETWORK}1:18180" > /dev/null # a linearizable read lets db1 catch up
  expect "the format" "$(format current)" $((old_format + 1))
}
