package clustertest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

const newestFormat = int(fsm.FormatVersion)

// become starts a node with another program and its old data.
func (c *Cluster) become(n *Node, program string) {
	c.t.Helper()
	c.Stop(n)
	n.Binary = program
	c.Restart(n)
}

// waitFormat waits until a node reports the cluster version.
func (c *Cluster) waitFormat(n *Node, current, possible int) v1.CommandFormat {
	c.t.Helper()
	var got v1.CommandFormat
	c.WaitFor("the command format of "+n.Name, func() bool {
		s := c.Status(n)
		if s == nil || s.CommandFormat == nil {
			return false
		}
		got = *s.CommandFormat
		return got.Current == current && got.Possible == possible
	})
	return got
}

func TestTheFormatIsRaisedAfterAStatedTime(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	t.Parallel()
	next := Binary(t, "stemedb", "-tags=stemedb_next_format")
	c := Start(t, Options{Nodes: 1})
	n := c.Nodes[0]
	n.Settings["format-raise-after"] = "0"
	c.become(n, next)
	if got := c.waitFormat(n, newestFormat, newestFormat+1); got.RaisedAt != 0 {
		t.Errorf("a cluster that waits for its operator says that it raises the format by itself: %+v", got)
	}
	n.Settings["format-raise-after"] = "2s"
	c.become(n, next)
	c.waitFormat(n, newestFormat+1, newestFormat+1)
}

// The others remember that the stopped node understood the new format.
func TestTheFormatIsNotRaisedWhileANodeIsStoppedToGoBack(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	t.Parallel()
	next := Binary(t, "stemedb", "-tags=stemedb_next_format")
	c := Start(t, Options{})
	back := c.Nodes[2]
	previous := back.Binary
	for _, n := range c.Nodes {
		n.Settings["format-raise-after"] = "20s"
		c.become(n, next)
	}
	for _, n := range c.Nodes {
		c.waitFormat(n, newestFormat, newestFormat+1)
	}
	c.Stop(back)
	c.WaitFor("the leader says whom it waits for", func() bool {
		return strings.Contains(c.Log(c.Leader()), back.Name+" does not answer that it understands")
	})
	back.Binary = previous
	c.Restart(back)
	c.waitFormat(back, newestFormat, newestFormat)
}

// A node of either version is demoted and promoted by a leader of the other.
func TestNodesOfTwoVersionsDemoteAndPromoteEachOther(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	c := New(t, Options{})
	old, current := c.Nodes[0], c.Nodes[1]
	old.Binary = BinaryOf(t, versions.Previous, "stemedb")
	c.do(c.Cluster.Start())
	c.WaitReady()
	for leader, follower := range map[*Node]*Node{old: current, current: old} {
		succeeds := func(action string, n *Node) {
			c.WaitFor(action+" "+n.Name, func() bool { _, err := act(c, leader, action, v1.ClusterChange{Node: n.Name}); return err == nil })
		}
		held := func() bool {
			identity, err := os.ReadFile(filepath.Join(follower.DataDir, "node.json"))
			c.do(err)
			return strings.Contains(string(identity), `"held":true`)
		}
		succeeds("transfer", leader)
		succeeds("demote", follower)
		c.waitVoters(leader, 2)
		if !held() {
			t.Errorf("%s does not know that %s has demoted it", follower.Name, leader.Name)
		}
		succeeds("promote", follower)
		c.WaitFor(follower.Name+" knows that it is promoted", func() bool { return !held() })
		c.waitVoters(leader, 3)
	}
}

// A cluster is founded by nodes of both versions, whichever of them comes first by name.
func TestNodesOfTwoVersionsFoundACluster(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	previous := BinaryOf(t, versions.Previous, "stemedb")
	for i, name := range []string{"the first is of the previous version", "the others are"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := New(t, Options{})
			for j, n := range c.Nodes {
				if (j == 0) == (i == 0) {
					n.Binary = previous
				}
			}
			c.do(c.Cluster.Start())
			c.WaitReady()
			hashes := c.Write(0, 20)
			c.WaitEqual()
			for _, n := range c.Nodes {
				c.MustHold(n, client.Consistency{}, hashes)
			}
		})
	}
}
