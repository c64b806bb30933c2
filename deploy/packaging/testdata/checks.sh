# shellcheck shell=bash
# Sourced by the scripts beside it. They run in a container that has the release in
# /dist and a later, signed one in /next.
set -euxo pipefail
cd /root

# says TEXT COMMAND...: the command succeeds and prints the text.
says() {
  local output
  output=$("${@:2}") && grep -qF -- "$1" <<<"$output"
}

fails() { ! "$@"; }

eventually() {
  local deadline=$((SECONDS + 120))
  until "$@"; do
    [ "$SECONDS" -lt "$deadline" ] || return 1
    sleep 0.5
  done
}

use_root_key() {
  STEMEDB_API_KEY=$(cat /etc/stemedb/root.key)
  export STEMEDB_API_KEY
  stemectl cluster wait
}

# import_well NAME: two surveys that disagree.
import_well() {
  printf 'well,survey,depth\n%s,spring,41.5\n%s,autumn,44.5\n' "$1" "$1" >wells.csv
  stemectl import wells.csv --subject-column well --source-column survey --value-columns depth
}

knows_well() { says Contested stemectl skeptic --subject "$1" --predicate depth; }
