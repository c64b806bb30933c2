#!/bin/sh
# Brings the table "cells" in the SQLite file $1 up to date with the resolved table.
set -eu
since=$(sqlite3 "$1" "
  CREATE TABLE IF NOT EXISTS cells (key, predicate, value, PRIMARY KEY (key, predicate));
  CREATE TABLE IF NOT EXISTS position AS SELECT 0 AS second;
  SELECT second FROM position")
now=$(date +%s)
stemectl answer diff --from "@$since" --to "@$now" --exact-csv -o changes.csv
sqlite3 -bail "$1" <<EOF
BEGIN;
.import --csv changes.csv changes
DELETE FROM cells WHERE (key, predicate) IN (SELECT key, predicate FROM changes);
INSERT INTO cells SELECT key, predicate, value_after FROM changes WHERE verdict <> 'none';
UPDATE position SET second = $now;
DROP TABLE changes;
COMMIT;
EOF
