package ownname

import (
	"context"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/stemedb/stemedb/internal/net/network"
)

const (
	// Interval is how often a name should be looked up again.
	Interval = time.Second
	// staleFor is how long a name must lead away from this machine before it is followed there.
	// Until then the answer may come from a cache, or the machine may be about to get the address.
	staleFor = time.Minute
)

// Name is a name of this machine, with the address that was last chosen for it. It is for use by
// one goroutine.
type Name struct {
	host    string
	network network.Network
	current netip.Addr
	away    time.Time // since when the name has led only to addresses that this machine lacks
}

// New returns nil if host is empty or an IP address, since there is nothing to follow then.
// A nil network is the real one.
func New(host string, on network.Network) *Name {
	_, err := netip.ParseAddr(host)
	if host == "" || err == nil {
		return nil
	}
	return &Name{host: host, network: network.OrSystem(on)}
}

// Host is the name.
func (n *Name) Host() string { return n.host }

// Local reports whether this machine has the address that Resolve returned last.
func (n *Name) Local() bool { return n.current.IsValid() && n.network.Has(n.current) }

// Resolve looks the name up and returns the address to use from now on.
func (n *Name) Resolve(ctx context.Context) (netip.Addr, error) {
	addresses, err := n.lookUp(ctx)
	if err != nil {
		return netip.Addr{}, err
	}
	local := slices.DeleteFunc(slices.Clone(addresses), func(a netip.Addr) bool { return !n.network.Has(a) })
	switch {
	case len(local) > 0:
		addresses, n.away = local, time.Time{}
	case n.away.IsZero():
		n.away = time.Now()
	}
	mayBeStale := len(local) == 0 && n.Local() && time.Since(n.away) < staleFor
	if !mayBeStale && !slices.Contains(addresses, n.current) {
		n.current = addresses[0]
	}
	return n.current, nil
}

// lookUp returns the IPv4 addresses of the name, or the others if it has none. It sets no timeout, because
// the resolver may wait for several DNS servers in turn.
func (n *Name) lookUp(ctx context.Context) ([]netip.Addr, error) {
	answer, err := n.network.LookUp(ctx, n.host)
	if err != nil {
		return nil, err
	}
	var v4, v6 []netip.Addr
	for _, text := range answer {
		address, err := netip.ParseAddr(text)
		switch {
		case err != nil:
		case address.Unmap().Is4():
			v4 = append(v4, address.Unmap())
		default:
			v6 = append(v6, address)
		}
	}
	switch {
	case len(v4) > 0:
		return v4, nil
	case len(v6) > 0:
		return v6, nil
	default:
		return nil, fmt.Errorf("the name %q has no address", n.host)
	}
}
