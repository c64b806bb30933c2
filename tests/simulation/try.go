package simulation

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

const (
	// Patience is how long after the beginning of the faults service must have returned.
	Patience = 30 * time.Second
	// runningTime is how long a cluster runs before the faults, so that its periodic work has opened its connections.
	runningTime = 2 * time.Second
	// noticeTime is how long the faults last before the first request. Without it, a request could
	// succeed just before the nodes notice a fault and stop serving.
	noticeTime = 2 * time.Second
	// retryEvery is the pause of a client after a request has failed.
	retryEvery = time.Second
	// largeClaims make a write of over 16 KiB, which travels on connections of its own.
	largeClaims = 120
)

// Request is a kind of request that a cluster has to serve.
type Request string

// The kinds of request.
const (
	SmallWrite Request = "small write"
	Read       Request = "default read"
	LargeWrite Request = "large write"
)

// requests are in the order in which they are tried.
var requests = []Request{SmallWrite, Read, LargeWrite}

// Outcome is what a cluster did in a state.
type Outcome struct {
	// Unserved is the first request that did not succeed in time. It is empty if service returned.
	Unserved Request
	// Broken says which other promise the cluster has broken, if any.
	Broken string
	// Took is the simulated time from the beginning of the faults to the end of the last request.
	Took time.Duration
	// Nodes has a line for each node after an outage: what it says of itself, and how it last answered.
	Nodes []string
}

// Failed reports whether the cluster has broken a promise.
func (o Outcome) Failed() bool { return o.Unserved != "" || o.Broken != "" }

// String describes the outcome, with a line for each fact.
func (o Outcome) String() string {
	if o.Broken != "" {
		return o.Broken + "\n" + strings.Join(o.Nodes, "\n")
	}
	if o.Unserved == "" {
		return fmt.Sprintf("service returned within %v", o.Took.Round(time.Millisecond))
	}
	return fmt.Sprintf("no %s succeeded within %v\n%s", o.Unserved, o.Took, strings.Join(o.Nodes, "\n"))
}

// Try runs a new cluster in a state. An outage is its result, and does not fail the test. The nodes
// write their logs to log, unless that is nil.
func Try(t *testing.T, s State, log io.Writer) (outcome Outcome) {
	t.Helper()
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, s, log)
		c.warmUp(t, s)
		c.enter(s)
		if s.Change == Join {
			c.add(t, "newcomer")
		}
		ctx, cancel := context.WithCancel(t.Context())
		var clients sync.WaitGroup
		c.startClients(ctx, &clients, s)
		outcome = c.judge(ctx, s)
		cancel()
		clients.Wait()
	})
	return outcome
}

// startClients sends the requests that belong to a state. They may fail, since they also go to broken nodes.
func (c *testCluster) startClients(ctx context.Context, clients *sync.WaitGroup, s State) {
	if s.LargeWriteAfter {
		clients.Go(func() { _ = c.prepare(LargeWrite)(ctx, c.members[Leader].Node) })
	}
	if s.Change == Remove {
		clients.Go(func() { c.remove(ctx, s) })
	}
	if !s.Busy {
		return
	}
	for _, m := range c.members {
		clients.Go(func() {
			for range timing.NowAndTicks(ctx, time.Second) {
				_ = c.prepare(SmallWrite)(ctx, m.Node)
			}
		})
	}
}

// judge checks the promises in a state that has just begun, and in those that follow it.
func (c *testCluster) judge(ctx context.Context, s State) Outcome {
	outcome := c.awaitService(ctx, s.Majority)
	if outcome.Failed() {
		return outcome
	}
	if s.Next != nil {
		next := *s.Next
		next.Victim = s.Victim
		c.enter(next)
		later := c.judge(ctx, next)
		later.Took = max(later.Took, outcome.Took)
		return later
	}
	time.Sleep(healthDelay - outcome.Took)
	if broken, failures := c.checkHealthAndWrites(ctx, s); broken != "" {
		outcome.Broken = broken
		outcome.Nodes = c.describe(failures)
	}
	return outcome
}

// warmUp uses the sound cluster, so that the faults meet open connections.
func (c *testCluster) warmUp(t *testing.T, s State) {
	t.Helper()
	send := func(r Request, to member) {
		if err := c.prepare(r)(t.Context(), to.Node); err != nil {
			t.Fatalf("a %s at %s before the faults: %v", r, to.ID(), err)
		}
	}
	for _, m := range c.members {
		send(SmallWrite, m)
	}
	if s.LargeWriteBefore {
		send(LargeWrite, c.members[Leader])
	}
	time.Sleep(runningTime)
}

// awaitService tries each kind of request until it succeeds or the Patience is over.
func (c *testCluster) awaitService(ctx context.Context, through []Role) Outcome {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	began := time.Now()
	time.Sleep(noticeTime)
	for _, r := range requests {
		served, failures := c.repeat(ctx, through, c.prepare(r))
		if !served {
			return Outcome{Unserved: r, Took: time.Since(began), Nodes: c.describe(failures)}
		}
	}
	return Outcome{Took: time.Since(began)}
}

// sender sends the same request each time that it is called.
type sender func(context.Context, *node.Node) error

// prepare makes a request. A write has claims that no earlier one had.
func (c *testCluster) prepare(r Request) sender {
	if r == Read {
		return read
	}
	count := 1
	if r == LargeWrite {
		count = largeClaims
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	var entries []assertion.Entry
	for _, claim := range claimtest.Claims(c.claims, count) {
		entries = append(entries, claim)
	}
	c.claims += count
	return func(ctx context.Context, n *node.Node) error {
		written, err := n.Write(ctx, cluster.Caller{}, entries...)
		if err != nil {
			return err
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		for _, result := range written.Results {
			c.acknowledged = append(c.acknowledged, result.Hash)
		}
		return nil
	}
}

func read(ctx context.Context, n *node.Node) error {
	view, err := n.Read(ctx, cluster.Consistency{})
	if err != nil {
		return err
	}
	return view.Close()
}

// repeat sends a request to each of some nodes again and again, until one has served it, ctx ends or the
// Patience is over. It returns the last failure of each node, by Role.
func (c *testCluster) repeat(ctx context.Context, through []Role, send sender) (served bool, failures []error) {
	ctx, cancel := context.WithTimeout(ctx, Patience)
	defer cancel()
	failures = make([]error, len(c.members))
	successes := make(chan struct{}, len(through))
	var clients sync.WaitGroup
	for _, r := range through {
		clients.Go(func() {
			for ctx.Err() == nil {
				err := send(ctx, c.members[r].Node)
				if err == nil {
					successes <- struct{}{}
					cancel()
					return
				}
				if ctx.Err() == nil || failures[r] == nil { // an attempt that was cut short says less
					failures[r] = err
				}
				_ = timing.Sleep(ctx, retryEvery)
			}
		})
	}
	clients.Wait()
	return len(successes) > 0, failures
}

// describe returns a line for each node.
func (c *testCluster) describe(failures []error) []string {
	var lines []string
	for r, m := range c.members {
		health := m.Health()
		line := fmt.Sprintf("%v (%s) is now a %s with status %s", Role(r), m.ID(), health.Role, health.Status)
		if failures != nil && failures[r] != nil {
			line += ", and answered: " + failures[r].Error()
		}
		lines = append(lines, line)
	}
	return lines
}
