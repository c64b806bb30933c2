#!/usr/bin/env bash
# Runs every fuzz target of the module, or those in one folder, for a time, one after the
# other: a search for new inputs. The known ones run with the ordinary tests.
set -euo pipefail

cd "$(dirname "$0")/.."
. scripts/go-env.sh
time=${1:-5s}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
output=$work/output
corpus=$(go env GOCACHE)/fuzz/$(go list -m)

# Whose coverage guides the search. Instrumenting the dependencies takes minutes, which a
# short search does not repay.
case ${2:-all} in
  all) instrument=-fuzz=. ;;
  module) instrument="-gcflags=$(go list -m)/...=-d=libfuzzer -dwarf=false" ;;
  *) echo "usage: fuzz.sh [TIME [all|module [FOLDER]]]" >&2; exit 2 ;;
esac

targets=0
while read -r package; do
  # Built once for all targets of a package: linking takes longer than a short search.
  go test -c -vet=off -ldflags=-w "$instrument" -o "$work/fuzz.test" "./$package"
  while read -r target; do
    echo "--- $package $target"
    # On a busy machine go test sometimes fails because the time is over, without
    # an input that fails.
    if ! (cd "$package" && "$work/fuzz.test" -test.run '^$' -test.fuzz "^$target\$" -test.fuzztime "$time" \
      -test.fuzzcachedir "$corpus/$package" </dev/null) 2>&1 | tee "$output"; then
      grep -q '^ *context deadline exceeded$' "$output" && ! grep -q 'Failing input written\|panic:\|_test\.go:' "$output" || exit 1
    fi
    targets=$((targets + 1))
  done < <(sed -n 's/^func \(Fuzz[A-Za-z0-9_]*\)(.*/\1/p' "$package"/*_test.go)
done < <(git ls-files --cached --others --exclude-standard "${3:-.}/*_test.go" | xargs grep -l '^func Fuzz' | xargs -n 1 dirname | sort -u)

echo "$targets fuzz targets, $time each: no failing input found"
