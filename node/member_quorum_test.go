package node

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/transport"
)

// The links of a machine that is frozen, of one that answers but hardly gets an entry, and of one that is far away.
var (
	frozenLink = sim.Link{New: sim.Hang, Open: sim.Stall, LosePackets: true}
	narrowLink = sim.Link{Rate: 8 << 10}
	longLink   = sim.Link{Delay: 300 * time.Millisecond}
)

// followers returns the running nodes that do not lead.
func (c *testCluster) followers() []*Node {
	leader := c.leader()

	return slices.DeleteFunc(c.up(), func(n *Node) bool { return n == leader })
}

// awaitGoodReports waits until the leader has heard from all members that they keep up.
func (c *testCluster) awaitGoodReports() {
	leader := c.leader()
	for _, n := range c.up() {
		waitFor(c.t, func() bool { return leader.health.caughtUp(n.member) == nil })
	}
}

// Each fault is so recent that the member still counts as healthy when the change is asked for.
var recentFaults = map[string]func(t *testing.T, c *testCluster, n *Node){
	"frozen": func(_ *testing.T, c *testCluster, n *Node) { c.setLinksOf(c.number(n), frozenLink, frozenLink) },
	"behind": func(t *testing.T, c *testCluster, n *Node) {
		c.setLinksOf(c.number(n), narrowLink, narrowLink)
		write(t, c.leader(), 1000, 500)
	},
	"too far away for a lease": func(_ *testing.T, c *testCluster, n *Node) {
		c.setLinksOf(c.number(n), longLink, longLink)
	},
}

func shortLease(_ int, cfg *Config) { cfg.LeaderLease = 400 * time.Millisecond }

func TestAVoterStaysWhileTheMajorityNeedsIt(t *testing.T) {
	for name, begin := range recentFaults {
		for _, action := range []string{transport.ActionRemove, transport.ActionDemote} {
			t.Run(action+" beside one that is "+name, func(t *testing.T) {
				sim.Run(t, func(t *testing.T) {
					c := startCluster(t, 3, shortLease)
					c.awaitGoodReports()
					leader, needed, faulty := c.leader(), c.followers()[0], c.followers()[1]

					begin(t, c, faulty)

					_, err := needed.ChangeMembers(t.Context(), MemberRequest{Action: action, NodeID: needed.id})
					if !errors.Is(err, cluster.ErrQuorumAtRisk) || !strings.Contains(err.Error(), "wait for "+faulty.id) {
						t.Fatalf("got %v, want a refusal that names %s", err, faulty.id)
					}
					write(t, leader, 0, 1)

					c.setLinksOf(c.number(faulty), sim.Link{}, sim.Link{})
					waitFor(t, func() bool {
						_, err := leader.ChangeMembers(t.Context(), MemberRequest{Action: action, NodeID: needed.id})
						return err == nil
					})
					write(t, leader, 1, 1)
				})
			})
		}
	}
}

func TestAFaultyVoterCanBeRemoved(t *testing.T) {
	for name, begin := range recentFaults {
		t.Run(name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				c := startCluster(t, 3, shortLease)
				leader, faulty := c.leader(), c.follower()

				begin(t, c, faulty)
				change(t, leader, transport.ActionRemove, faulty.id)
				write(t, leader, 0, 1)
			})
		})
	}
}

func TestAChangeWaitsForNoVoterThatItDoesNotNeed(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 4, nil)
		c.awaitGoodReports()
		leader, followers := c.leader(), c.followers()

		c.setLinksOf(c.number(followers[0]), frozenLink, frozenLink)
		began := time.Now()
		change(t, leader, transport.ActionRemove, followers[1].id)

		if took := time.Since(began); took >= goneTimeout {
			t.Errorf("the removal took %v of simulated time", took)
		}
	})
}

func TestANewLeaderWaitsForTheReportsThatAChangeNeeds(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		former, successor := c.leader(), c.follower()

		change(t, former, transport.ActionTransfer, successor.id)
		change(t, successor, transport.ActionRemove, former.id)
	})
}

func TestANonVoterThatLacksALargeWriteIsNotPromoted(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 2, nil)
		leader, n := c.leader(), c.follower()
		change(t, leader, transport.ActionDemote, n.id)
		c.awaitGoodReports()

		recentFaults["behind"](t, c, n)

		_, err := leader.ChangeMembers(t.Context(), MemberRequest{Action: transport.ActionPromote, NodeID: n.id})
		if !errors.Is(err, cluster.ErrQuorumAtRisk) {
			t.Fatalf("got %v, want a refusal", err)
		}
		write(t, leader, 0, 1)
	})
}

func TestTheAutopilotDemotesNoVoterThatTheMajorityNeeds(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		leader, replica, frozen := c.leader(), c.number(c.followers()[0]), c.followers()[1]

		// While the lock is held, the autopilot can change nothing.
		unlock, err := leader.changes.lockMembers(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		c.halt(replica)
		c.configs[replica].NonVoter = true
		c.start(replica)
		c.awaitGoodReports()
		c.setLinksOf(c.number(frozen), frozenLink, frozenLink)
		unlock()

		err = leader.membership.guardedRaft().DemoteVoter(raft.ServerID(c.nodes[replica].member), 0, 0).Error()
		if !errors.Is(err, cluster.ErrQuorumAtRisk) {
			t.Fatalf("got %v, want a refusal", err)
		}
		write(t, leader, 0, 1)
	})
}
