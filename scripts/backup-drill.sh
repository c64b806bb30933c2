#!/usr/bin/env bash
# A full drill: backups of three nodes under a write load, the last one restored
# as a new cluster, and the two compared: digest, count, each claim of the load,
# random claims, what lenses answer. Prints times, sizes, and what a backup does to
# the p99 of writes. With 100,000 claims or more, it fails if the last 50,000 cost the
# nodes more than twice the processor time of the first. Everything is started here
# and removed at the end.
#
#   scripts/backup-drill.sh [--claims 500000] [--writers 4] [--rounds 5] [--samples 500]
#                           [--quiet 3s] [--max-ratio 0] [--compare 50000]
set -euo pipefail

cd "$(dirname "$0")/.."
. scripts/go-env.sh
mkdir -p bin
go build -ldflags=-s -o bin/ ./tests/bench # not go run: it would not pass a signal on
exec bin/bench backup-drill "$@"
