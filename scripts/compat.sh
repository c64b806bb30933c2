#!/usr/bin/env bash
# Compares the code with what the previous release offers to other programs (api/httpapi/testdata/released): its HTTP API,
# its Go client, and its commands, flags, settings, MCP tools and metrics. Fails on any break that is not intended.
set -euo pipefail

cd "$(dirname "$0")/.."
. scripts/go-env.sh
go test -vet=off -run '^TestReleased' ./api/httpapi ./tests/compat
