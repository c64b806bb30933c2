package clusterbench

import (
	"context"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/localcluster"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const (
	// replicas is more than one, so that what they cost the leader stands out from the noise.
	replicas = 2
	// replicatedRate is the writes a second. It is fixed, because the cost of a write depends on how
	// many share a log entry.
	replicatedRate = 500
	// replicatedClaims is how many claims there are to be read.
	replicatedClaims = 2000
)

// roleNames are in the order of the nodes of a metered cluster.
var roleNames = []string{"leader", "follower", "replica"}

// metered is a cluster in which the processor time of one node of each role is read.
type metered struct {
	*nodes
	urls   []string // in the order of roleNames
	db     *client.Client
	blocks []*localcluster.Block
	next   int // the number of the next claim
}

// work is something that a metered cluster does. It returns the number of operations.
type work struct {
	name string
	on   *metered
	do   func(context.Context) (operations float64, err error)
	// spent has, for each role, the microseconds of an operation in each round.
	spent [][]float64
}

// measureReplicas measures the processor time that each role spends on a read and on a write. Nodes
// that share processors cannot show a higher rate, but these times say what nodes of their own would.
func measureReplicas(ctx context.Context, c *config, t *table) error {
	plain, err := startMetered(ctx, c, 0)
	if err != nil {
		return err
	}
	defer plain.close()
	extended, err := startMetered(ctx, c, replicas)
	if err != nil {
		return err
	}
	defer extended.close()
	with := fmt.Sprintf("%d replicas", replicas)
	works := []*work{
		plain.idle(c, "an idle second, no replica"), extended.idle(c, "an idle second, "+with),
		plain.writes(c, t, "a write, no replica"), extended.writes(c, t, "a write, "+with),
	}
	for role := 1; role < len(roleNames); role++ {
		works = append(works, extended.reads(c, t, role, "local"), extended.reads(c, t, role, "linearizable"))
	}
	for range c.rounds {
		for _, w := range works {
			if err := w.measure(ctx); err != nil {
				return fmt.Errorf("%s: %w", w.name, err)
			}
		}
	}
	for _, w := range works {
		t.fact("%s", w)
	}
	return nil
}

func (w *work) measure(ctx context.Context) error {
	before, err := w.on.metric(ctx, "process_cpu_seconds_total")
	if err != nil {
		return err
	}
	operations, err := w.do(ctx)
	if err != nil {
		return err
	}
	after, err := w.on.metric(ctx, "process_cpu_seconds_total")
	if err != nil {
		return err
	}
	if w.spent == nil {
		w.spent = make([][]float64, len(after))
	}
	for role := range after {
		w.spent[role] = append(w.spent[role], 1e6*(after[role]-before[role])/operations)
	}
	return nil
}

func (w *work) String() string {
	line := fmt.Sprintf("%-40s µs of processor time:", w.name)
	for role, rounds := range w.spent {
		line += fmt.Sprintf("  %s %6.0f", roleNames[role], loadtest.Median(rounds))
	}
	return line
}

// startMetered starts three voters, adds some replicas, and stores the claims that are read.
func startMetered(ctx context.Context, c *config, added int) (*metered, error) {
	n, err := startNodes(ctx, c, c.logStores(raftlog.WAL)[0])
	if err != nil {
		return nil, err
	}
	m := &metered{nodes: n, urls: []string{n.leader, n.follower}, next: c.hot + few}
	if err := m.extend(ctx, added); err != nil {
		m.close()
		return nil, err
	}
	return m, nil
}

func (m *metered) extend(ctx context.Context, added int) (err error) {
	if m.blocks, err = localcluster.ReserveBlocks(added); err != nil {
		return err
	}
	for _, block := range m.blocks {
		m.Add(block.Port).Settings["non-voter"] = "true"
	}
	if added > 0 {
		m.urls = append(m.urls, m.Nodes[len(m.Nodes)-1].URL)
	}
	if m.db, err = client.New(m.urls); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	if err := m.Start(); err != nil {
		return err
	}
	if err := m.WaitReady(ctx); err != nil {
		return err
	}
	if err := m.source.store(ctx, m.nodes, 0, replicatedClaims, inRequest, 0); err != nil {
		return err
	}
	m.next = max(m.next, replicatedClaims)
	return m.awaitSearch(ctx)
}

func (m *metered) close() {
	if m.db != nil {
		m.db.Close()
	}
	_ = m.Close()
	for _, block := range m.blocks {
		_ = block.Release()
	}
}

// metric reads a metric from the node of each role.
func (m *metered) metric(ctx context.Context, name string) ([]float64, error) {
	values := make([]float64, len(m.urls))
	for role := range values {
		page, err := m.db.Document(ctx, role, "/metrics")
		if err == nil {
			values[role], err = loadtest.MetricIn(page, name)
		}
		if err != nil {
			return nil, fmt.Errorf("the %s: %w", roleNames[role], err)
		}
	}
	return values, nil
}

// awaitSearch waits until what was written can be searched, since indexing belongs to its cost.
func (m *metered) awaitSearch(ctx context.Context) error {
	applied, err := m.metric(ctx, "stemedb_applied_index")
	for role := 0; err == nil && role < len(m.urls); role++ {
		_, err = m.db.Document(ctx, role, fmt.Sprintf("/v1/search?q=999999999&min_index=%.0f", applied[0]))
	}
	return err
}

func (m *metered) idle(c *config, name string) *work {
	return &work{name: name, on: m, do: func(ctx context.Context) (float64, error) {
		return c.duration.Seconds(), timing.Sleep(ctx, c.duration)
	}}
}

// writes sends single claims to the leader.
func (m *metered) writes(c *config, t *table, name string) *work {
	return &work{name: name, on: m, do: func(ctx context.Context) (float64, error) {
		db, err := client.New([]string{m.leader})
		if err != nil {
			return 0, err
		}
		defer db.Close()
		first, count := m.next, 1+int(c.duration.Seconds()*replicatedRate)
		m.next += count
		load := loadtest.Load{Workers: clients, Rate: replicatedRate, Count: uint64(count), Do: func(ctx context.Context, _ int, k uint64) error {
			_, err := send(ctx, db, m.source.signed, first+int(k), 1)
			return err
		}}
		written, err := harness.Measure(ctx, load, 1)
		if err != nil {
			return 0, err
		}
		t.row(name).add(written, nil)
		return float64(written.Operations), m.awaitSearch(ctx)
	}}
}

// reads keeps the node of a role busy with reads of single claims.
func (m *metered) reads(c *config, t *table, role int, level string) *work {
	name := fmt.Sprintf("a %s read on the %s", level, roleNames[role])
	return &work{name: name, on: m, do: func(ctx context.Context) (_ float64, err error) {
		hashes := make([]assertion.Hash, replicatedClaims)
		for i := range hashes {
			if hashes[i], err = m.source.hash(i); err != nil {
				return 0, err
			}
		}
		read, err := readClaims(ctx, c, m.urls[role], level, hashes)
		if err != nil {
			return 0, err
		}
		t.row(name).add(read, nil)
		return float64(read.Operations), nil
	}}
}
