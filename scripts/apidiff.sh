# shellcheck shell=bash disable=SC2034
# Sourced from the root of the repository. Installs apidiff at a pinned version.
apidiff_version=v0.0.0-20261211212107-2c960c75c82f
apidiff=$PWD/.cache/apidiff-$apidiff_version/apidiff
[ -x "$apidiff" ] || GOBIN=$(dirname "$apidiff") go install "golang.org/x/exp/cmd/apidiff@$apidiff_version"
