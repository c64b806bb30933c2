package peerbench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const (
	// warmUpRecords are written first, so that connections are open and there is something to read.
	warmUpRecords = 1000
	// sampleSize is how many records are read back after a load.
	sampleSize = 100
	// stride is a large prime, which scatters consecutive reads over the records.
	stride = 1_000_003
)

// trial is one system's part of a round: all workloads on one new cluster, or one job.
type trial struct {
	config  *config
	data    *dataset
	updates *dataset // of the application
	same    *sameWork
	note    func(metric, float64)
	dir     string // of the nodes' data and logs
	cluster *cluster
	stored  int // the first so many records of the dataset were acknowledged
}

func (t *trial) run(ctx context.Context, s system, nodes int, work func(context.Context, *trial) error) (err error) {
	if t.dir, err = os.MkdirTemp(t.config.Dir, "peerbench-"); err != nil {
		return err
	}
	t.cluster = &cluster{system: s, size: nodes}
	t.stored = 0
	if nodes > 0 {
		err = t.cluster.start(ctx, t.dir)
	}
	if err == nil {
		err = work(ctx, t)
	}
	err = errors.Join(err, t.cluster.close())
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("%w; the logs and data of the nodes are kept in %s", err, t.dir)
	}
	return errors.Join(err, os.RemoveAll(t.dir))
}

func runWorkloads(ctx context.Context, t *trial) error {
	for _, w := range append([]workload{{"warm-up", warmUp}}, t.config.workloads...) {
		if err := w.run(ctx, t); err != nil {
			return fmt.Errorf("%s: %w", w.name, err)
		}
		if err := t.verify(ctx); err != nil {
			return fmt.Errorf("check the records after %s: %w", w.name, err)
		}
	}
	return nil
}

func (t *trial) verify(ctx context.Context) error {
	if err := t.cluster.waitFor(ctx, t.stored); err != nil {
		return err
	}
	sample := t.readLoad(t.toLeader)
	sample.Count = sampleSize
	_, err := t.measure(ctx, sample)
	return err
}

// sender delivers a client's request to some node.
type sender func(ctx context.Context, client int, r request) error

func (t *trial) toLeader(ctx context.Context, _ int, r request) error {
	return t.cluster.nodes[t.cluster.leader].send(ctx, r)
}

func (t *trial) toAllNodes(ctx context.Context, client int, r request) error {
	return t.cluster.nodes[client%t.cluster.size].send(ctx, r)
}

// load is a stream of requests.
type load struct {
	loadtest.Load
	batch int // records that each request writes; 0 for reads
}

// writeLoad prepares so many requests with the next records of the dataset.
func (t *trial) writeLoad(count, batch int, send sender) (load, error) {
	records, err := t.data.slice(t.stored, count*batch)
	if err != nil {
		return load{}, err
	}
	var requests []request
	for chunk := range slices.Chunk(records, batch) {
		requests = append(requests, t.cluster.write(chunk))
	}
	do := func(ctx context.Context, client int, k uint64) error { return send(ctx, client, requests[k]) }
	return load{loadtest.Load{Workers: defaultClients, Count: uint64(count), Do: do}, batch}, nil
}

// readLoad reads the records that are stored by now. The caller bounds it.
func (t *trial) readLoad(send sender) load {
	records := t.data.records[:t.stored]
	do := func(ctx context.Context, client int, k uint64) error {
		return send(ctx, client, t.cluster.read(records[k*stride%uint64(len(records))]))
	}
	return load{Load: loadtest.Load{Workers: defaultClients, Do: do}}
}

// measure runs a load, in which no request may fail.
func (t *trial) measure(ctx context.Context, l load) (*loadtest.Measurement, error) {
	ctx, cancel := context.WithTimeout(ctx, l.Duration+patience)
	defer cancel()
	m, err := harness.Measure(ctx, l.Load, max(l.batch, 1))
	if l.batch > 0 {
		t.stored += int(m.Operations) * l.batch
	}
	return m, err
}
