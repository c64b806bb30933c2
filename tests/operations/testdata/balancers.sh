# Debian's HAProxy and nginx on the machine lb, with the files that `stemedb prepare` writes. Only their
# paths, their user and the addresses that they listen on are changed.

programs=$CHECKOUT/.cache/debian
haproxy_url=https://${NETWORK}10:18443
nginx_url=https://${NETWORK}10:18444
balancers= # their URLs, once they run

debian() { # PROGRAM ARGUMENT...
  local root=$programs/$1/root
  exec "$root/lib64/ld-linux-x86-64.so.2" --library-path "$root/lib/x86_64-linux-gnu:$root/usr/lib/x86_64-linux-gnu" "$root/usr/sbin/$1" "${@:2}"
}

has_programs() { [ -e "$programs/haproxy/.complete" ] && [ -e "$programs/nginx/.complete" ]; }

install_balancers() {
  ssh lb mkdir -p etc/ssl etc/haproxy
  if ! has_programs; then
    [ -z "$CI" ] || fail "scripts/debian-programs.sh has not run"
    echo "the load balancers are not tested: run scripts/debian-programs.sh first"
    return
  fi
  stemedb certs ca --out machines/lb
  stemedb certs node --ca machines/lb --name db.example.com --host "${NETWORK}10" --out machines/lb
  cat machines/lb/db.example.com{,-key}.pem > machines/lb/etc/haproxy/stemedb.pem
  stemectl keys create --name meanwhile --role write > writer-key.txt
  balancers="$haproxy_url $nginx_url"
}

# reload_balancers runs on lb. A new HAProxy takes over from the old one, as under systemd. The page
# has commands only for HAProxy, so nginx gets its file and is restarted at the same moments.
reload_balancers() {
  has_programs || return 0
  local old
  old=$(cat haproxy.pid 2> /dev/null || true)
  sed -E "s#/etc/#$PWD/etc/#; s#bind :443#bind ${NETWORK}10:18443#; s#127.0.0.1:18404#${NETWORK}10:18404#; /^ +(user|group) /d" etc/haproxy/haproxy.cfg > haproxy.cfg
  debian haproxy -db -f haproxy.cfg ${old:+-sf "$old"} < /dev/null >> journal 2>&1 &
  echo $! > haproxy.pid

  if [ -e nginx.pid ]; then
    kill "$(cat nginx.pid)"
    eventually refuses_connections "$nginx_url"
  fi
  {
    echo "daemon off; master_process off; pid $PWD/nginx.pid; error_log stderr; events {} http { access_log off;"
    for kind in client_body proxy fastcgi uwsgi scgi; do echo "${kind}_temp_path $PWD/$kind;"; done
    sed "s#/etc/ssl#$PWD/etc/ssl#; s#/etc/nginx/tls#$PWD#; s#/var/log/nginx#$PWD#; s#listen 443#listen ${NETWORK}10:18444#" ~/cluster/nginx.conf
    echo "}"
  } > nginx.conf
  debian nginx -e stderr -p "$PWD" -c "$PWD/nginx.conf" < /dev/null >> journal 2>&1 &
  eventually says "pid $(cat haproxy.pid)\b" statistics
  eventually says 404 status_of "$nginx_url/metrics"
}

front() { curl -sS --cacert ~/machines/lb/ca.pem "$@"; }
status_of() { front -o answer -w '%{http_code}' "$@"; }
refuses_connections() { ! front "$1/metrics" > /dev/null 2>&1; }
statistics() { curl -sS "http://${NETWORK}10:18404/${1:-}"; }
servers_in_use() { statistics ";csv" | awk -F, '$1 == "nodes" && $2 !~ /:alive|BACKEND/ && $18 ~ /^UP/ {print $2}' | xargs; }
expect_servers() { [ -z "$balancers" ] || eventually says "^$1\$" servers_in_use; }

through() { # URL COMMAND...
  STEMECTL_CLIENT_FILE= "${@:2}" --url "$1" --ca machines/lb/ca.pem --api-key "$(secret writer-key.txt)"
}
write_through() { through "$1" write_claim; }

# start_writer writes through HAProxy until stop_writer, with the SDK's default retries.
start_writer() { # NAME
  [ -n "$balancers" ] || return 0
  written_subject="Meanwhile $1"
  rm -f writer-stop writer-errors
  : > written
  (
    for ((value = 1; ; value++)); do
      if through "$haproxy_url" claim "$written_subject" $value > /dev/null 2> writer-output; then
        echo $value >> written
      else
        cat writer-output >> writer-errors
      fi
      for _ in 1 2 3 4 5 6; do
        [ ! -e writer-stop ] || exit 0
        sleep 0.05
      done
    done
  ) &
  writer=$!
}

# stop_writer checks that every write has succeeded and is there, unless the whole cluster was stopped on purpose.
stop_writer() { # SECTION
  [ -n "$balancers" ] || return 0
  touch writer-stop
  wait "$writer"
  case $1 in restoring_a_cluster | taking_over | keeping_the_old_cluster_from_returning) return ;; esac
  [ ! -e writer-errors ] || fail "writes through HAProxy failed: $(cat writer-errors)"
  expect "the claims that were written through HAProxy" "$(values "$written_subject")" "$(sort written)"
  echo "$(wc -l < written) writes through HAProxy meanwhile"
}

test_balancers() {
  [ -n "$balancers" ] || return 0
  ssh lb 'cp ca.pem etc/ssl/stemedb-ca.pem && reload_balancers' # which has not signed the nodes' certificates
  for url in $balancers; do says '^50[23]$' status_of "$url/livez" || fail "$url trusts nodes of another authority"; done
  update_balancer
  expect_servers "db1 db2 db3"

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
}

# db3 is lost already, so db1 is left alone.
test_balancers_without_a_majority() {
  local url key="X-API-Key: $(admin_key)"
  ssh db2 stop_node KILL 137
  eventually says not_ready curl -sS --cacert cluster/ca.pem "https://${NETWORK}1:18180/readyz"
  eventually says '^nodes,db1,.*,\(NOLB\|DOWN\),' statistics ";csv"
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
