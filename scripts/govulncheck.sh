#!/usr/bin/env bash
# Looks for known vulnerabilities that the module can reach, and fails on findings that are not accepted. Where the
# database of vulnerabilities cannot be reached, it says so and ends with 0 without building the tool.
set -euo pipefail

cd "$(dirname "$0")/.."
database=https://vuln.go.dev

# These mark all of Echo 4, but concern its RealIP and its middleware. tests/architecture checks that we use neither.
accepted='GO-2026-6872|GO-2026-6875'

# Any answer will do. If it is an error, govulncheck gets it too, and fails.
if ! reason=$(curl --silent --show-error --head --max-time 20 --output /dev/null "$database/index/db.json" 2>&1); then
  echo "SKIPPED: the vulnerability database cannot be reached, so nothing was checked ($reason)" >&2
  exit 0
fi
. scripts/go-env.sh
scripts/tool.sh govulncheck

status=0
report=$(.cache/govulncheck/govulncheck -db "$database" ./...) || status=$?
printf '%s\n' "$report"

# govulncheck cannot accept an advisory itself. It ends with 3 if it has findings, and numbers them in its report.
found=$(sed -n 's/^Vulnerability #[0-9]*: //p' <<<"$report")
if [ "$status" -ne 3 ] || [ -z "$found" ]; then
  exit "$status"
fi
if others=$(grep -Evx "$accepted" <<<"$found"); then
  echo "Not accepted: ${others//$'\n'/ }. Update the module, or scripts/go-version for Go's own library." >&2
  exit "$status"
fi
echo "Accepted, for the reasons in scripts/govulncheck.sh: ${found//$'\n'/ }"
