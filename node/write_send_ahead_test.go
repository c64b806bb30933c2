package node

import (
	"context"
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

func TestAnEntrySentAheadCountsOnlyAfterTheLeadersSync(t *testing.T) {
	for name, outcome := range map[string]error{"the sync ends": nil, "the leader loses the entry": os.ErrClosed} {
		t.Run(name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				var stalls [3]atomic.Bool
				released := make(chan struct{})
				release := sync.OnceFunc(func() { close(released) })
				defer release()
				c := startCluster(t, 3, func(i int, cfg *Config) {
					cfg.beforeAppend = func() error {
						if !stalls[i].Swap(false) {
							return nil
						}
						<-released
						return outcome
					}
				})
				leader := c.leader()
				write(t, leader, 0, 1)
				c.waitEqual()
				stalls[c.number(leader)].Store(true)
				ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
				defer cancel()
				if _, err := leader.Write(ctx, cluster.Caller{}, &assertion.Clock{}); !errors.Is(err, cluster.ErrOutcomeUnknown) && !errors.Is(err, cluster.ErrNoLeader) {
					t.Fatalf("a write that the leader has not synced: %v", err)
				}
				synced := leader.raft.LastIndex()
				waitFor(t, func() bool {
					return max(c.nodes[0].raft.LastIndex(), c.nodes[1].raft.LastIndex(), c.nodes[2].raft.LastIndex()) > synced
				})
				if committed := leader.raft.CommitIndex(); committed > synced {
					t.Fatalf("entry %d is committed, and the leader has synced %d", committed, synced)
				}
				release()
				waitFor(t, func() bool { return leader.storage.fsm.AppliedIndex() > synced })
				mustHold(t, leader, cluster.Consistency{Level: cluster.Linearizable}, write(t, c.leader(), 1, 1))
				c.waitEqual()
				if err := errors.Join(leader.replayer.checkLogComplete(), leader.divergence.err()); err != nil {
					t.Errorf("the first leader is not well: %v", err)
				}
			})
		})
	}
}
