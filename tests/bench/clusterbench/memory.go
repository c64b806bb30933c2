package main

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/prometheus/procfs"

	"github.com/stemedb/stemedb/internal/localcluster"
)

// watchEvery is far shorter than the peaks of memory, which last for seconds.
const watchEvery = 250 * time.Millisecond

// resident is the memory of a process, as the kernel counts it. Mapped files are the program, the
// search index and a boltdb log. The kernel can take back what it needs of them, unless they are on a tmpfs.
type resident struct{ anonymous, mapped uint64 }

func (r resident) total() uint64 { return r.anonymous + r.mapped }

func (r resident) String() string {
	return fmt.Sprintf("%d MiB (%d anonymous, %d of mapped files)", r.total()/mebi, r.anonymous/mebi, r.mapped/mebi)
}

func residentOf(pid int) (resident, error) {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return resident{}, err
	}
	status, err := process.NewStatus()
	return resident{status.RssAnon, status.RssFile + status.RssShmem}, err
}

// memory tells what each node has resident.
func memory(t *table, n *nodes, when string) {
	for _, each := range n.Nodes {
		if now, err := residentOf(each.PID()); err != nil {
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
	resident
	after time.Duration
}

// watch samples the memory of a process until ctx ends, and at least once.
func watch(ctx context.Context, read func() (resident, error), began time.Time) (most peak) {
	for {
		if now, err := read(); err == nil && now.total() > most.total() {
			most = peak{now, time.Since(began)}
		}
		select {
		case <-time.After(watchEvery):
		case <-ctx.Done():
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
		watchers.Go(func() { peaks[i] = watch(ctx, func() (resident, error) { return residentOf(pid) }, began) })
	}
	err = work()
	stop()
	watchers.Wait()
	for i, most := range peaks {
		highest = max(highest, most.total())
		if most.total() > 0 {
			t.fact("peak of %s meanwhile: %v, after %v", n.describe(n.Nodes[i]), most.resident, most.after.Round(time.Second))
		}
	}
	return highest, err
}
