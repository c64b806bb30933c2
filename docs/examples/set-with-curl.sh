#!/usr/bin/env bash
# Sets a shop's price for a product, with curl and openssl (3.0 or later) alone.
# Usage: set-with-curl.sh KEY_FILE SHOP SUBJECT PRICE
# It reads STEMEDB_URL, which is one address, and STEMEDB_API_KEY. The arguments go into JSON as they are.
set -euo pipefail

key=${1:?usage: set-with-curl.sh KEY_FILE SHOP SUBJECT PRICE}
message=$(mktemp)
trap 'rm -f "$message"' EXIT

hex() { od -An -v -tx1 | tr -d ' \n'; }
unhex() { printf "$(sed 's/../\\x&/g')"; }
post() {
  curl -sS --fail-with-body --retry 5 -H "X-API-Key: ${STEMEDB_API_KEY:-}" -H 'Content-Type: application/json' \
    -d "$2" "${STEMEDB_URL:-http://127.0.0.1:18180}$1"
}

# The two marks make it a `set`: the value replaces all earlier ones, and is a new event even if it was stated before.
claim=$(
  cat <<JSON
"subject": "$3", "predicate": "price", "object": {"type": "Number", "value": $4},
"source": "$2", "source_class": "Observational", "confidence": 1, "timestamp": $(date +%s),
"source_metadata": {"stemedb:complete": true, "stemedb:event": "$(openssl rand -hex 8)"}
JSON
)

# The node says which bytes to sign.
prepared=$(post /v1/assert/prepare "{$claim}") || { echo "$prepared" >&2; exit 1; }
sed -n 's/.*"sign": *"\([0-9a-f]*\)".*/\1/p' <<< "$prepared" | unhex > "$message"
signature=$(openssl pkeyutl -sign -rawin -inkey "$key" -in "$message" | hex)
agent=$(openssl pkey -in "$key" -pubout -outform DER | tail -c 32 | hex)

post /v1/assert "{$claim, \"signatures\": [{\"agent_id\": \"$agent\", \"signature\": \"$signature\"}]}"
