package clustertest

import (
	"errors"
	"path/filepath"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/remnants"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func (c *Cluster) inventory(nodes ...*Node) *client.Writer {
	writer, err := c.Client(nodes...).Writer("inventory", assertion.Expert, claimtest.Key("inventory"))
	c.do(err)
	return writer
}

// mustHaveHolder returns the log index of the answer.
func (c *Cluster) mustHaveHolder(subject, want string) uint64 {
	c.t.Helper()
	answer, err := c.Client().Answer(c.t.Context(), client.Query{Subject: subject, Predicate: "holder"})
	c.do(err)

	got := ""
	for _, shown := range answer.Shown {
		got += shown.Value.String()
	}
	if got != want {
		c.t.Fatalf("the holder of %s is %q, want %q", subject, got, want)
	}
	return answer.Index
}

func TestConditionalWritesOutlastAnErasureAndALogRestore(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1})
	ctx, dir, erased := t.Context(), filepath.Join(c.Dir, "backups"), "zyxwquorv"
	createBackup(c, dir)
	first := c.MustStatus(c.Nodes[0]).ClusterID
	inventory := c.inventory().InCluster(first)

	ahead, err := inventory.Set(ctx, "phone", "holder", "Ann", client.Dated(time.Now().Add(2*time.Minute)))
	c.do(err)
	rows := []client.Row{{Subject: erased, Predicate: "holder", Value: "Bob"}, {Subject: "phone", Predicate: "holder", Value: "Bob"}}
	_, err = inventory.UnchangedSince(ahead.Index).SetMany(ctx, rows)
	c.do(err)
	if _, err := inventory.UnchangedSince(ahead.Index).Unset(ctx, "phone", "holder"); !errors.Is(err, client.Code(v1.CodeChangedSince)) {
		t.Errorf("a second write with the same index: %v", err)
	}
	before, _ := createBackup(c, dir, "--log-only")

	c.eraseCommand(0, "--subject", erased, "--reason", "on request", "--yes")
	c.waitPurged()
	if files := remnants.Find(t, c.Nodes[0].DataDir, erased); len(files) > 0 {
		t.Errorf("the erased row is in %v", files)
	}
	if output, exit := stemectl(c, "verify-log", "--full", filepath.Join(c.Dir, "checkpoint")); exit != 0 {
		t.Errorf("verify-log: exit code %d, %s", exit, output)
	}
	createBackup(c, dir)

	// The restore replays the whole transaction, and then erases one of its rows again.
	c.KillAll()
	c.wipe()
	c.restored(before)
	c.mustHaveHolder(erased, "")
	index := c.mustHaveHolder("phone", "Bob")

	if _, err := inventory.UnchangedSince(index).Set(ctx, "phone", "holder", "Cy"); !errors.Is(err, client.Code(v1.CodeHistoryMismatch)) {
		t.Errorf("a write for the cluster before the restore: %v", err)
	}
	_, err = c.inventory().UnchangedSince(index).Set(ctx, "phone", "holder", "Cy")
	c.do(err)
	c.mustHaveHolder("phone", "Cy")
}
