#!/usr/bin/env bash
# test-dist.sh [GO TEST FLAGS]: builds a release for this machine's platform and
# installs each part of it in a container. Needs a Docker engine, and root on Debian
# the first time: the container's image is made from Debian's packages, not pulled.
set -euo pipefail

cd "$(dirname "$0")/.."
packages=systemd,curl,man-db,rpm,kubernetes-client
name=debian-$(cksum <<<"$packages" | cut -d' ' -f1)
root=.cache/$name.tar
export DEBIAN_IMAGE=stemedb-test/$name

missing=()
[ -e "$root" ] || command -v mmdebstrap >/dev/null || missing+=(mmdebstrap)
command -v gpg-agent >/dev/null || missing+=(gpg gpg-agent)
if [ "${#missing[@]}" -gt 0 ]; then
  apt-get update -qq
  apt-get install -y -qq --no-install-recommends "${missing[@]}"
fi
if [ ! -e "$root" ]; then
  mkdir -p .cache
  mmdebstrap --quiet --mode=unshare --variant=apt --format=tar --include="$packages" bookworm "$root.partial"
  mv "$root.partial" "$root"
fi
docker image inspect "$DEBIAN_IMAGE" >/dev/null 2>&1 || docker import "$root" "$DEBIAN_IMAGE" >/dev/null

go -C deploy/packaging test -vet=off -count=1 -timeout 20m "$@" ./...
