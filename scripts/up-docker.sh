#!/usr/bin/env bash
# Starts docker-compose.yml, waits until the cluster is healthy, says how to use it, and then starts
# Grafana. `make up-docker` builds the image and the programs first, and takes these variables:
#
#   WAIT=120     the seconds to wait for the cluster, and then for Grafana
#   GRAFANA=no   leaves Grafana out
set -euo pipefail

cd "$(dirname "$0")/.."
. scripts/compose.sh

limit=${WAIT:-120}
if ! [[ $limit =~ ^[1-9][0-9]*$ ]]; then
  echo "WAIT must be a number of seconds, not '$limit'" >&2
  exit 2
fi
case ${GRAFANA:-yes} in
  yes | true | 1) grafana=true ;;
  no | false | 0) grafana=false ;;
  *) echo "GRAFANA must be yes or no, not '$GRAFANA'" >&2; exit 2 ;;
esac

find_compose
stop="${compose[*]}${COMPOSE_PROJECT_NAME:+ -p $COMPOSE_PROJECT_NAME} --profile grafana --profile alertmanager down"

host=$(compose_variable STEMEDB_BIND)
case $host in
  127.0.0.1 | 0.0.0.0 | "[::]" | "[::1]") host=localhost; scripts/compose-secrets.sh ;;
  *) scripts/compose-secrets.sh "$host" ;;
esac
url=https://$host:$(compose_variable STEMEDB_HTTPS_PORT)
secrets=$(cd "$(compose_variable STEMEDB_SECRETS)" && pwd)

"${compose[@]}" up -d

echo "Waiting up to $limit s for the cluster."
if ! reasons=$(STEMEDB_API_KEY=$(cat "$secrets/root-api-key") \
  bin/stemectl cluster wait --url "$url" --ca "$secrets/http-ca.pem" --timeout "${limit}s" 2>&1); then
  "${compose[@]}" ps >&2 || true
  cat >&2 <<END
$reasons

The cluster is not healthy, and its containers were left running. WAIT=SECONDS waits longer.
To see why: ${compose[*]} logs --tail=50
To stop it: $stop
END
  exit 1
fi

quoted_secrets=$(printf %q "$secrets")
cat <<END

The cluster is healthy.
  API and console       $url
  HAProxy's statistics  http://localhost:$(compose_variable STEMEDB_STATS_PORT)
  Prometheus            http://localhost:$(compose_variable STEMEDB_PROMETHEUS_PORT)

To use it with bin/stemectl:
  export STEMEDB_URL=$url STEMECTL_CA=$quoted_secrets/http-ca.pem STEMEDB_API_KEY=\$(cat $quoted_secrets/root-api-key)

To stop it and keep its data:
  $stop

END
$grafana || exit 0

grafana_url=http://localhost:$(compose_variable STEMEDB_GRAFANA_PORT)
start_grafana() {
  "${compose[@]}" --profile grafana up -d --quiet-pull grafana || return 1

  local deadline=$((SECONDS + limit))
  until curl --fail --silent --noproxy localhost --max-time 5 --output /dev/null "$grafana_url/api/health"; do
    if [ "$SECONDS" -ge "$deadline" ]; then
      echo "Grafana has not answered for $limit s. To see why: ${compose[*]} --profile grafana logs grafana" >&2
      return 1
    fi
    sleep 1
  done
}

echo "Starting Grafana. To leave it out, run: make up-docker GRAFANA=no"
if start_grafana; then
  echo "The dashboard is at $grafana_url/d/stemedb-overview. Sign in as admin, with the password in $secrets/grafana-password."
else
  echo "Warning: Grafana has not started. The cluster works without it." >&2
fi
