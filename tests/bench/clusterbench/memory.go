package clusterbench

import (
	"context"
	"sync"
	"time"

	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// watchEvery is far shorter than the peaks of memory, which last for seconds.
const watchEvery = 250 * time.Millisecond

// memory tells what each node has resident.
func memory(t *table, n *nodes, when string) {
	for _, each := range n.Nodes {
		if now, err := harness.ResidentOf(each.PID()); err != nil {
			t.fact("memory of %s %s: %v", n.describe(each), when, err)
		} else {
			t.fact("memory of %s %s: %v", n.describe(each), when, now)
		}
	}
}

// describe marks the leader, which needs more memory while it learns the truth model.
func (n *nodes) describe(node *localcluster.Node) string {
	if node.URL == n.leader {
		return node.Name + " (the first leader)"
	}
	return node.Name
}

// peak is the most memory that a process was seen to have.
type peak struct {
	harness.Resident
	after time.Duration
}

// watch samples the memory of a process until ctx ends, and at least once.
func watch(ctx context.Context, read func() (harness.Resident, error), began time.Time) (most peak) {
	for {
		if now, err := read(); err == nil && now.Total() > most.Total() {
			most = peak{now, time.Since(began)}
		}
		if timing.Sleep(ctx, watchEvery) != nil {
			return most
		}
	}
}

// withPeaks runs work, and then tells the most memory that each node had meanwhile, and how long after began.
// It returns the highest of these peaks.
func withPeaks(ctx context.Context, t *table, n *nodes, began time.Time, work func() error) (highest uint64, err error) {
	ctx, stop := context.WithCancel(ctx)
	peaks := make([]peak, len(n.Nodes))
	var watchers sync.WaitGroup
	for i, each := range n.Nodes {
		pid := each.PID()
		watchers.Go(func() {
			peaks[i] = watch(ctx, func() (harness.Resident, error) { return harness.ResidentOf(pid) }, began)
		})
	}
	err = work()
	stop()
	watchers.Wait()
	for i, most := range peaks {
		highest = max(highest, most.Total())
		if most.Total() > 0 {
			t.fact("peak of %s meanwhile: %v, after %v", n.describe(n.Nodes[i]), most.Resident, most.after.Round(time.Second))
		}
	}
	return highest, err
}
