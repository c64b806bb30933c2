package peerbench

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/process/localcluster"
)

const (
	defaultClients = 16
	minDuration    = 10 * time.Millisecond
	// Records are prepared for these rates. A faster system ends its load early.
	maxWriteRate, maxBatchRate = 10_000, 30_000
	// The open loops run at steadyRate, with enough clients to keep it through a stall.
	steadyRate, steadyClients = 1000, 48
	// failoverWrites are sent, and the leader is killed after half of them.
	failoverWrites = 600
)

// The labels of the closed loops.
const (
	writesBy1    = "writes, 1 client"
	writesBy2    = "writes, 2 clients"
	writesBy4    = "writes, 4 clients"
	writesBy16   = "writes, 16 clients"
	writesBy100  = "writes, 100 clients"
	batchesOf10  = "records in batches of 10"
	batchesOf100 = "records in batches of 100"
	pointReads   = "linearizable reads"
)

var (
	p99Alone      = metric{tableSpeed, "p99 of 1,000 reads a second (ms)"}
	p99WithWrites = metric{tableSpeed, "p99 of those reads during 1,000 writes a second (ms)"}
	p99Writes     = metric{tableSpeed, "p99 of those writes (ms)"}
	failoverGap   = metric{tableSpeed, "longest gap, leader killed (ms)"}

	concurrentAlone  = metric{tableSpeed, "load-test: p99 of 100 readers alone (ms)"}
	concurrentMedian = metric{tableSpeed, "load-test: median of reads beside 1,000 writes a second (ms)"}
	concurrentReads  = metric{tableSpeed, "load-test: p99 of reads beside 1,000 writes a second (ms)"}
	concurrentWrites = metric{tableSpeed, "load-test: p99 of those writes (ms)"}
)

const (
	failoverWorkload = "failover"
	concurrentJob    = "concurrent"
)

type workload struct {
	name string
	run  func(context.Context, *trial) error
}

// workloads run in this order. Batches come late because they leave a faster system
// with far more data, and failover last because it leaves two nodes.
var workloads = []workload{
	{"writes-1", writes(writesBy1, 1, 1)},
	{"writes-2", writes(writesBy2, 2, 1)},
	{"writes-4", writes(writesBy4, 4, 1)},
	{"writes-16", writes(writesBy16, 16, 1)},
	{"writes-100", writes(writesBy100, 100, 1)},
	{"reads", reads},
	{"latency", latency},
	{"batches-10", writes(batchesOf10, defaultClients, 10)},
	{"batches-100", writes(batchesOf100, defaultClients, 100)},
	{failoverWorkload, failover},
}

// workloadNames lists what -only accepts.
func workloadNames() (names []string) {
	for _, w := range workloads {
		names = append(names, w.name)
	}
	for _, j := range jobs {
		names = append(names, j.name)
	}
	return names
}

// selects reports whether a word of -only stands for the workload or job of that name.
func selects(word, name string) bool { return name == word || strings.HasPrefix(name, word+"-") }

func warmUp(ctx context.Context, t *trial) error {
	const batch = 10
	l, err := t.writeLoad(warmUpRecords/batch, batch, t.toAllNodes)
	if err != nil {
		return err
	}
	if _, err = t.measure(ctx, l); err != nil {
		return err
	}
	if t.cluster.ours() {
		t.cluster.protocol, err = negotiate(ctx, t.cluster.nodes[t.cluster.leader], t.data.records[:batch])
	}
	return err
}

func writes(label string, clients, batch int) func(context.Context, *trial) error {
	requestRate := float64(min(maxWriteRate, maxBatchRate/batch))
	return func(ctx context.Context, t *trial) error {
		l, err := t.writeLoad(int(requestRate*t.config.duration.Seconds()), batch, t.toLeader)
		if err != nil {
			return err
		}
		l.Workers = clients
		return t.throughput(ctx, label, l)
	}
}

func reads(ctx context.Context, t *trial) error {
	return t.throughput(ctx, pointReads, t.readLoad(t.toLeader))
}

// latency reads from all nodes at a fixed rate, first alone and then during writes.
func latency(ctx context.Context, t *trial) error {
	steady := func(l load) (*loadtest.Measurement, error) {
		l.Workers, l.Rate, l.Duration = steadyClients, steadyRate, t.config.duration
		return t.measure(ctx, l)
	}
	reading := t.readLoad(t.toAllNodes)
	writing, err := t.writeLoad(int(steadyRate*t.config.duration.Seconds()), 1, t.toAllNodes)
	if err != nil {
		return err
	}
	if err := t.cluster.waitIdle(); err != nil {
		return err
	}
	alone, err := steady(reading)
	if err != nil {
		return err
	}
	var (
		writer   sync.WaitGroup
		written  *loadtest.Measurement
		writeErr error
	)
	writer.Go(func() { written, writeErr = steady(writing) })
	withWrites, err := steady(reading)
	writer.Wait()
	if err := errors.Join(err, writeErr, t.cluster.watches.check()); err != nil {
		return err
	}
	t.note(p99Alone, alone.P99)
	t.note(p99WithWrites, withWrites.P99)
	t.note(p99Writes, written.P99)
	return nil
}

// concurrent runs a round of load-test's scenario of that name, on one node that is started as
// load-test starts it. Unlike latency, it reads answers too, and so suits only StemeDB.
func concurrent(ctx context.Context, t *trial) (err error) {
	syscall.Sync() // what the trial before has left for the disk
	node, err := localcluster.TemporaryOf(ctx, t.cluster.binary, t.dir, 1, t.cluster.settings)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, node.Close()) }()
	alone, both, err := loadtest.ConcurrentRound(ctx, node.URLs(), t.config.duration)
	if err != nil {
		return err
	}
	t.note(concurrentAlone, alone.Reads.P99)
	t.note(concurrentMedian, both.Reads.P50)
	t.note(concurrentReads, both.Reads.P99)
	t.note(concurrentWrites, both.Writes.P99)
	return nil
}

// failover writes through the followers and kills the leader.
func failover(ctx context.Context, t *trial) error {
	leader := t.cluster.leader
	followers := slices.Delete(slices.Clone(t.cluster.nodes), leader, leader+1)
	var sent atomic.Int64
	l, err := t.writeLoad(failoverWrites, 1, func(ctx context.Context, client int, r request) error {
		if sent.Add(1) == failoverWrites/2 {
			if err := t.cluster.processes.Nodes[leader].Kill(); err != nil {
				return err
			}
		}
		// A request that went to the dead leader may hang for seconds. The clients give
		// up at different times, so that one of them soon meets the new leader.
		timeout := time.Duration(200+25*client) * time.Millisecond
		return retry(ctx, followers[client%len(followers)], r, timeout)
	})
	if err != nil {
		return err
	}
	if err := t.cluster.waitIdle(); err != nil {
		return err
	}
	m, err := t.measure(ctx, l)
	if err != nil {
		return err
	}
	t.note(failoverGap, m.LongestGapMS)
	return nil
}

// retry sends a request until it succeeds or ctx ends.
func retry(ctx context.Context, node endpoint, r request, timeout time.Duration) error {
	for {
		attempt, cancel := context.WithTimeout(ctx, timeout)
		err := node.send(attempt, r)
		cancel()
		if err == nil {
			return nil
		}
		if timing.Sleep(ctx, 10*time.Millisecond) != nil {
			return err
		}
	}
}
