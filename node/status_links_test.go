package node

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// If the leader were lost, these two followers could not elect another.
func TestNoVoterMayBeLostWhileTheFollowersDoNotReachEachOther(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		leader, one := c.leader(), c.follower()
		other := c.nodes[3-c.number(leader)-c.number(one)]
		tolerates := func(voters int) bool {
			verdict, err := leader.autopilot.autopilotReport()
			return err == nil && verdict.Autopilot.FailureTolerance == voters && verdict.Autopilot.Healthy == (voters == 1)
		}
		callAt := func(address string) {
			one.peers.addresses.mu.Lock()
			defer one.peers.addresses.mu.Unlock()
			if one.peers.addresses.at == nil {
				one.peers.addresses.at = map[raft.ServerID]string{}
			}
			one.peers.addresses.at[raft.ServerID(other.member)] = address
		}
		waitFor(t, func() bool { return tolerates(1) })
		waitFor(t, func() bool {
			callAt(one.address) // again and again, since discovery corrects it
			return strings.HasPrefix(one.lag.selfReport().Problem, health.CannotReach+other.id) && tolerates(0)
		})
		if !one.Ready(t.Context()).Ready {
			t.Error("the follower answers reads, and is not ready")
		}
		callAt(other.address)
		waitFor(t, func() bool { return tolerates(1) })
	})
}

func TestANodeThatLeavesElectionsToOthersStillTakesAHandover(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		n := startCluster(t, 3, nil).follower()
		n.gate.deferCandidacy(time.Now().Add(time.Hour))
		self := raft.ServerID(n.member)
		if err := n.gate.mayAskForVote(self, &raft.RequestPreVoteRequest{}); !errors.Is(err, errIsolated) {
			t.Errorf("standing for election by itself: %v", err)
		}
		if err := n.gate.mayAskForVote(self, &raft.RequestVoteRequest{LeadershipTransfer: true}); err != nil {
			t.Errorf("after a handover: %v", err)
		}
		waitFor(t, func() bool { return n.gate.checkDeferred() == nil }) // since it is not isolated
	})
}
