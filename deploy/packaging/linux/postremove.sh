#!/bin/sh
# Data, backups and the user that owns them stay, even after a purge.
set -e

if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || true
fi
