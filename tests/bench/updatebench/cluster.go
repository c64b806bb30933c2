package updatebench

import (
	"context"
	"errors"
	"fmt"

	"github.com/prometheus/procfs"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// cluster is that of one run.
type cluster struct {
	*localcluster.TemporaryCluster
	db *client.Client
}

// start starts a new cluster. If expires is set, it keeps replaced claims for so many seconds.
func (b *benchmark) start(ctx context.Context, nodes int, expires bool, seconds uint64) (*cluster, error) {
	started, err := b.Start(ctx, nodes, b.settings)
	if err != nil {
		return nil, err
	}

	db, err := client.New(started.URLs())
	if err != nil {
		return nil, errors.Join(err, started.Close())
	}

	c := &cluster{started, db}
	if expires {
		if _, err := db.SetExpiry(ctx, v1.ExpiryRequest{Seconds: &seconds}); err != nil {
			return nil, errors.Join(err, c.close())
		}
	}
	return c, nil
}

func (c *cluster) close() error {
	c.db.Close()
	return c.Close()
}

// claims returns how many the cluster stores.
func (c *cluster) claims(ctx context.Context) (uint64, error) {
	health, err := c.db.Health(ctx, 0)
	if err != nil {
		return 0, err
	}
	return health.AssertionsCount, nil
}

// usage is what nodes have used. The bytes are those that Linux sends to the disk, for the Raft log and compactions too.
type usage struct{ cpuSeconds, bytesWritten float64 }

// usageOf adds up what some nodes have used since they started.
func usageOf(nodes []*localcluster.Node) (u usage, err error) {
	for _, n := range nodes {
		process, err := procfs.NewProc(n.PID())
		if err != nil {
			return u, fmt.Errorf("find the process of %s: %w", n.Name, err)
		}

		counts, err := process.IO()
		if err != nil {
			return u, fmt.Errorf("read how much %s has written: %w", n.Name, err)
		}
		u.bytesWritten += float64(counts.WriteBytes)
	}

	u.cpuSeconds, err = harness.ProcessorSeconds(nodes...)
	return u, err
}
