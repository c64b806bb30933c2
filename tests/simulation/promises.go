package simulation

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node"
	"github.com/stemedb/stemedb/transport"
)

// healthDelay is how long after a change what the nodes say of their health must be true.
const healthDelay = 10 * time.Second

// checkHealthAndWrites says which promise is broken in a state that has lasted for the healthDelay, or "" if none
// is. failures are as for repeat.
func (c *testCluster) checkHealthAndWrites(ctx context.Context, s State) (broken string, failures []error) {
	for r, m := range c.members {
		if s.farAway(Role(r)) {
			continue
		}
		if err := readsIfReady(ctx, m.Node); err != nil {
			return fmt.Sprintf("%v said for %v that it was ready, and answered no default read: %v", Role(r), healthDelay, err), nil
		}
	}
	through := s.Majority
	// A removal that is still under way could lower the number that may be lost at any moment.
	if s.Change != Remove && c.mayLoseVoter(ctx) {
		c.end(s.Victim)
		through = c.roles()
		if served, failures := c.repeat(ctx, through, c.prepare(SmallWrite)); !served {
			return fmt.Sprintf("the cluster said that a voter may be lost, and took no write after the end of %v", s.Victim), failures
		}
	}
	return c.checkAcknowledged(ctx, through)
}

// readsIfReady fails if a node stays ready for the healthDelay without answering a default read.
func readsIfReady(ctx context.Context, n *node.Node) error {
	began := time.Now()
	var err error
	for n.Ready(ctx).Ready {
		if time.Since(began) > healthDelay {
			return err
		}
		if err = read(ctx, n); err == nil {
			break
		}
		time.Sleep(retryEvery)
	}
	return nil
}

// mayLoseVoter asks the leader, if there is one.
func (c *testCluster) mayLoseVoter(ctx context.Context) bool {
	for _, m := range c.members {
		if m.Health().Role == "leader" {
			answer, err := m.ChangeMembers(ctx, node.MemberRequest{Action: transport.ActionAutopilot})
			return err == nil && answer.Autopilot.FailureTolerance > 0
		}
	}
	return false
}

// checkAcknowledged looks for all claims that any node has acknowledged, with a default read.
func (c *testCluster) checkAcknowledged(ctx context.Context, through []Role) (broken string, failures []error) {
	c.mu.Lock()
	wanted := slices.Clone(c.acknowledged)
	c.mu.Unlock()
	var missing atomic.Pointer[assertion.Hash]
	served, failures := c.repeat(ctx, through, func(ctx context.Context, n *node.Node) error {
		view, err := n.Read(ctx, cluster.Consistency{})
		if err != nil {
			return err
		}
		for _, hash := range wanted {
			if _, err := view.Get(hash); err != nil {
				missing.Store(&hash)
			}
		}
		return view.Close()
	})
	if !served {
		return "service returned, but did not last", failures
	}
	if hash := missing.Load(); hash != nil {
		return fmt.Sprintf("a default read lacks the acknowledged claim %s", hash), nil
	}
	return "", nil
}
