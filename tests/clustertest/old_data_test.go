package clustertest

import (
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/client"
)

// A node of a released version is killed: it leaves a snapshot, a log that begins
// behind it, and an index that lacks the log's end. Today's program goes on with that,
// and gives the old snapshot to a newcomer. It also reads that version's export, receipt and backup.
func TestDataOfTheReleasedVersions(t *testing.T) {
	t.Parallel()
	for version, commit := range map[string]string{"0.1": FirstReleased, "0.2": Released} {
		t.Run(version, func(t *testing.T) {
			eachLogStore(t, func(t *testing.T, settings map[string]string) { openReleasedData(t, commit, settings) })
		})
	}
}

func openReleasedData(t *testing.T, commit string, settings map[string]string) {
	t.Helper()
	released := BinaryOf(t, commit, "stemedb")
	maps.Copy(settings, map[string]string{
		"trailing-logs": "1", "auth-enabled": "true", "root-api-key": rootSecret, "meter-enabled": "false", "admission-enabled": "false",
	})
	c := New(t, Options{Nodes: 1, Settings: settings})
	n := c.Nodes[0]
	today := n.Binary
	n.Binary = released
	c.do(c.Cluster.Start())
	c.WaitReady()
	c.WaitFor("the root key is there", func() bool { _, err := c.Client().APIKeys(t.Context()); return err == nil })
	story(t, c.Client())
	c.Write(0, 100)
	must(c, n, "snapshot", n.Name)
	hashes := c.Write(100, 20)
	run := func(args ...string) string {
		t.Helper()
		output, exit := stemectl(c, args...)
		if exit != 0 {
			t.Fatalf("stemectl %v: exit code %d, %s", args, exit, output)
		}
		return output
	}
	file := func(name string) string { return filepath.Join(c.Dir, name) }
	export := func(name string) content {
		t.Helper()
		run("export", file(name))
		return records(t, file(name))
	}
	c.WaitNodeKeys()
	want := export("before.ndjson")
	c.do(os.WriteFile(file("answer.json"), []byte(run("query", "--subject", "Aspirin", "--predicate", "dose", "--lens", "consensus", "--receipt", "-o", "json")), 0o600))
	run("backup", "create", "--dir", file("backups"))
	c.Kill(n)
	n.Binary, n.Settings["log-store"] = today, "" // it keeps the log that it finds
	c.Restart(n)
	got := export("after.ndjson")
	if diff := cmp.Diff(want.records, got.records); diff != "" || len(got.claims) < 120 {
		t.Errorf("%d claims; records (-released +today):\n%s", len(got.claims), diff)
	}
	c.do(os.WriteFile(file("keys.json"), []byte(run("cluster", "keys", "-o", "json")), 0o600))
	run("verify-receipt", file("answer.json"), "--keys", file("keys.json"))
	run("verify", file("before.ndjson"))
	newcomer := c.Add()
	c.WaitLog(newcomer, 0, "Installed remote snapshot")
	c.MustHold(newcomer, client.Consistency{}, hashes)
	c.WaitEqual()

	backups, err := filepath.Glob(file("backups/*"))
	if err != nil || len(backups) != 1 {
		t.Fatalf("the backups are %v (%v), want one", backups, err)
	}
	restored := New(t, Options{Nodes: 1, Settings: map[string]string{"restore-from": backups[0]}})
	restored.do(restored.Cluster.Start())
	restored.WaitReady()
	restored.MustHold(restored.Nodes[0], client.Consistency{}, hashes)
}
