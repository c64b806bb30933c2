package node

import (
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/transport"
)

func TestAnIdleClusterRenewsItsReadIndexesWithoutWriting(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		c.waitEqual()
		waitFor(t, func() bool { // once more if a node has written its key meanwhile
			began, end := time.Now(), c.leader().raft.LastIndex()
			for _, n := range c.nodes {
				waitFor(t, func() bool { return n.lag.read().Lag < time.Since(began)-time.Millisecond })
			}
			return c.leader().raft.LastIndex() == end
		})
	})
}

func TestOnlyARenewalGetsTheLeadersView(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		leader := startCluster(t, 1, nil).leader()
		for renewal, members := range map[bool]int{false: 0, true: 1} {
			answer, err := leader.rpc.ReadIndex(t.Context(), transport.ReadIndexRequest{NodeID: "replica", Renewal: renewal})
			if err != nil || len(answer.Members) != members {
				t.Errorf("with renewal %v: %+v, %v", renewal, answer, err)
			}
		}
	})
}
