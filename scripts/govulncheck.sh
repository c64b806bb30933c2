#!/usr/bin/env bash
# Looks for known vulnerabilities that the module can reach, and fails on findings. Where the
# database of vulnerabilities cannot be reached, it says so and ends with 0 without building the tool.
set -euo pipefail

cd "$(dirname "$0")/.."
database=https://vuln.go.dev

# Any answer will do. If it is an error, govulncheck gets it too, and fails.
if ! reason=$(curl --silent --show-error --head --max-time 20 --output /dev/null "$database/index/db.json" 2>&1); then
  echo "SKIPPED: the vulnerability database cannot be reached, so nothing was checked ($reason)" >&2
  exit 0
fi
. scripts/go-env.sh
scripts/tool.sh govulncheck
.cache/govulncheck/govulncheck -db "$database" ./...
