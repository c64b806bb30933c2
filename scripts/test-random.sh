#!/usr/bin/env bash
# Runs the property tests, the laws of answers and a storm with a new seed, or with the one given. `make test`
# always tries the same inputs; this looks for failures among the others.
set -euo pipefail

cd "$(dirname "$0")/.."
. scripts/go-env.sh
seed=${1:-0}
checks=${2:-100}
if ! [[ $seed =~ ^(0|[1-9][0-9]*)$ && $checks =~ ^[1-9][0-9]*$ ]]; then
  echo "the seed ($seed) must be a whole number, and the number of checks ($checks) a positive one" >&2
  exit 2
fi
[ "$seed" != 0 ] || seed=$((RANDOM << 15 | RANDOM | 1))

say_seed() { echo "The seed is $seed. To repeat this run: make test-random SEED=$seed CHECKS=$checks"; }
say_seed
trap say_seed EXIT

packages=$(go list -f '{{.ImportPath}} {{.TestImports}} {{.XTestImports}}' ./... | awk '/pgregory.net\/rapid/ {print $1}')
# -count=1, because go test does not know that a cached result depends on these variables.
# shellcheck disable=SC2086 # a list
RAPID_SEED=$seed RAPID_CHECKS=$checks go test -vet=off -count=1 -timeout 0 $packages
go test -vet=off -count=1 -timeout 0 ./tests/laws -seed "$seed" -runs "$checks"
make --no-print-directory storm SEED="$seed"
