#!/usr/bin/env bash
# record-release.sh VERSION COMMIT
# Records what a release offers to other programs in api/httpapi/testdata/released/VERSION, in place of the previous one.
# It needs the tools that `make test-sdk` installs. It starts a node on PORT, by default 18180.
set -euo pipefail

port=${PORT:-18180}

[ $# -eq 2 ] || { echo "usage: $0 VERSION COMMIT" >&2; exit 2; }
cd "$(dirname "$0")/.."
. scripts/go-env.sh
root=$PWD
record=$root/api/httpapi/testdata/released/$1
source=$(mktemp -d)
node=
trap '[ -z "$node" ] || { kill "$node"; wait "$node"; }; rm -rf "$source"' EXIT
git archive "$2" | tar -x -C "$source"
rm -rf api/httpapi/testdata/released/*/
mkdir "$record"
: >api/httpapi/testdata/released/breaks.txt

cd "$source"
go build -buildvcs=false -ldflags=-s -o bin/ ./cmd/...
bin/stemedb dev --nodes 1 --base-port "$port" >node.log 2>&1 &
node=$!
# Waiting for the port instead could record the document of another node that listens there.
until grep -qs '^ready ' node.log; do
  kill -0 "$node" 2>/dev/null || { node=; cat node.log >&2; exit 1; }
  sleep 0.2
done
curl -fsS "http://127.0.0.1:$port/openapi.json" | gzip -9n >"$record/openapi.json.gz"

cd "$root"
go test -vet=off -run '^TestReleased(Go)?Names$' ./tests/compat -source "$source" -record "$record"
PYTHONPATH=$source/sdk/python/src .cache/sdk-python/bin/python sdk/python/tests/test_released.py >"$record/python.txt"
ln -s "$root/sdk/typescript/node_modules" "$source/sdk/typescript/"
npm --prefix sdk/typescript run -s build:dev
node sdk/typescript/build/scripts/names.js "$source/sdk/typescript" >"$record/typescript.txt"
