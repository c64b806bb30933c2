package storm

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/relay"
)

// network is the relay between the nodes, and what the storm has done to it.
type network struct {
	*relay.Network // nil in a storm without network faults

	// faults holds a context for each network fault since the network was last seen healed. A
	// context ends with its fault.
	faults []context.Context
	// lagging says that a network fault may have left a node behind that the model takes for well.
	lagging bool
}

// connect makes the nodes reach each other through a relay.
func (s *storm) connect() (err error) {
	var nodes []relay.Node
	for i, n := range s.nodes {
		nodes = append(nodes, relay.Node{ClusterPort: s.blocks[i].ClusterPort(), GossipPort: s.blocks[i].GossipPort(), PID: n.process})
		n.Settings["advertise-addr"] = relay.Host
	}
	if s.net.Network, err = relay.Start(nodes); err != nil {
		return err
	}
	s.listAddresses()
	return nil
}

// listAddresses gives every node the current addresses of all slots, for its next start.
func (s *storm) listAddresses() {
	var join []string
	for _, n := range s.nodes {
		join = append(join, s.net.Addr(n.number))
	}
	for _, n := range s.nodes {
		n.Settings["join"] = strings.Join(join, ",")
	}
}

// err returns what the relay has seen that must never happen.
func (n *network) err() error {
	if n.Network == nil {
		return nil
	}
	return n.Err()
}

// begin starts the network fault of an event. The context that it returns ends when the fault has
// lasted its time, or when heal is called. Meanwhile the storm goes on.
func (n *network) begin(ctx context.Context, e Event) (fault context.Context, heal context.CancelFunc) {
	fault, heal = context.WithTimeout(ctx, e.Lasts)
	n.faults, n.lagging = append(n.faults, fault), true
	return fault, heal
}

// healed waits until all network faults have ended.
func (s *storm) healed(ctx context.Context) error {
	return s.until(ctx, "the network heals", func(context.Context) error {
		s.net.faults = slices.DeleteFunc(s.net.faults, func(fault context.Context) bool { return fault.Err() != nil })
		if len(s.net.faults) > 0 {
			return errors.New("a fault still lasts")
		}
		return nil
	})
}

// catchUp waits until the network has healed, a new write is committed, and every node that is well
// has applied it. These nodes then agree on who the members are. A majority must be well.
func (s *storm) catchUp(ctx context.Context) error {
	if !s.net.lagging {
		return nil
	}
	if err := s.healed(ctx); err != nil {
		return err
	}
	if err := s.writes(ctx, 1); err != nil {
		return err
	}
	for _, n := range s.nodes {
		if s.now.of[n.number] != well {
			continue
		}
		err := s.until(ctx, n.Name+" catches up after the network has healed", func(ctx context.Context) error {
			_, err := shown(ctx, n, s.load.subject(0), client.Consistency{})
			return err
		})
		if err != nil {
			return err
		}
	}
	s.net.lagging = false
	return nil
}

// confirmed waits for a change of the members. On a bad network the node that reports the change
// may be behind, or the change may never be committed. So it waits again once all have caught up.
func (s *storm) confirmed(ctx context.Context, what string, condition func(ctx context.Context) error) error {
	if err := s.until(ctx, what, condition); err != nil || !s.net.lagging {
		return err
	}
	if err := s.catchUp(ctx); err != nil {
		return err
	}
	return s.until(ctx, what, condition)
}

// disturbed says how many messages of each kind the network faults have hit.
func (n *network) disturbed() string {
	var counts []string
	for _, kind := range relay.Kinds() {
		counts = append(counts, fmt.Sprintf("%s %d", kind, n.Disturbed(kind)))
	}
	return strings.Join(counts, ", ")
}
