#!/bin/sh
# Starts and restarts nothing. New machines would each form their own cluster, and
# unattended upgrades could take a majority down at once.
set -e

if [ -d /run/systemd/system ]; then
  systemctl daemon-reload || true
  if systemctl --quiet is-active stemedb.service; then
    echo "StemeDB still runs the previous version. One node at a time, run: systemctl restart stemedb"
    exit 0
  fi
fi
echo "StemeDB is installed. For a node of a cluster, run: stemedb setup BUNDLE"
echo "For a single node, check /etc/stemedb/settings.env, then run: systemctl enable --now stemedb"
