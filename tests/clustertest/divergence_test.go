package clustertest

import (
	"path/filepath"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// damage alters a stored claim of a node behind its back. Its state is not that of the
// others as soon as the claim is signed by one more.
func (c *Cluster) damage(n *Node, claim *assertion.Assertion) {
	c.t.Helper()
	c.Stop(n)
	alterSignature(c.t, c.database(n), claim)
	c.Restart(n)
	c.WaitEqual() // nothing has looked at the claim yet
}

// A node whose state is not the one that the committed log leads to answers nothing. It
// is rebuilt once the others are a majority without it. The dashboards show each state on the way.
func TestANodeWithAnotherStateAnswersNothingAndIsRebuilt(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	t.Parallel()
	c := Start(t, Options{})
	dashboards := c.monitored()
	claim := claimtest.Claim(0)
	hashes := c.Write(0, 20)
	dashboards.showsHealthUnderLoad(t)
	c.WaitEqual()
	damaged := c.Followers()[0]
	c.damage(damaged, claim)
	leader := c.Leader()
	away := others(c, damaged, leader)[0]
	c.Stop(away)
	dashboards.showsADeadNode(t, leader, away)
	mark := len(c.Log(damaged))
	claim.Sign(claimtest.Key(8), claim.Timestamp)
	_, err := c.Client(leader).Assert(t.Context(), claim)
	c.do(err)
	said := c.WaitLog(damaged, mark, `"waits":"until more than half`)
	if !strings.Contains(said, leader.Name) {
		t.Errorf("who has the other history is not said: %s", said)
	}
	for _, level := range []string{"linearizable", "local"} {
		_, err := as(t, "", damaged, client.WithAttempts(1)).Get(t.Context(), hashes[0], client.Consistency{Level: level})
		if got := code(t, err); got != v1.CodeNodeDiverged {
			t.Errorf("a %s read: %q, want %s", level, got, v1.CodeNodeDiverged)
		}
	}
	if damaged.Ready(t.Context()) {
		t.Error("it is ready")
	}
	dashboards.showsADivergedNode(t, damaged, away)
	hashes = append(hashes, c.Write(100, 5, leader)...) // its log is sound
	c.Restart(away)
	c.WaitLog(damaged, mark, "the data of this node was set aside")
	c.WaitReady()
	c.waitVoters(leader, 3)
	c.WaitEqual()
	c.MustHold(damaged, client.Consistency{}, hashes)
	folders, err := filepath.Glob(filepath.Join(damaged.DataDir, "aside-*"))
	c.do(err)
	if len(folders) != 1 {
		t.Fatalf("set aside are %v", folders)
	}
	file := filepath.Join(c.Dir, "aside.ndjson")
	output, state := runOffline(c, Binary(t, "stemedb"), "export", file, "--data-dir", folders[0])
	if state.ExitCode() != 0 || !strings.Contains(output, "left out, since it is damaged: the assertion "+claim.ContentHash().String()) {
		t.Errorf("export of what was set aside: exit code %d, %s", state.ExitCode(), output)
	}
	if output, state = runOffline(c, Binary(t, "stemectl"), "import", file, "--url", leader.URL); state.ExitCode() != 0 {
		t.Errorf("import of what was set aside: exit code %d, %s", state.ExitCode(), output)
	}

	c.damage(damaged, claimtest.Claim(1))
	mark = len(c.Log(damaged))
	c.WaitFor("the leader hears from the damaged node and hands over to it", func() bool {
		_, err := act(c, leader, "transfer", v1.ClusterChange{Node: damaged.Name})
		return err == nil
	})
	other := claimtest.Claim(1)
	other.Sign(claimtest.Key(8), other.Timestamp)
	_, err = c.Client(c.Nodes...).Assert(t.Context(), other)
	c.do(err)
	c.WaitLog(damaged, mark, "the data of this node was set aside")
	c.WaitReady()
	if c.Leader() == damaged {
		t.Error("the node with the other state leads")
	}
	c.waitVoters(leader, 3)
	c.WaitEqual()

	survivor := c.Leader()
	for _, n := range others(c, survivor) {
		c.Kill(n)
	}
	dashboards.showsNoQuorum(t, survivor)
}
