#!/usr/bin/env bash
# Compares the code with what each released version offers to other programs
# (api/testdata/released): the exported names of its Go packages, its HTTP API, and the names of
# its commands, flags, settings, MCP tools and metrics. Fails on whatever would break a program.
set -euo pipefail

cd "$(dirname "$0")/.."
. scripts/go-env.sh
scripts/tool.sh apidiff

status=0
for record in api/testdata/released/*/*.export; do
  package=$(basename "$record" .export | tr - /)
  # apidiff ends with 0 whatever it finds.
  changes=$(.cache/apidiff/apidiff -incompatible "$record" "github.com/stemedb/stemedb/$package")
  if [ -n "$changes" ]; then
    printf '%s is not what was released in %s:\n%s\n' "$package" "$(basename "$(dirname "$record")")" "$changes" >&2
    status=1
  fi
done
go test -vet=off -run '^TestReleased(Routes|Names)$' ./api ./tests/compat || status=1
exit "$status"
