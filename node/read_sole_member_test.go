package node

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// heldApplier is a cluster of one whose node can be kept from applying what it has committed.
type heldApplier struct {
	*testCluster
	held chan struct{} // full while the applier is held
}

func startHeldApplier(t *testing.T) *heldApplier {
	t.Helper()
	h := &heldApplier{held: make(chan struct{}, 1)}
	h.testCluster = startCluster(t, 1, func(_ int, c *Config) {
		c.beforeApply = func() {
			h.held <- struct{}{}
			<-h.held
		}
	})
	return h
}

// hold stops the applier until release is first called.
func (h *heldApplier) hold() (release func()) {
	h.held <- struct{}{}
	return sync.OnceFunc(func() { <-h.held })
}

// commitUnapplied commits an entry while the applier is held.
func commitUnapplied(t *testing.T, n *Node) {
	t.Helper()
	last := n.raft.LastIndex()
	n.raft.Apply(fsm.EncodeTermStart(n.clock.unixNow(), n.id), 0)
	waitFor(t, func() bool { return n.raft.CommitIndex() > last })
}

func mustWaitToRead(t *testing.T, n *Node, why string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	view, err := n.Read(ctx, cluster.Consistency{})
	if err == nil {
		t.Errorf("%s: a read was answered at index %d, and %d is committed", why, view.Applied().Index, n.raft.CommitIndex())
		_ = view.Close()
	}
}

func TestASoleMemberReadsWhatItHasApplied(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startHeldApplier(t)
		n := c.leader()
		hashes := write(t, n, 0, 3)
		release := c.hold()
		defer release()
		commitUnapplied(t, n)
		mustHold(t, n, cluster.Consistency{}, hashes)

		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		if _, err := n.Read(ctx, cluster.Consistency{After: n.raft.CommitIndex()}); !errors.Is(err, cluster.ErrMinIndex) {
			t.Errorf("a read after an entry that is committed but not applied: %v", err)
		}
	})
}

func TestASoleMemberAppliesItsLogAfterARestartBeforeItReads(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startHeldApplier(t)
		hashes := write(t, c.leader(), 0, 3)
		c.halt(0)
		release := c.hold()
		defer release()
		c.start(0)
		n := c.nodes[0]
		waitFor(t, func() bool { return n.raft.State() == raft.Leader })
		mustWaitToRead(t, n, "before the first entry of the term")
		release()
		c.waitReady()
		mustHold(t, n, cluster.Consistency{}, hashes)
	})
}

// Another member, even a replica, may have applied and served more than the leader.
func TestALeaderWaitsForWhatAnotherMemberMayHaveApplied(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startHeldApplier(t)
		n := c.leader()
		absent := c.config(1, 0, nil) // nothing listens at its address
		release := c.hold()
		defer release()
		changeMembers := func(change func() raft.IndexFuture, members int) {
			change()
			waitFor(t, func() bool {
				return len(n.consensus.servers()) == members && n.raft.CommitIndex() == n.raft.LastIndex()
			})
		}

		changeMembers(func() raft.IndexFuture {
			return n.raft.AddNonvoter("replica", raft.ServerAddress(absent.ClusterAddr), 0, 0)
		}, 2)
		mustWaitToRead(t, n, "while a replica is added")
		changeMembers(func() raft.IndexFuture { return n.raft.RemoveServer("replica", 0, 0) }, 1)
		mustWaitToRead(t, n, "while the replica is removed")

		release()
		hashes := write(t, n, 0, 1)
		defer c.hold()()
		commitUnapplied(t, n)
		mustHold(t, n, cluster.Consistency{}, hashes)
	})
}

func TestALeaderWithAReplicaWaitsForItsCommitIndex(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startHeldApplier(t)
		n := c.leader()
		replica := c.add(func(cfg *Config) { cfg.NonVoter = true })
		waitFor(t, func() bool { return c.suffrageOf(replica.id) == "nonvoter" })
		write(t, n, 0, 1)
		defer c.hold()()
		commitUnapplied(t, n)
		mustWaitToRead(t, n, "with a replica")
	})
}
