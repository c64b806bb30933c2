# What happens before each section of docs/operate/production.md and of the procedures that follow it, and what must hold after it.

begin() {
  echo "=== $1 (${SECONDS}s)"
  "before_$1"
}

end() { # SECTION STATUS
  expect "the status of $1" "$2" 0
  "after_$1"
}

backups() { stemectl backup list --dir s3://backups/stemedb "$@"; }
has_full_backup() { says " full  *$(cluster_id | cut -c 1-8)" backups; }
clock_is_past() { [ "$(date +%s)" -gt "$1" ]; }
backed_up_past() { [ "$(backups -o json | sed -nE 's/.*"committed_at": ([0-9]+).*/\1/p' | tail -n 1)" -gt "$1" ]; }

# Whatever a bundle holds, no node may fall back on the default endpoint.
name_the_endpoint() {
  for node in db1 db2 db3; do ssh $node "echo AWS_ENDPOINT_URL=$BUCKET_ENDPOINT >> etc/stemedb/settings.env"; done
}

before_start_the_cluster() {
  echo "$THIS_VERSION" > stemedb.deb
  for node in db1 db2 db3; do scp stemedb.deb $node: && ssh $node apt-get install -y ./stemedb.deb; done
  name_the_endpoint
  printf '%s\n' "AWS_ENDPOINT_URL=$BUCKET_ENDPOINT" AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test-secret > bucket.env
  stemectl keys generate agent.pem
}
after_start_the_cluster() { expect "the voters" "$(voters)" "db1 db2 db3"; }

before_check_the_backups() { eventually has_full_backup; }
after_check_the_backups() { refused "is encrypted" stemectl backup verify --dir s3://backups/stemedb; }

before_connecting() { :; }
after_connecting() { :; }

# The nodes still have their first bundles. The tests of package bundle have certificates that have really expired.
before_if_they_have_expired() { before_certificates; }
after_if_they_have_expired() { expect_renewed; }

# The schedule gets faster, two claims are written, and all machines are lost.
before_preparing_new_machines() {
  stemedb prepare cluster --backup-url s3://backups/stemedb --set backup-log-interval=1s
  for node in db1 db2 db3; do ssh $node stemedb setup --settings-dir etc/stemedb - < cluster/$node.bundle; done

  claim Ledger 1
  moment=$(date +%s)
  eventually clock_is_past "$moment"
  claim Ledger 2
  eventually backed_up_past "$moment"
  backup=$(backups | awk '$2 == "log" {name = $1} END {print name}')

  for node in db1 db2 db3; do ssh $node stop_node KILL 137; done
  rm -r machines
}
after_preparing_new_machines() {
  expect "nodes that were started" "$(compgen -G 'machines/*/pid' || true)" ""
  name_the_endpoint
}

before_restoring_a_cluster() { :; }
after_restoring_a_cluster() {
  expect "the restored claims" "$(values Ledger)" 1
  eventually has_full_backup
}

# The first renewal after a restore restarts no node either.
after_certificates() {
  expect_renewed
  for node in db1 db2 db3; do ssh $node systemctl stop stemedb; done
  expect "the files with the identity" "$(holders "$(cat cluster/backup-identity.txt)" cluster machines)" cluster/backup-identity.txt
}
