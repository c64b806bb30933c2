#!/usr/bin/env bash
# Runs every row of the checklist in uat/production-readiness/README.md, writes a
# dated Markdown report to results/ there, and updates the tables
# on that page. Exit code 0: every row is green. 1: a row is red. 2: the
# command line is wrong, or the checklist could not run.
#
#   scripts/verify-production-readiness.sh [--row NAME]... [--list] [--self-test] [--page]
#       [--hour] [--load-duration 30s] [--results FOLDER] [--verbose]
#
# --hour runs 1,000 writes a second on three nodes for an hour, instead of the checklist.
# --self-test puts a fault into a copy of the tree for each row and sees the row's
# own command notice it; it writes no report. Needs what `make test-system` needs, strace
# and, for the row alerts, Debian's apt-get. Nothing else should run meanwhile: the
# load rows have time limits, and the row port takes 127.0.0.1:18180.
set -euo pipefail

cd "$(dirname "$0")/.."
. scripts/go-env.sh
case ${1:-} in -h | --help) sed -n '2,/^set/s/^# \{0,1\}//p' "$0"; exit 0 ;; esac
mkdir -p bin
go build -ldflags=-s -o bin/verify-production-readiness ./tests/readiness/cmd # not go run: it would not pass a signal on
exec bin/verify-production-readiness "$@"
