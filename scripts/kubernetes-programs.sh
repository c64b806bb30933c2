#!/usr/bin/env bash
# Puts the programs of a one-node Kubernetes into .cache/kubernetes/bin for `make test-kubernetes`, without
# installing them. They come from conda-forge and from Debian 12, and take about 600 MB.
set -euo pipefail

cd "$(dirname "$0")/.."
cache=$PWD/.cache/kubernetes
from_conda=(kubernetes-{server,node,client}=1.34.3 etcd=3.4.16 coredns=1.8.4)
from_debian=('containerd=1.6.*' 'runc=1.1.*' 'containernetworking-plugins=1.1.*' 'catatonit=0.1.*')

for program in ip nft iptables unshare nsenter findmnt openssl curl; do
  command -v $program > /dev/null && continue
  echo "$program is missing: apt-get install iproute2 nftables iptables util-linux libseccomp2 openssl curl" >&2
  exit 1
done

wanted="${from_conda[*]} ${from_debian[*]}"
if [ -e "$cache/versions" ] && [ "$(cat "$cache/versions")" = "$wanted" ]; then
  exit
fi
if ! command -v micromamba > /dev/null; then
  echo "micromamba is missing: install it, because Kubernetes comes from conda-forge" >&2
  exit 1
fi

rm -rf "$cache"
mkdir -p "$cache/bin" "$cache/debian"
micromamba create --quiet --yes --prefix "$cache/conda" --override-channels --channel conda-forge "${from_conda[@]}"
cp -L "$cache"/conda/bin/{etcd,coredns,kubectl,kubelet,kube-{apiserver,controller-manager,scheduler,proxy}} "$cache/bin"

cd "$cache/debian"
apt-get update -qq
apt-get download -qq -o APT::Sandbox::User=root "${from_debian[@]}"
for package in *.deb; do
  dpkg-deb -x "$package" .
done
cp -L usr/bin/{containerd,containerd-shim-runc-v2,ctr,catatonit} usr/sbin/runc usr/lib/cni/{bridge,host-local,loopback} "$cache/bin"

cd "$cache"
chmod 755 bin/*
rm -rf conda debian
echo "$wanted" > versions
