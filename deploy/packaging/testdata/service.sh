# shellcheck shell=bash
# service.sh deb|rpm: the life of an installation under systemd.
. /testdata/checks.sh || exit
trap '[ $? = 0 ] || journalctl --no-pager --lines 20' EXIT

if [ "$1" = deb ]; then
  install_from() { apt-get install -y "$1"/*.deb; }
  remove() { apt-get purge -y stemedb; }
else
  install_from() { rpm --upgrade --nodeps "$1"/*.rpm; } # rpm does not know what dpkg has installed
  remove() { rpm --erase stemedb; }
fi
serves_version() { curl -fsS http://localhost:18180/metrics | grep "^stemedb_build_info.*,version=\"$1\""; }
nothing_runs() {
  local units=(stemedb.service stemedb-backup.timer stemedb-backup-log.timer)
  fails systemctl is-active "${units[@]}"
  test -z "$(find /etc/systemd/system -path '*.wants/stemedb*')"
}
status_for() { setpriv --reuid "$1" curl -s -o /dev/null -w '%{http_code}' "http://localhost:18180$2"; }
eventually systemctl is-active test.target

: Installing starts nothing.
install_from /dist
nothing_runs
says 'root:stemedb 640' stat -c '%U:%G %a' /etc/stemedb/backup.env
says 'stemedb 700' stat -c '%U %a' /var/lib/stemedb
says --bootstrap-expect man stemedb-serve
says stemectl bash -c '. /usr/share/bash-completion/completions/stemectl; complete -p'

: Start, import, ask. Only the holder of the new root key gets in.
says 'root:stemedb 640' stat -c '%U:%G %a' /etc/stemedb/root.key /etc/stemedb/settings.env
systemctl enable --now stemedb
use_root_key
import_well North
says 401 status_for nobody /v1/subjects
says 401 status_for root /v1/subjects
knows_well North
stemectl export wells.xlsx
stemectl import wells.xlsx --subject-column subject --source-column source_hash --predicate copied --object-column value --keep-last
says 44.5 stemectl skeptic --subject North --predicate copied

: Without API keys the node serves only its own user and root, although its unit forbids netlink.
echo STEMEDB_AUTH_ENABLED=false >>/etc/stemedb/settings.env
systemctl restart stemedb
eventually says 200 status_for nobody /readyz
says 200 status_for nobody /metrics
says 403 status_for nobody /v1/subjects
says 200 status_for stemedb /v1/subjects
says '<form' curl -fsS -H 'Accept: text/html' http://localhost:18180/
says 44.5 curl -fsS 'http://localhost:18180/console/question?subject=North&predicate=depth'

: The hardening is in force. systemd skips parts of it where a container forbids them.
process=/proc/$(systemctl show --value -p MainPID stemedb)
grep -P "^Uid:\t$(id -u stemedb)\t" "$process/status"
grep -P '^CapBnd:\t0+$' "$process/status"
grep ' / / ro[, ]' "$process/mountinfo"
fails cmp -s "$process/uid_map" /proc/1/uid_map
test "$(grep Seccomp_filters "$process/status")" != "$(grep Seccomp_filters /proc/1/status)"

: An upgrade keeps settings and data, and leaves the restart to the operator.
echo '# edited' >>/etc/stemedb/settings.env
says 'systemctl restart stemedb' install_from /next
grep edited /etc/stemedb/settings.env
test "$(grep -c ROOT_API_KEY /etc/stemedb/settings.env)" = 1
serves_version() { curl -fsS http://localhost:18180/metrics | grep "^stemedb_build_info.*,version=\"$1\""; }
systemctl is-enabled stemedb
systemctl restart stemedb
eventually serves_version 1.2.0
knows_well North

: The settings for a cluster, with TLS and API keys.
stemedb certs ca --out ca
stemedb certs node --ca ca --name node1 --host localhost --host 127.0.0.1 --out node1
head -c 32 /dev/urandom | sha256sum | cut -c-64 >gossip.key
install -m 640 -g stemedb node1/* gossip.key /etc/stemedb/
sed 's/=db1.*/=localhost/; s/EXPECT=3/EXPECT=1/' /usr/share/stemedb/cluster.env >/etc/stemedb/settings.env
sed -i "s/^#STEME/STEME/; s|//db1.*|//localhost:18180|" /etc/stemedb/backup.env
systemctl restart stemedb
set -a && . /etc/stemedb/backup.env && set +a
eventually stemectl keys list
systemctl reload stemedb
eventually says 'certificates were read again' journalctl --no-pager -u stemedb

: The timers take a full backup and a log backup.
has_run() { [ -n "$(systemctl show --value -p InactiveEnterTimestamp "$1.service")" ]; }
fire() {
  mkdir "/run/systemd/system/$1.timer.d"
  printf '[Timer]\nOnCalendar=\nOnActiveSec=1ms\nRandomizedDelaySec=0\nAccuracySec=1ms\n' >"/run/systemd/system/$1.timer.d/now.conf"
  systemctl enable --now "$1.timer"
  eventually has_run "$1"
  says Result=success systemctl show -p Result "$1.service"
}
fire stemedb-backup
import_well South
fire stemedb-backup-log
unset STEMEDB_URL STEMEDB_API_KEY STEMECTL_CA

: Removing stops everything and keeps the data.
remove
nothing_runs
test ! -e /usr/bin/stemedb
test -s /etc/stemedb/root.key
install_from /next
nothing_runs
systemctl start stemedb
use_root_key
knows_well South

: The backups hold both imports.
systemctl stop stemedb
rm -r /var/lib/stemedb
systemctl start stemedb
stemectl cluster wait
fails knows_well North
backups=(/var/backups/stemedb/stemedb-backup-*)
test "${#backups[@]}" = 2
stemectl restore --yes "${backups[1]}"
knows_well North
knows_well South

: A bundle is refused beside other data, and then sets up a secure node.
stemedb prepare cluster db1=127.0.0.1
fails stemedb setup cluster/db1.bundle
systemctl stop stemedb
rm -r /var/lib/stemedb
stemedb setup cluster/db1.bundle
stemectl --client-file cluster/client.conf cluster wait --timeout 2m
says 'root:stemedb 640' stat -c '%U:%G %a' /etc/stemedb/node.pem
