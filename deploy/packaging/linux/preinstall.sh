#!/bin/sh
# The user must exist before its folders are unpacked.
set -e

getent group stemedb >/dev/null || groupadd --system stemedb
getent passwd stemedb >/dev/null ||
  useradd --system --gid stemedb --home-dir /var/lib/stemedb --shell /usr/sbin/nologin --comment StemeDB stemedb
