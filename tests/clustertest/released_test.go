package clustertest

import (
	"maps"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/client"
)

// A node of the released version is killed: it leaves a snapshot, a log that begins
// behind it, and an index that lacks the log's end. Today's program goes on with that,
// and gives the old snapshot to a newcomer.
func TestDataOfTheReleasedVersion(t *testing.T) { eachLogStore(t, openReleasedData) }

func openReleasedData(t *testing.T, settings map[string]string) {
	t.Helper()
	released := ReleasedBinary(t, "stemedb")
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
	export := func(name string) content {
		t.Helper()
		file := filepath.Join(c.Dir, name)
		if output, exit := stemectl(c, "export", file); exit != 0 {
			t.Fatalf("export: exit code %d, %s", exit, output)
		}
		return records(t, file)
	}
	want := export("before.ndjson")
	c.Kill(n)
	n.Binary, n.Settings["log-store"] = today, "" // it keeps the log that it finds
	c.Restart(n)
	got := export("after.ndjson")
	if diff := cmp.Diff(want.records, got.records); diff != "" || len(got.claims) < 120 {
		t.Errorf("%d claims; records (-released +today):\n%s", len(got.claims), diff)
	}
	newcomer := c.Add()
	c.WaitLog(newcomer, 0, "Installed remote snapshot")
	c.MustHold(newcomer, client.Consistency{}, hashes)
	c.WaitEqual()
}
