# shellcheck shell=sh
# Sets up the environment in which Go builds this module. The Makefile and every script that runs Go
# source it from the root of the repository. So can you, in sh, bash or zsh: . scripts/go-env.sh

# github.com/cockroachdb/swiss, which Pebble needs, does not compile with Go 1.28 or later. Such a Go is
# told to use the toolchain of scripts/go-version, which it downloads once. An older Go is left alone.
if [ -z "${GOTOOLCHAIN:-}" ]; then
  go_minor=$("${GO:-go}" env GOVERSION | sed -n 's/^[a-z ]*go1\.\([0-9]*\).*/\1/p')
  if [ "${go_minor:-0}" -ge 28 ]; then
    GOTOOLCHAIN=go$(cat scripts/go-version)
    export GOTOOLCHAIN
  fi
fi

# Programs, tests and tools are built alike, so that each dependency is compiled once. They are linked
# without debug information, so the compiler need not write any. The user's own flags come last, and win.
GOFLAGS=$("${GO:-go}" env GOFLAGS)
case $GOFLAGS in
  *"-trimpath -gcflags=all=-dwarf=false"*) ;;
  *) GOFLAGS="-trimpath -gcflags=all=-dwarf=false $GOFLAGS" ;;
esac
export GOFLAGS CGO_ENABLED=0
