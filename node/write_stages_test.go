package node

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

func TestTheLeaderDiscardsAStageThatNobodyContinues(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		var ahead atomic.Int64
		c := startCluster(t, 1, func(_ int, cfg *Config) {
			cfg.Now = func() time.Time { return time.Now().Add(time.Duration(ahead.Load()) * time.Second) }
		})
		leader, id := c.leader(), assertion.Hash{1}
		if _, err := leader.Write(t.Context(), cluster.Caller{}, indextest.Staged(id, claimtest.Claim(0))...); err != nil {
			t.Fatal(err)
		}
		for _, step := range []struct {
			later int64
			want  cluster.StageState
		}{{index.StageLifetime / 2, cluster.Open}, {index.StageLifetime + 1, cluster.Discarded}} {
			ahead.Store(step.later)
			if err := leader.writer.discardAbandoned(t.Context()); err != nil {
				t.Fatal(err)
			}
			view, err := leader.Read(t.Context(), cluster.Consistency{})
			if err != nil {
				t.Fatal(err)
			}
			stage, err := view.Stage(id)
			view.Close()
			if err != nil || stage.State != step.want || view.Count() != 0 {
				t.Errorf("after %d seconds the stage is %+v (%v), and %d claims are stored", step.later, stage, err, view.Count())
			}
		}
	})
}
