package peerbench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime"
	"sync"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const (
	// patience bounds every wait for a cluster.
	patience  = 5 * time.Minute
	pollEvery = 100 * time.Millisecond
	// recheckAfter is short, because the wait for a follower counts against the rate of a load.
	recheckAfter = 25 * time.Millisecond
	// A cluster is idle when it takes less than idleShare of one processor. One
	// that never gets there is given idleWithin.
	idleShare  = 0.25
	idleWithin = 5 * time.Second
	// searchPause is longer than a search index waits before it saves and merges its segments.
	searchPause = 600 * time.Millisecond
)

// cluster is the running nodes of a system.
type cluster struct {
	system
	size       int
	processes  *localcluster.Cluster
	ports      []*localcluster.Block
	tls        localcluster.Certificate // zero on bare nodes
	rootSecret string                   // of StemeDB in production

	client      *http.Client
	etcdClients []EtcdClient
	// The loads go to nodes, and the checks to operators. In production, these have other credentials.
	nodes, operators []endpoint
	watches          watches

	leader int // as of the last waitFor
	// indexed is how many records the search index had at the last waitFor, and since when.
	indexed   int
	indexedAt time.Time
}

// waitFor waits until there is a leader, and every live node holds exactly so many
// records and can search them if it has search.
func (c *cluster) waitFor(ctx context.Context, records int) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		leader, err := c.check(ctx, records)
		if err == nil {
			if leader.hasSearch && records != c.indexed {
				c.indexed, c.indexedAt = records, time.Now()
			}
			return nil
		}
		if errors.Is(err, errSearchBehind) && c.searchAll(ctx) == nil {
			continue
		}
		if timing.Sleep(ctx, recheckAfter) != nil {
			return err
		}
	}
}

var errSearchBehind = errors.New("the search index has not caught up")

// searchAll waits for the search indexes of all nodes at once, as users who search would.
func (c *cluster) searchAll(ctx context.Context) error {
	errs := make([]error, c.size)
	var searches sync.WaitGroup
	for i, n := range c.processes.Nodes {
		if n.Running() {
			searches.Go(func() { errs[i] = c.operators[i].send(ctx, anySearch) })
		}
	}
	searches.Wait()
	return errors.Join(errs...)
}

// catchUp is waitFor, after which every node of StemeDB also brings its list of disputes and its tree
// for proofs up to date. A node may do that so slowly by itself that it seems idle.
func (c *cluster) catchUp(ctx context.Context, records int) error {
	if err := c.waitFor(ctx, records); err != nil {
		return err
	}
	if !c.ours() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	errs := make([]error, c.size)
	var waits sync.WaitGroup
	for i, n := range c.processes.Nodes {
		waits.Go(func() { errs[i] = c.awaitDisputesAndProofs(ctx, n) })
	}
	waits.Wait()
	return errors.Join(errs...)
}

func (c *cluster) awaitDisputesAndProofs(ctx context.Context, n *localcluster.Node) error {
	if _, err := harness.AwaitDisputes(ctx, n, c.asOperator()...); err != nil {
		return err
	}
	return harness.Retry(ctx, n, func(db *client.Client) error {
		_, err := db.Checkpoint(ctx, client.Consistency{})
		return err
	}, c.asOperator()...)
}

func (c *cluster) check(ctx context.Context, records int) (leader status, err error) {
	for i, n := range c.processes.Nodes {
		if !n.Running() {
			continue
		}
		switch s, err := c.status(ctx, c.operators[i]); {
		case err != nil:
			return status{}, err
		case s.records != records:
			return status{}, fmt.Errorf("%s holds %d records, but %d were acknowledged", n.Name, s.records, records)
		case s.searchBehind:
			return status{}, fmt.Errorf("%s: %w", n.Name, errSearchBehind)
		case s.leader:
			c.leader, leader = i, s
		}
	}
	if !leader.leader {
		return status{}, errors.New("there is no leader")
	}
	return leader, nil
}

func (c *cluster) processorSeconds() (float64, error) {
	return harness.ProcessorSeconds(c.processes.Nodes...)
}

// waitIdle lets compactions and the like finish. It also collects
// the client's garbage, so that this does not fall into the next load.
func (c *cluster) waitIdle() error {
	runtime.GC()
	time.Sleep(searchPause - time.Since(c.indexedAt))
	used, err := c.processorSeconds()
	for began := time.Now(); err == nil && time.Since(began) < idleWithin; {
		before := used
		time.Sleep(pollEvery)
		used, err = c.processorSeconds()
		if used-before < idleShare*pollEvery.Seconds() {
			break
		}
	}
	return err
}

// idleProcessorSeconds waits until the cluster is idle, and returns the processor time of each node.
func (c *cluster) idleProcessorSeconds() (seconds []float64, err error) {
	if err := c.waitIdle(); err != nil {
		return nil, err
	}
	for _, n := range c.processes.Nodes {
		used, err := harness.ProcessorSeconds(n)
		if err != nil {
			return nil, err
		}
		seconds = append(seconds, used)
	}
	return seconds, nil
}
