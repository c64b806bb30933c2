#!/bin/sh
# Brings the table "cells" in the SQLite file $1 up to date with the resolved table.
set -eu
since=$(sqlite3 "$1" "
  CREATE TABLE IF NOT EXISTS cells (key, predicate, value, PRIMARY KEY (key, predicate));
  CREATE TABLE IF NOT EXISTS position AS SELECT 0 AS second;
  SELECT second FROM position")
now=$(date +%s)
changes_since() { stemectl answer diff --from "@$1" --to "@$now" --exact-csv -o changes.csv; }

# A diff fails if it would lack a change, such as an erasure.
if ! changes_since "$since"; then
  echo "Loading the whole table again." >&2
  since=0
  changes_since 0
fi

sqlite3 -bail "$1" >/dev/null <<EOF
PRAGMA secure_delete = ON;
BEGIN;
.import --csv changes.csv changes
DELETE FROM cells WHERE $since = 0 OR (key, predicate) IN (SELECT key, predicate FROM changes);
INSERT INTO cells SELECT key, predicate, value_after FROM changes WHERE verdict <> 'none';
UPDATE position SET second = $now;
DROP TABLE changes;
COMMIT;
EOF
