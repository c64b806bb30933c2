package simulation

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// slowOwnName is a host on which looking up its own name takes several election timeouts.
type slowOwnName struct{ *sim.Host }

func (h slowOwnName) LookUp(ctx context.Context, name string) ([]string, error) {
	if name == h.Name() {
		if err := timing.Sleep(ctx, 1800*time.Millisecond); err != nil {
			return nil, err
		}
	}
	return h.Host.LookUp(ctx, name)
}

// Raft stands for election while the gossip still waits for its address.
func TestANodeWithADamagedLogSurvivesASlowStart(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, State{Nodes: 3}, nil)
		damaged := &c.members[2]
		if err := damaged.Stop(t.Context()); err != nil {
			t.Fatal(err)
		}

		cfg := settings(damaged.host, c.join, filepath.Join(c.dir, damaged.ID()), nil)
		logs, err := raftlog.Open(cfg.DataDir, cfg.Offline().Log)
		if err != nil {
			t.Fatal(err)
		}
		err = logs.Set([]byte(raftlog.KeyOwes), []byte(`{"leader": true, "why": "its last write is damaged"}`))
		if err := errors.Join(err, logs.Close()); err != nil {
			t.Fatal(err)
		}

		cfg.Network = slowOwnName{damaged.host}
		restarted, err := node.Start(t.Context(), cfg)
		if err != nil {
			t.Fatal(err)
		}
		damaged.Node = restarted
		wait.For(t, "the cluster is ready again", func() bool { return c.ready(t.Context()) })
	})
}
