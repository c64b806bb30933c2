package clustertest

import (
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// The server and the stemectl of each released version write a data directory, an export, a
// receipt, a full backup and a log backup. The current programs open all of them directly.
func TestDataOfTheReleasedVersions(t *testing.T) {
	t.Parallel()
	for _, release := range versions.Released {
		t.Run(release.Name, func(t *testing.T) {
			eachLogStore(t, func(t *testing.T, settings map[string]string) { openDataOf(t, release, settings) })
		})
	}
}

func openDataOf(t *testing.T, release versions.Release, settings map[string]string) {
	t.Helper()
	oldServer, oldCtl, ctl := BinaryOf(t, release, "stemedb"), BinaryOf(t, release, "stemectl"), Binary(t, "stemectl")
	unlimited := map[string]string{"auth-enabled": "true", "root-api-key": rootSecret, "meter-enabled": "false", "admission-enabled": "false"}
	maps.Copy(settings, unlimited)
	settings["trailing-logs"] = "1"
	c := New(t, Options{Nodes: 1, Settings: settings})
	n := c.Nodes[0]
	current := n.Binary
	n.Binary = oldServer
	start := func(c *Cluster) {
		t.Helper()
		c.do(c.Cluster.Start())
		c.WaitReady()
		c.WaitFor("the root key is there", func() bool { _, err := c.Client().APIKeys(t.Context()); return err == nil })
	}
	run := func(c *Cluster, program string, args ...string) string {
		t.Helper()
		output, exit := runCtl(c, program, c.Nodes, args...)
		if exit != 0 {
			t.Fatalf("%s %v: exit code %d, %s", program, args, exit, output)
		}
		return output
	}
	file := func(name string) string { return filepath.Join(c.Dir, name) }
	export := func(c *Cluster, program, name string) content {
		t.Helper()
		run(c, program, "export", file(name))
		return records(t, file(name))
	}

	start(c)
	story(t, c.Client())
	hashes := c.Write(0, 100)
	must(c, n, "snapshot", n.Name)
	c.WaitNodeKeys()
	run(c, oldCtl, "backup", "create", "--dir", file("backups"))
	hashes = append(hashes, c.Write(100, 20)...) // of the backups, only the log backup has these
	run(c, oldCtl, "backup", "create", "--dir", file("backups"), "--log-only")
	backups, err := filepath.Glob(file("backups/*"))
	if err != nil || len(backups) != 2 {
		t.Fatalf("the backups are %v (%v), want two", backups, err)
	}
	want := export(c, oldCtl, "old.ndjson")
	answer := run(c, oldCtl, "query", "--subject", "Aspirin", "--predicate", "dose", "--lens", "consensus", "--receipt", "-o", "json")
	c.do(os.WriteFile(file("answer.json"), []byte(answer), 0o600))
	mustHaveAll := func(c *Cluster, what string) {
		t.Helper()
		got := export(c, ctl, what+".ndjson")
		if diff := cmp.Diff(want.records, got.records); diff != "" || len(got.claims) < len(hashes) {
			t.Errorf("%s: %d claims; records (-%s +current):\n%s", what, len(got.claims), release.Name, diff)
		}
	}

	// The killed node leaves a snapshot, a log that begins after it, and an index that lacks
	// the end of the log. A new node receives the old snapshot.
	c.Kill(n)
	n.Binary, n.Settings["log-store"] = current, "" // it keeps the log that it finds
	c.Restart(n)
	mustHaveAll(c, "data-directory")
	c.do(os.WriteFile(file("keys.json"), []byte(run(c, ctl, "cluster", "keys", "-o", "json")), 0o600))
	run(c, ctl, "verify-receipt", file("answer.json"), "--keys", file("keys.json"))
	newcomer := c.Add()
	c.WaitLog(newcomer, 0, "Installed remote snapshot")
	c.MustHold(newcomer, client.Consistency{}, hashes)
	c.WaitEqual()

	imported := New(t, Options{Nodes: 1, Settings: maps.Clone(unlimited)})
	start(imported)
	run(imported, ctl, "verify", file("old.ndjson"))
	run(imported, ctl, "import", file("old.ndjson"))
	mustHaveAll(imported, "imported-export")

	// Restoring the log backup, whose name sorts last, also restores the full one that it builds on.
	unlimited["restore-from"] = backups[1]
	restored := New(t, Options{Nodes: 1, Settings: unlimited})
	start(restored)
	run(restored, ctl, "backup", "verify", "--dir", file("backups"))
	mustHaveAll(restored, "restored-backups")
}
