# shellcheck shell=bash
. /testdata/checks.sh || exit

rm /usr/bin/systemctl
apt-get install -y /dist/*.deb
setpriv --reuid stemedb --regid stemedb --init-groups sh -ac '. /etc/stemedb/settings.env; exec stemedb serve' &>log &
use_root_key
import_well North
knows_well North
kill $!
wait $!
apt-get purge -y stemedb
test -s /var/lib/stemedb/node.key
