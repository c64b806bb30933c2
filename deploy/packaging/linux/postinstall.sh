#!/bin/sh
# Starts and restarts nothing. New machines would each form their own cluster, and
# unattended upgrades could take a majority down at once.
set -e

# lock gives a new installation a root key, and hands it to the node and the backup timers. The packaged
# settings files cannot name it, because an upgrade would then lock out the clients of a node without keys.
lock() {
  cd /etc/stemedb
  umask 027
  if [ ! -s root.key ]; then # one that an earlier installation has left still opens its data
    od -An -N32 -tx1 /dev/urandom | tr -d ' \n' >root.key
    echo >>root.key
    chgrp stemedb root.key
  fi

  settings=$(sed 's/^# without API keys\./# with API keys./' settings.env)
  printf '%s\n' "$settings" STEMEDB_ROOT_API_KEY_FILE=/etc/stemedb/root.key >settings.env

  if ! grep -q ^STEMEDB_API_KEY= backup.env; then
    settings=$(sed '/^#STEMEDB_API_KEY=$/d' backup.env)
    { printf '%s\nSTEMEDB_API_KEY=' "$settings" && cat root.key; } >backup.env # never an argument, which others can list
  fi
}

# On a new installation dpkg passes "configure" without a version, and rpm 1.
# Settings that were put here beforehand may have decided already.
case $1:${2-} in configure: | 1:)
  if ! grep -Eq '^STEMEDB_(AUTH_ENABLED|ROOT_API_KEY|ROOT_API_KEY_FILE|JOIN|CONFIG)=' /etc/stemedb/settings.env; then
    lock
    echo "The first API key is in /etc/stemedb/root.key. As root, run: export STEMEDB_API_KEY=\$(cat /etc/stemedb/root.key)"
  fi ;;
esac

if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || true
  if systemctl --quiet is-active stemedb.service; then
    echo "StemeDB still runs the previous version. One node at a time, run: systemctl restart stemedb"
    exit 0
  fi
fi
echo "StemeDB is installed. For a node of a cluster, run: stemedb setup BUNDLE"
echo "For a single node, check /etc/stemedb/settings.env, then run: systemctl enable --now stemedb"
