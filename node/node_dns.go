package node

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/net/ownname"
)

// namePatience is how long a node keeps asking for a name that it is to listen and be reached at. DNS
// may learn of a machine, or of its new address, only after it has started.
const namePatience = time.Minute

// boundName is a name at which the node listens, with the address that it had at the start.
type boundName struct {
	*ownname.Name

	address netip.Addr
}

// awaitNames waits until the node's own names can be looked up, and until those at which it listens
// lead to this machine. It puts their addresses into ClusterAddr and GossipAddr.
func (c *Config) awaitNames(ctx context.Context) (bound []boundName, err error) {
	for _, setting := range []*string{&c.ClusterAddr, &c.GossipAddr} {
		host, port, _ := net.SplitHostPort(*setting) // Validate has looked at it
		name := ownname.New(host, c.Network)
		if name == nil || c.Alone {
			continue
		}
		address, err := awaitName(ctx, name, true, c.Logger)
		if err != nil {
			return nil, err
		}
		*setting = net.JoinHostPort(address.String(), port)
		bound = append(bound, boundName{name, address})
	}
	if name := ownname.New(c.AdvertiseHost, c.Network); name != nil {
		_, err = awaitName(ctx, name, false, c.Logger)
	}
	return bound, err
}

// awaitName waits until a name has an address, which must be one of this machine if local is set.
func awaitName(ctx context.Context, name *ownname.Name, local bool, log *slog.Logger) (netip.Addr, error) {
	retrying, cancel := context.WithTimeout(ctx, namePatience) // which cuts no lookup short
	defer cancel()
	for first := true; ; first = false {
		address, err := name.Resolve(ctx)
		if err == nil && local && !name.Local() {
			err = fmt.Errorf("it leads to %s, where this machine cannot listen", address)
		}
		switch {
		case err == nil && first:
			return address, nil
		case err == nil:
			log.Info("this node's own name can be looked up now", "host", name.Host())
			return address, nil
		case first:
			log.Warn("this node's own name cannot be looked up yet: trying again", "host", name.Host(), "patience", namePatience.String(), "error", err)
		}
		if timing.Sleep(retrying, ownname.Interval) != nil {
			return address, fmt.Errorf("this node's own name %q cannot be looked up: %w: correct the name, or what DNS or /etc/hosts says of it", name.Host(), err)
		}
	}
}

// awaitMove waits until the name leads to another address of this machine, and returns that as the
// reason to open the node's ports again. It returns nil when ctx ends.
func (b boundName) awaitMove(ctx context.Context) error {
	for range timing.Ticks(ctx, ownname.Interval) {
		address, err := b.Resolve(ctx)
		if err == nil && address != b.address && b.Local() {
			return fmt.Errorf("it listens at %s, and its name %q now leads to %s", b.address, b.Host(), address)
		}
	}
	return nil
}

// followName starts the node over when a name at which it listens moves. A node that listens on
// every interface has no such name, and only its gossip has to follow.
func (n *Node) followName(name boundName) {
	if moved := name.awaitMove(n.ctx); moved != nil {
		n.life.requestRestart(moved)
	}
}
