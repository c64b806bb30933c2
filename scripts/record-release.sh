#!/usr/bin/env bash
# record-release.sh VERSION COMMIT
# Records what a released version offers to other programs in api/testdata/released/VERSION.
# It needs the tools that `make test-sdk` installs, and the ports of `stemedb dev`.
set -euo pipefail

[ $# -eq 2 ] || { echo "usage: $0 VERSION COMMIT" >&2; exit 2; }
cd "$(dirname "$0")/.."
# shellcheck source=scripts/apidiff.sh
. scripts/apidiff.sh
root=$PWD
record=$root/api/testdata/released/$1
source=$(mktemp -d)
node=
trap '[ -z "$node" ] || { kill "$node"; wait "$node"; }; rm -rf "$source"' EXIT
git archive "$2" | tar -x -C "$source"
mkdir -p "$record"

cd "$source"
for package in $released_packages; do
  "$apidiff" -w "$record/${package//\//-}.export" "github.com/stemedb/stemedb/$package"
done
go build -buildvcs=false -o bin/ ./cmd/...
bin/stemedb dev --nodes 1 >/dev/null 2>&1 &
node=$!
curl -fsS --retry 60 --retry-delay 1 --retry-all-errors http://localhost:18180/openapi.json | gzip -9n >"$record/openapi.json.gz"

cd "$root"
go test -vet=off -run '^TestReleasedNames$' ./tests/compat -source "$source" -record "$record/names.txt"
PYTHONPATH=$source/sdk/python/src .cache/sdk-python/bin/python sdk/python/tests/test_released.py >"$record/python.txt"
ln -s "$root/sdk/typescript/node_modules" "$source/sdk/typescript/"
npm --prefix sdk/typescript run -s build:dev
node sdk/typescript/build/scripts/names.js "$source/sdk/typescript" >"$record/typescript.txt"
