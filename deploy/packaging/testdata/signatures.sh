# shellcheck shell=bash
. /testdata/checks.sh || exit

cd /next
gpgv --keyring ./public.gpg SHA256SUMS.asc SHA256SUMS
fails gpgv --keyring ./public.gpg SHA256SUMS.asc /dist/SHA256SUMS
sha256sum --check --strict SHA256SUMS

fails rpmkeys --checksig ./*.rpm
rpmkeys --import public.asc
says 'digests signatures OK' rpmkeys --checksig ./*.rpm
