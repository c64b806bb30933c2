#!/usr/bin/env bash
# Puts the programs of a one-node Kubernetes into .cache/kubernetes/bin for `make test-kubernetes`, without
# installing them. They come from conda-forge and from Debian 12, and take about 600 MB. With --check, it
# only finds out whether this machine can run the test.
set -euo pipefail

cd "$(dirname "$0")/.."
# shellcheck source=scripts/cached.sh
. scripts/cached.sh
from_conda=(kubernetes-{server,node,client}=1.34.3 etcd=3.4.16 coredns=1.8.4)
from_debian=('containerd=1.6.*' 'runc=1.1.*' 'containernetworking-plugins=1.1.*' 'catatonit=0.1.*')

# lacking prints the first thing that the test needs and this machine lacks, if there is one.
lacking() {
  local program
  [ "$(id -u)" = 0 ] || { echo "it needs root"; return; }
  grep -qs '^VERSION_CODENAME=bookworm$' /etc/os-release || { echo "it needs Debian 12"; return; }
  for program in ip nft iptables unshare nsenter findmnt openssl curl; do
    command -v $program > /dev/null && continue
    echo "$program is missing: apt-get install iproute2 nftables iptables util-linux libseccomp2 openssl curl"
    return
  done
  command -v micromamba > /dev/null || { echo "it needs micromamba, since Kubernetes comes from conda-forge"; return; }
  findmnt --types cgroup2 --options rw > /dev/null || { echo "it needs cgroups of version 2"; return; }
  unshare --user true 2> /dev/null || echo "it needs user namespaces"
}

reason=$(lacking)
if [ -n "$reason" ]; then
  echo "this machine cannot run Kubernetes: $reason" >&2
  exit 1
fi
[ "${1:-}" != --check ] || exit 0

fetch() { # folder
  cd "$1"
  mkdir bin debian
  micromamba create --quiet --yes --prefix "$1/conda" --override-channels --channel conda-forge "${from_conda[@]}"
  cp -L conda/bin/{etcd,coredns,kubectl,kubelet,kube-{apiserver,controller-manager,scheduler,proxy}} bin

  cd debian
  apt-get update -qq
  apt-get download -qq -o APT::Sandbox::User=root "${from_debian[@]}"
  for package in *.deb; do
    dpkg-deb -x "$package" .
  done
  cp -L usr/bin/{containerd,containerd-shim-runc-v2,ctr,catatonit} usr/sbin/runc usr/lib/cni/{bridge,host-local,loopback} ../bin

  cd ..
  chmod 755 bin/*
  rm -rf conda debian
}

cached kubernetes "${from_conda[*]} ${from_debian[*]}" fetch
