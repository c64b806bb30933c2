#!/usr/bin/env bash
# Takes a backup into a new folder stemedb-backup-YYYYMMDD-HHMMSS (UTC):
#
#   scripts/backup-stemedb.sh [--output DIR] [--wal-only] [--recipient AGE] [--allow-unencrypted]
#                             [--url URL] [--api-key KEY] [--ca FILE] [--data-dir DIR]
#
# A running cluster is backed up through the API of the node at --url (STEMEDB_URL,
# default http://localhost:18180) with an admin API key (STEMEDB_API_KEY). Where no node
# answers there, and a data directory is given (--data-dir, STEMEDB_DATA_DIR), its
# files are: those of a node that is stopped. A node that answers for another database
# than the one in that directory is refused.
#
#   --output DIR   folder of backups, ./backups by default, or s3://BUCKET/PREFIX
#   --wal-only     only the log after the last backup in that folder. If the log
#                  cannot continue the backups there: says why, and takes a full
#                  backup. With nothing new in the log: says so, and exits with 0
#   --recipient AGE      encrypt the backup for this age recipient; may be repeated
#   --allow-unencrypted  without --recipient, write it even next to encrypted backups
#
# docs/operate/backup.md has the rest. The exit codes are those of stemectl, or of stemedb.
set -euo pipefail

here=$(cd "$(dirname "$0")/.." && pwd)
tool() {
  if [ -x "$here/bin/$1" ]; then
    echo "$here/bin/$1"
  else
    command -v "$1" || { echo "$0: $1 is neither in $here/bin nor in PATH: run make build" >&2; return 1; }
  fi
}
usage() { sed -n '2,/^set /s/^# \{0,1\}//p' "$0"; }

output=./backups
# Each list begins with its command, because bash 3.2 takes an empty array for an unset variable.
probe=(live)
online=(backup create)
offline=(backup)
recipients=
data=${STEMEDB_DATA_DIR:-}
while [ $# -gt 0 ]; do
  case $1 in
    --wal-only) online+=(--log-only); offline+=(--log-only); shift; continue ;;
    --allow-unencrypted) online+=("$1"); offline+=(--backup-allow-unencrypted); shift; continue ;;
    -h|--help) usage; exit 0 ;;
    --output|--recipient|--url|--api-key|--ca|--data-dir) ;;
    *) echo "$0: $1 is not known" >&2; usage >&2; exit 2 ;;
  esac
  [ $# -gt 1 ] || { echo "$0: $1 needs a value" >&2; exit 2; }
  case $1 in
    --output) output=$2 ;;
    --recipient) recipients=${recipients:+$recipients,}$2 ;;
    --data-dir) [ -n "$2" ] || { echo "$0: --data-dir is empty: name a data directory, or leave it out" >&2; exit 2; }; data=$2 ;;
    *) probe+=("$1" "$2"); online+=("$1" "$2") ;;
  esac
  shift 2
done
if [ -n "$recipients" ]; then
  online+=(--recipient "$recipients")
  offline+=(--backup-age-recipients "$recipients")
fi

stemectl=$(tool stemectl)
if [ -z "$data" ]; then
  exec "$stemectl" "${online[@]}" --dir "$output"
fi
# A node that answers at all is asked, also one that is not ready: it says why.
if "$stemectl" "${probe[@]}" >/dev/null 2>&1; then
  cluster=$(sed -n 's/.*"cluster_id":"\([^"]*\)".*/\1/p' "$data/node.json") || true
  if [ -z "$cluster" ]; then
    echo "$0: $data/node.json does not say which database is in $data: run this as its owner, or give no data directory to back up the node that answers" >&2
    exit 1
  fi

  status=0
  "$stemectl" "${online[@]}" --dir "$output" --cluster-id "$cluster" || status=$?
  if [ "$status" -ne 0 ]; then
    echo "$0: $data holds the cluster $cluster: if the node that answers serves another, give the right --url, or run: stemedb backup --data-dir $data" >&2
  fi
  exit "$status"
fi
stemedb=$(tool stemedb)
echo "no node answers: backing up the files of the stopped node in $data" >&2
exec "$stemedb" "${offline[@]}" --data-dir "$data" --output "$output"
