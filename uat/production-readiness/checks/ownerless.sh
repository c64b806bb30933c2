#!/usr/bin/env bash
# The claim of docs/reference/signing.md whose agent id and signature are zeros is refused with
# its own code, alone and in a batch, and is not stored.
source "$(dirname "$0")/node.sh"

start
sed -n '/^### Keys that nobody owns/,/^## /p' docs/reference/signing.md | sed -n '/^```json/,/^```/p' | sed '/^```/d' | tr -d '\n' >"$work/claim"
[ -s "$work/claim" ] || fail "docs/reference/signing.md has no test vector of a key that nobody owns"
refused=$(curl -sS -w '%{http_code}' -H 'Content-Type: application/json' --data-binary "@$work/claim" "$url/v1/assert")
same "the status of a claim that nobody signed" "${refused: -3}" 400
same "the code of a claim that nobody signed" "$(field code <<<"$refused")" agent_ownerless
batch=$(curl -sS -H 'Content-Type: application/x-ndjson' --data-binary "@$work/claim" "$url/v1/assert/batch")
same "the code of its line in a batch" "$(field code <<<"$batch")" agent_ownerless
same "the number of claims" "$(get /v1/health | field assertions_count)" 0
echo "a claim that nobody signed is refused as agent_ownerless"
