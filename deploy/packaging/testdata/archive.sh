# shellcheck shell=bash
. /testdata/checks.sh || exit

(cd /dist && sha256sum --check --strict SHA256SUMS)
tar -xzf /dist/stemedb_*_linux_*.tar.gz
install stemedb_*/{stemedb,stemectl} /usr/local/bin/
cp -R stemedb_*/share /usr/local/
says 'stemedb 1.2.0-rc.1 (commit 0123456789ab,' stemedb version
says --subject-column man stemectl-import
grep -q 'Mozilla Public License' stemedb_*/THIRD_PARTY_LICENSES
grep -q "$(sha256sum </usr/local/bin/stemedb | cut -c-64)" /dist/*.cdx.json
grep -q '"purl": "pkg:golang/github.com/hashicorp/raft@v' /dist/*.cdx.json
fails grep k8s.io /dist/*.cdx.json # only tests use it

stemedb serve --data-dir data &>log &
import_well North
knows_well North
