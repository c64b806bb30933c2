#!/usr/bin/env bash
# compile.sh ARGUMENTS OF GO BUILD: is go build, but reports its progress if much has to be compiled.
set -euo pipefail

# With -v, Go names each package that it compiles. Any other line is a message.
# GOGC: the compiler has a small heap, which Go would collect many times a second.
compiled=0
GOGC=300 "${GO:-go}" build -v "$@" 2>&1 | while IFS= read -r line; do
  if [[ $line == *[[:space:]:]* ]]; then
    printf '%s\n' "$line" >&2
  elif ((++compiled % 100 == 0)); then
    echo "Compiled $compiled packages in $SECONDS s. A first build has about 1,000." >&2
  fi
done
