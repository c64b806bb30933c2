// Package operations follows the first start in docs/operate/production.md, docs/operate/operations.md, a cluster's
// backup and restore in docs/operate/backup.md, docs/runbooks/lost-admin-key.md, the upgrade in
// docs/operate/upgrading.md and then, as a drill, docs/runbooks/standby.md.
// It runs their code blocks, in order and in one shell, against real nodes.
//
// A machine is a folder and a loopback address. The test changes only the pages' addresses
// and absolute paths; testdata/machines.sh stands in for ssh, apt and systemd, so that
// neither root nor containers are needed. For each section with commands,
// testdata/checks.sh has a function after_SECTION that checks what they have done, and may
// have one before_SECTION that sets the scene. go test -v prints the whole session.
//
// testdata/balancers.sh puts Debian's HAProxy and nginx in front of the cluster, with the files that
// `stemedb prepare` writes. From then on, a client writes through HAProxy during every section, and
// no write may fail unless the section stops the whole cluster. scripts/debian-programs.sh fetches
// both programs. Outside CI, the test does without them if it has not run.
//
// TestTheProductionPageCanBeFollowed follows docs/operate/production.md in the same way, with a real S3 server
// and the checks in testdata/production.sh. It then renews the certificates, loses all machines, and restores on new ones.
//
// TestAnApplicationRunsOnTheDefaults runs two replicas of cmd/price-tracker on such a cluster, through retractions, an
// erasure and a killed leader. Its load is short and light, unless flags say otherwise:
//
//	go test ./tests/operations -v -timeout 20m -run TestAnApplicationRunsOnTheDefaults -application.duration 5m -application.rate 200
package operations
