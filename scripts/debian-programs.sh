#!/usr/bin/env bash
# Unpacks HAProxy, nginx, Prometheus and Alertmanager with their libraries from Debian's
# packages into .cache/debian/, one root each, without installing them: `.ci/run` checks
# rules, tests the load balancers and runs containers where no image can be pulled. Debian 12.
set -euo pipefail

cd "$(dirname "$0")/.."
# shellcheck source=scripts/cached.sh
. scripts/cached.sh
libraries=(libc6 libgcc-s1)
declare -A packages=(
  [haproxy]="haproxy=2.6.* liblua5.3-0 libopentracing1 libopentracing-c-wrapper0 libpcre2-8-0 libssl3 libsystemd0
    libcap2 libcrypt1 libgcrypt20 libgpg-error0 liblz4-1 liblzma5 libzstd1 libstdc++6 zlib1g"
  [nginx]="nginx=1.22.* libcrypt1 libpcre2-8-0 libssl3 zlib1g"
  [prometheus]="prometheus=2.42.*"
  [alertmanager]="prometheus-alertmanager=0.25.*"
)
updated=$(mktemp)
trap 'rm -f "$updated"' EXIT

unpack() { # packages, folder
  # The lists may be missing or old, so they are fetched before the first package.
  if [ ! -s "$updated" ]; then
    apt-get update -qq
    echo yes >"$updated"
  fi
  cd "$2"
  # shellcheck disable=SC2086 # words
  apt-get download -qq -o APT::Sandbox::User=root $1
  for package in *.deb; do
    dpkg-deb -x "$package" root
  done
  rm -rf ./*.deb root/usr/share/{doc,man}
}

for program in "${!packages[@]}"; do
  wanted="${packages[$program]} ${libraries[*]}"
  cached "debian/$program" "$wanted" unpack "$wanted"
done
.cache/debian/prometheus/root/usr/bin/promtool --version 2>&1 | head -1
