#!/bin/sh
set -e

# On removal dpkg passes "remove" and rpm 0. An upgrade leaves the node running.
case $1 in remove | 0) ;; *) exit 0 ;; esac

set -- stemedb-backup.timer stemedb-backup-log.timer stemedb-retention.timer stemedb.service
if [ -d /run/systemd/system ]; then
  systemctl stop "$@" stemedb-backup.service stemedb-backup-log.service stemedb-retention.service || true
fi
if command -v systemctl >/dev/null; then
  systemctl --quiet --no-reload disable "$@" || true
fi
