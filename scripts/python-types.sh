#!/usr/bin/env bash
# Writes the Python SDK's types from api/schemas.json, or with --check fails if
# they are out of date. `make sdk-python-types` puts the generator on the PATH.
set -euo pipefail

cd "$(dirname "$0")/../sdk/python"
printf '{"openapi":"3.1.0","components":{"schemas":%s}}' "$(cat ../../api/schemas.json)" |
  datamodel-codegen --output src/stemedb/types.py "$@" || {
  echo "sdk/python/src/stemedb/types.py does not match api/schemas.json: run make sdk-python-types" >&2
  exit 1
}
