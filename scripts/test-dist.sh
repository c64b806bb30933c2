#!/usr/bin/env bash
# test-dist.sh [GO TEST FLAGS]: builds a release for this machine's platform and
# installs each part of it in a container. Needs a Docker engine, and root on Debian
# the first time: the container's image is made from Debian's packages, not pulled.
set -euo pipefail

cd "$(dirname "$0")/.."
. scripts/go-env.sh
# shellcheck source=scripts/cached.sh
. scripts/cached.sh
packages=systemd,curl,man-db,rpm,kubernetes-client
DEBIAN_IMAGE=stemedb-test/debian-$(cksum <<<"$packages" | cut -d' ' -f1)
export DEBIAN_IMAGE

apt_install() {
  apt-get update -qq
  apt-get install -y -qq --no-install-recommends "$@"
}
bootstrap() { # folder
  command -v mmdebstrap >/dev/null || apt_install mmdebstrap
  mmdebstrap --quiet --mode=unshare --variant=apt --format=tar --include="$packages" bookworm >"$1/root.tar"
}

command -v gpg-agent >/dev/null || apt_install gpg gpg-agent
cached debian-image "bookworm $packages" bootstrap
docker image inspect "$DEBIAN_IMAGE" >/dev/null 2>&1 || docker import .cache/debian-image/root.tar "$DEBIAN_IMAGE" >/dev/null

go -C deploy/packaging test -vet=off -count=1 -timeout 20m "$@" ./...
