# shellcheck shell=bash
# Starts systemd in a container. The units' sandboxes need CAP_SYS_ADMIN, so it must be
# kept from configuring the kernel that it shares with the host.
set -eu
test $$ = 1 # never outside a container
test ! -w /proc/sys/kernel/core_pattern

# Boot into an empty target, and drop all that a service would pull in from early boot.
rm -r {/etc,/lib}/systemd/system/*.wants /lib/systemd/system-generators
printf '[Unit]\nRequires=systemd-journald.service\n' >/etc/systemd/system/test.target
systemctl mask systemd-{udevd,sysctl,modules-load,binfmt,remount-fs,random-seed,pstore,timesyncd,logind}.service \
  systemd-journald-audit.socket modprobe@.service getty.target
echo ReadKMsg=no >>/etc/systemd/journald.conf

# Within the container's cgroup namespace, this shows only its own group.
umount --recursive /sys/fs/cgroup
mount -t cgroup2 none /sys/fs/cgroup
test -e /sys/fs/cgroup/cgroup.type # which the root group lacks
container=docker exec /lib/systemd/systemd --unit=test.target
