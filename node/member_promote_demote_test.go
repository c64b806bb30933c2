package node

import (
	"errors"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/transport"
)

// autopilotTries lets the leader's autopilot attempt both changes of a node's suffrage, as it
// may do on gossip that is out of date.
func (c *testCluster) autopilotTries(n *Node) {
	leader := c.leader()
	steady := guardedRaft{leader.raft, &leader.membership}
	_ = steady.DemoteVoter(raft.ServerID(n.member), 0, 0).Error()
	_ = steady.AddVoter(raft.ServerID(n.member), raft.ServerAddress(n.address), 0, 0).Error()
}

// A demotion races with a transfer to the same node. Whichever wins, the answers tell the truth,
// and no later leader undoes the promotion that follows.
func TestARefusedDemotionNeverHappensLater(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		random := rand.New(rand.NewPCG(1, 2))
		for round := range 24 {
			c.waitReady()
			leader, target := c.leader(), c.follower()
			// A node that was promoted in an earlier round ends its hold with its next report.
			waitFor(t, func() bool { return leader.health.caughtUp(target.member) == nil && !target.identity.nonVoter() })
			var transfer sync.WaitGroup
			transfer.Go(func() {
				_, _ = leader.ChangeMembers(t.Context(), MemberRequest{Action: transport.ActionTransfer, NodeID: target.id})
			})
			time.Sleep(time.Duration(round%12) * time.Duration(random.Int64N(int64(time.Millisecond))))
			_, err := leader.ChangeMembers(t.Context(), MemberRequest{Action: transport.ActionDemote, NodeID: target.id})
			transfer.Wait()
			c.autopilotTries(target)
			switch suffrage := c.suffrageOf(target.id); {
			case err == nil && suffrage == "nonvoter":
				change(t, leader, transport.ActionPromote, target.id)
			case (errors.Is(err, cluster.ErrMembership) || errors.Is(err, cluster.ErrQuorumAtRisk)) && suffrage == "voter" && !target.identity.nonVoter():
			default:
				t.Fatalf("round %d: the demotion answered %v, and %s is a %s (held: %t)", round, err, target.id, suffrage, target.identity.nonVoter())
			}
			before := c.leader().raft.LastIndex()
			c.autopilotTries(target)
			if changed := configurationsAfter(t, c.leader(), before); changed > 0 {
				t.Fatalf("round %d: the autopilot changed the members %d times after %s was left a voter", round, changed, target.id)
			}
		}
	})
}

func configurationsAfter(t *testing.T, n *Node, index uint64) (count int) {
	t.Helper()
	for index++; index <= n.raft.LastIndex(); index++ {
		var entry raft.Log
		if err := n.storage.logs.GetLog(index, &entry); err != nil {
			t.Fatal(err)
		}
		if entry.Type == raft.LogConfiguration {
			count++
		}
	}
	return count
}

func TestAHoldThatArrivesLateChangesNothing(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		leader, n := c.leader(), c.follower()
		first := change(t, leader, transport.ActionDemote, n.id)
		late := MemberRequest{Action: transport.ActionHold, Index: first.Index}
		promoted := change(t, leader, transport.ActionPromote, n.id)
		if _, err := n.identity.recordDemotion(late); err != nil {
			t.Fatal(err)
		}
		c.autopilotTries(n)
		waitFor(t, func() bool { return !n.identity.nonVoter() })
		if changed := configurationsAfter(t, leader, promoted.Index); changed > 0 {
			t.Errorf("a hold from before the promotion led to %d changes of the members", changed)
		}

		second := change(t, leader, transport.ActionDemote, n.id)
		if _, err := n.identity.recordDemotion(late); err != nil {
			t.Fatal(err)
		}
		c.autopilotTries(n)
		if who := n.identityFile.Get(); !who.Held || who.HeldAt != second.Index || c.suffrageOf(n.id) != "nonvoter" {
			t.Errorf("after a second demotion at %d the node is a %s with %+v", second.Index, c.suffrageOf(n.id), who)
		}
	})
}

// Version 0.2 keeps and sends holds without an index.
func TestAHoldWithoutAnIndexEndsWithAPromotion(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		leader, n := c.leader(), c.follower()
		change(t, leader, transport.ActionDemote, n.id)
		if _, err := n.identity.recordDemotion(MemberRequest{Action: transport.ActionHold}); err != nil {
			t.Fatal(err)
		}
		waitFor(t, func() bool { return n.identityFile.Get().HeldAt > 0 })
		change(t, leader, transport.ActionPromote, n.id)
		waitFor(t, func() bool { return !n.identity.nonVoter() })
	})
}

func TestANodeThatWasDemotedWhileAwayStaysANonVoter(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		leader, away := c.leader(), c.number(c.follower())
		name := c.nodes[away].id
		c.halt(away)
		if _, err := leader.ChangeMembers(t.Context(), MemberRequest{Action: transport.ActionDemote, NodeID: name}); !errors.Is(err, cluster.ErrOutcomeUnknown) || errors.Is(err, cluster.ErrNoLeader) {
			t.Fatalf("demoting a node that is down: %v", err)
		}
		c.start(away)
		waitFor(t, c.nodes[away].identity.nonVoter)
		if got := c.suffrageOf(name); got != "nonvoter" {
			t.Errorf("the node is a %s", got)
		}
	})
}

func TestAVoterThatIsStartedAsAReadReplicaIsDemoted(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		i := c.number(c.follower())
		c.halt(i)
		c.configs[i].NonVoter = true
		c.start(i)
		waitFor(t, func() bool { return c.suffrageOf(c.nodes[i].id) == "nonvoter" })
		if _, err := c.leader().ChangeMembers(t.Context(), MemberRequest{Action: transport.ActionPromote, NodeID: c.nodes[i].id}); !errors.Is(err, cluster.ErrMembership) {
			t.Errorf("promoting the read replica: %v", err)
		}
	})
}
