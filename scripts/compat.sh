#!/usr/bin/env bash
# Holds today's code to what the newest released version offers to other programs
# (api/testdata/released): the exported names of its Go packages, by apidiff at a
# pinned version, and its HTTP API. Fails on whatever would break a program.
set -euo pipefail

cd "$(dirname "$0")/.."
version=v0.0.0-20261211212107-2c960c75c82f
tool=$PWD/.cache/apidiff-$version/apidiff
[ -x "$tool" ] || GOBIN=$(dirname "$tool") go install "golang.org/x/exp/cmd/apidiff@$version"

status=0
for package in assertion lens client api/v1 api/export api/receipt; do
  # apidiff ends with 0 whatever it finds.
  changes=$("$tool" -incompatible "api/testdata/released/${package//\//-}.export" "github.com/stemedb/stemedb/$package")
  if [ -n "$changes" ]; then
    printf '%s is not what was released:\n%s\n' "$package" "$changes" >&2
    status=1
  fi
done
go test -vet=off -run '^TestReleasedRoutes$' ./api || status=1
exit "$status"
