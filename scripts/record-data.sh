#!/usr/bin/env bash
# record-data.sh VERSION
# Records what a released version stores, such as 0.9, for the tests of all later versions.
# It builds the version from its commit in tests/testkit/versions, or from the checkout while it has none.
# See tests/clustertest/testdata/recorded/README.md.
set -euo pipefail

[ $# -eq 1 ] || { echo "usage: $0 VERSION" >&2; exit 2; }
cd "$(dirname "$0")/.."
. scripts/go-env.sh

go test ./tests/clustertest -count=1 -run '^TestEveryReleaseIsRecorded$' -record "$1"
go test ./tests/clustertest -count=1 -run "^TestOld/^$1\$"
go test ./api/receipt -count=1 -run '^TestReceiptsOfReleasesVerify$'
