package node

import (
	"context"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

func TestTheOnlyVoterReadsWithoutARound(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		n := startCluster(t, 1, nil).leader()
		hashes := write(t, n, 0, 3)
		applied := n.storage.fsm.AppliedIndex()
		if index, ok := n.readIndex.soleVoterReadIndex(); !ok || index < applied {
			t.Errorf("the read index is %d (%t), and %d is applied", index, ok, applied)
		}
		mustHold(t, n, cluster.Consistency{Level: cluster.Linearizable}, hashes)
	})
}

func TestAFollowerReadsWithoutWaitingForTheNextAppend(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		// This node, once it leads, does not tell of a commit by itself.
		silent := c.number(c.follower())
		c.halt(silent)
		c.configs[silent].CommitInterval = time.Hour
		c.start(silent)
		c.waitReady()
		leader := c.nodes[silent]
		waitFor(t, func() bool {
			if now := c.leader(); now != leader { // a transfer that fails is tried again
				_ = now.raft.LeadershipTransferToServer(raft.ServerID(leader.member), raft.ServerAddress(leader.address)).Error()
			}
			return leader.consensus.leads()
		})
		follower := c.follower()
		for _, n := range []*Node{leader, follower} {
			if _, ok := n.readIndex.soleVoterReadIndex(); ok {
				t.Errorf("%s, one of three voters, would read without asking another", n.id)
			}
		}
		for i := range 5 {
			hashes := write(t, leader, i, 1)
			waitFor(t, func() bool { // the first read may come before the entry
				ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
				defer cancel()
				view, err := follower.Read(ctx, cluster.Consistency{Level: cluster.Linearizable})
				return err == nil && view.Close() == nil
			})
			mustHold(t, follower, cluster.Consistency{Level: cluster.Local}, hashes)
		}
	})
}
