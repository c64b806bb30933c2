#!/usr/bin/env bash
# Writes the Python SDK's types from api/httpapi/schemas.json and its repeated parameters from /openapi.json, or with --check fails if
# they are out of date. `make generate` puts the generator on the PATH.
set -euo pipefail

cd "$(dirname "$0")/../sdk/python"
printf '{"openapi":"3.1.0","components":{"schemas":%s}}' "$(cat ../../api/httpapi/schemas.json)" |
  datamodel-codegen --output src/stemedb/types.py "$@" || {
  echo "sdk/python/src/stemedb/types.py does not match api/httpapi/schemas.json: run make generate" >&2
  exit 1
}

parameters=$(python3 ../../scripts/python-parameters.py ../../bin/stemedb)
if [[ ${1:-} != --check ]]; then
  echo "$parameters" > src/stemedb/_parameters.py
elif [[ $parameters != "$(cat src/stemedb/_parameters.py)" ]]; then
  echo "sdk/python/src/stemedb/_parameters.py does not match /openapi.json: run make generate" >&2
  exit 1
fi
