#!/usr/bin/env bash
# GET /v1/skeptic: one value is unanimous, two that are equally supported contest
# the question as far as possible. The demonstration corpus has a real dispute.
source "$(dirname "$0")/node.sh"

start
at=$(date +%s)
claim alice --subject Zelvatide --predicate nausea_rate --value 15.8 --class Clinical --source one --confidence 0.9 --timestamp "$at" >/dev/null
answer=$(get '/v1/skeptic?subject=Zelvatide&predicate=nausea_rate')
same "the status of one value" "$(field status <<<"$answer")" Unanimous
same "its conflict score" "$(field conflict_score <<<"$answer")" 0
claim bob --subject Zelvatide --predicate nausea_rate --value 44.2 --class Clinical --source two --confidence 0.9 --timestamp "$at" >/dev/null
answer=$(get '/v1/skeptic?subject=Zelvatide&predicate=nausea_rate')
same "the status of two values" "$(field status <<<"$answer")" Contested
same "their conflict score" "$(field conflict_score <<<"$answer")" 1
same "the share of each" "$(field share <<<"$answer")" 0.5
bin/pharma-ingest --with-conflicts --keyring "$work/keys" --api-url "$url" >"$work/ingest" || fail "pharma-ingest: $(tail -n 3 "$work/ingest")"
answer=$(get '/v1/skeptic?subject=Semaglutide&predicate=nausea_rate')
grep -q '"verdict":"disputed"' <<<"$answer" || fail "the corpus has no dispute on Semaglutide nausea_rate: $answer"
score=$(field conflict_score <<<"$answer")
awk -v score="$score" 'BEGIN { exit !(score > 0) }' || fail "the conflict score of Semaglutide nausea_rate is $score"
echo "one value: Unanimous, 0; two of equal support: Contested, 1; Semaglutide nausea_rate in the corpus: disputed, $score"
