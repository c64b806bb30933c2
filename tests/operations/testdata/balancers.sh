# Debian's HAProxy and nginx with the files of deploy/, on the machine lb. Their addresses and paths are changed,
# and health checks and connections get more time, so that a busy machine does not make all nodes look dead.

programs=$CHECKOUT/.cache/debian
balancers= # their URLs, while they run

debian() { # PROGRAM ARGUMENT...
  local root=$programs/$1/root
  exec "$root/lib64/ld-linux-x86-64.so.2" --library-path "$root/lib/x86_64-linux-gnu:$root/usr/lib/x86_64-linux-gnu" "$root/usr/sbin/$1" "${@:2}"
}

start_balancers() { # AUTHORITY_OF_THE_NODES
  local lb=~/machines/lb
  local paths="s#10\.0\.0\.#$NETWORK#; s#/etc/ssl/stemedb-ca.pem#$1#"
  sed -E "$paths; s#/etc/haproxy#$lb#; s#bind :443#bind ${NETWORK}10:18443#; s#127.0.0.1:#${NETWORK}10:#; /^ +(user|group) /d" \
    "$CHECKOUT/deploy/haproxy/haproxy-tls.cfg" | sed -E 's/(timeout (check|connect)) .*/\1 30s/; s/ inter 1s/ inter 5s/' > "$lb/haproxy.cfg"
  {
    echo "daemon off; master_process off; pid $lb/nginx.pid; error_log stderr; events {} http { access_log off;"
    for kind in client_body proxy fastcgi uwsgi scgi; do echo "${kind}_temp_path $lb/$kind;"; done
    sed "$paths; s#/etc/nginx/tls#$lb#; s#listen 443#listen ${NETWORK}10:18444#; s#connect_timeout 1s#connect_timeout 30s#" "$CHECKOUT/deploy/nginx/stemedb.conf"
    echo "}"
  } > "$lb/nginx.conf"
  debian haproxy -db -f "$lb/haproxy.cfg" >> "$lb/journal" 2>&1 &
  balancer_processes=$!
  debian nginx -e stderr -p "$lb" -c "$lb/nginx.conf" >> "$lb/journal" 2>&1 &
  balancer_processes+=" $!"
  balancers="https://${NETWORK}10:18443 https://${NETWORK}10:18444"
  for url in $balancers; do eventually says 404 status_of "$url/metrics"; done
}

stop_balancers() {
  # shellcheck disable=SC2086 # a list
  kill $balancer_processes && { wait $balancer_processes || true; }
  balancers=
}

front() { curl -sS --cacert machines/lb/ca.pem "$@"; }
status_of() { front -o answer -w '%{http_code}' "$@"; }
write_through() { STEMECTL_CLIENT_FILE= write_claim --url "$1" --ca machines/lb/ca.pem --api-key "$(secret app-key.txt)"; }

test_balancers() {
  if [ ! -e "$programs/haproxy/.complete" ] || [ ! -e "$programs/nginx/.complete" ]; then
    [ -z "$CI" ] || fail "scripts/debian-programs.sh has not run"
    echo "the load balancers are not tested: run scripts/debian-programs.sh first"
    return
  fi
  stemedb certs ca --out machines/lb
  stemedb certs node --ca machines/lb --name db.example.com --host "${NETWORK}10" --out machines/lb
  cat machines/lb/db.example.com{,-key}.pem > machines/lb/stemedb.pem

  start_balancers ~/machines/lb/ca.pem # which has not signed the nodes' certificates
  for url in $balancers; do says '^50[23]$' status_of "$url/livez" || fail "$url trusts nodes of another authority"; done
  stop_balancers

  start_balancers ~/machines/lb/etc/ssl/stemedb-ca.pem
  awk 'BEGIN { print "well,remark"; for (i = 0; i < 2500; i++) printf "well %d,%4200d\n", i, i }' > large.csv
  for url in $balancers; do
    curl -svN --cacert machines/lb/ca.pem -H "X-API-Key: $(admin_key)" "$url/v1/watch?subject=Ledger" > events 2> headers &
    eventually grep -qs event-stream headers
    write_through "$url"
    eventually grep -q "$(tail -n 1 acknowledged)" events
    kill $! && rm headers
    eventually says 200 status_of -H "X-API-Key: $(admin_key)" "$url/v1/search?q=Ledger"

    # The console refuses forms unless the node recognises its own origin.
    expect "signing in at $url" "$(status_of -c cookies -H "Origin: $url" -d "key=$(admin_key)" "$url/console/sign-in")" 303
    expect "an import of 10 MB at $url" "$(status_of -b cookies -H "Origin: $url" -F file=@large.csv "$url/console/import")" 200
    grep -q remark answer
  done
}

test_balancers_without_a_node() {
  [ -n "$balancers" ] || return 0
  for url in $balancers; do
    for _ in 1 2 3 4; do expect "a probe at $url" "$(status_of "$url/livez")" 200; done
    write_through "$url"
  done
  test_balancers_without_a_majority
  stop_balancers
}

# db3 is lost already, so db1 is left alone.
test_balancers_without_a_majority() {
  local url key="X-API-Key: $(admin_key)"
  ssh db2 stop_node KILL 137
  eventually says not_ready curl -sS --cacert cluster/ca.pem "https://${NETWORK}1:18180/readyz"
  eventually says '^nodes,db1,.*,\(NOLB\|DOWN\),' curl -sS "http://${NETWORK}10:18404/;csv"
  for url in $balancers; do
    for _ in 1 2 3; do
      expect "a default read at $url" "$(status_of -H "$key" "$url/v1/query?subject=Ledger")" 503
      grep -q '"no_leader"' answer || fail "$url does not pass on the node's error: $(cat answer)"
      expect "a local read at $url" "$(status_of -H "$key" "$url/v1/query?subject=Ledger&consistency=local")" 200
    done
  done
  ssh db2 systemctl start stemedb
  for url in $balancers; do eventually says 200 status_of -H "$key" "$url/v1/query?subject=Ledger"; done
}
