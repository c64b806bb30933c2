#!/usr/bin/env bash
# tool.sh NAME...: makes tools available as .cache/NAME. Their versions are pinned, so that a new
# release of a linter cannot turn an old commit red.
set -euo pipefail

cd "$(dirname "$0")/.."
if command -v "${GO:-go}" >/dev/null; then . scripts/go-env.sh; fi # the Python tools need no Go
# shellcheck source=scripts/cached.sh
. scripts/cached.sh

# A tool that reads Go code must be built by the version of Go that the code is compiled with.
go_tool() { cached "$1" "$2 $(go env GOVERSION)" go_install "$2"; }
go_install() {
  echo "Building $1. This is done once for all clones." >&2
  GOBIN=$2 go install -ldflags=-s "$1"
}

# An environment refers to its interpreter by path, so each interpreter gets its own.
python_tools() {
  local interpreter
  interpreter=$(python3 -c 'import sys; print(sys.base_prefix, sys.version)')
  cached "$1" "$interpreter $(cat "$2")" pip_install "$2"
}
pip_install() {
  echo "Installing $1. This is done once for all clones." >&2
  python3 -m venv "$2"
  "$2/bin/pip" install --quiet --no-compile --disable-pip-version-check -r "$1"
}

build_etcd() { go build -C tests/bench/etcd -ldflags=-s -o "$1/etcd" .; }

for name in "$@"; do
  case $name in
    actionlint) go_tool "$name" github.com/rhysd/actionlint/cmd/actionlint@v1.7.12 ;;
    golangci-lint) go_tool "$name" github.com/golangci/golangci-lint/v2/cmd/golangci-lint@v2.16.0 ;;
    govulncheck) go_tool "$name" golang.org/x/vuln/cmd/govulncheck@v1.11.0 ;;
    etcd) cached "$name" "$(go env GOVERSION; cat tests/bench/etcd/*)" build_etcd ;;
    sdk-python) python_tools "$name" sdk/python/requirements-dev.txt ;;
    site-tools) python_tools "$name" docs/site/requirements.txt ;;
    *) echo "tool.sh: there is no tool called $name; this script lists them" >&2; exit 2 ;;
  esac
done
