package gossip

import (
	"errors"
	"fmt"
	"net"
	"strconv"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/net/ownname"
)

// moveGoodbye is how long a node that moves waits for the word of its leaving to spread.
const moveGoodbye = time.Second

// endpoint is a memberlist with the address that it advertises. memberlist cannot change that
// address, so a node that moves replaces the whole endpoint.
type endpoint struct {
	list *memberlist.Memberlist
	host string // the IP address that it was asked to advertise
	addr string // host:port, taken once because memberlist changes its node under a private lock
}

// open opens the gossip port and advertises an IP address.
func (g *Gossip) open(host string) error {
	g.mu.Lock()
	g.opened++
	events := delegate{g: g, endpoint: g.opened}
	g.mu.Unlock()
	mc, err := g.memberlistConfig(host, events)
	if err != nil {
		return err
	}
	mc.Transport = noNetwork{}
	if !g.config.Alone {
		port, err := listenForStreams(g.ctx, g.config.Network, g.config.Admit, g.bindHost, g.bindPort, mc.Logger)
		if err != nil {
			return fmt.Errorf("open the gossip port %s: %w", g.config.BindAddr, err)
		}
		g.bindPort = port.GetAutoBindPort() // the system may have chosen it
		mc.Transport = port
	}
	mc.BindPort, mc.AdvertisePort = g.bindPort, g.bindPort
	list, err := memberlist.Create(mc)
	if err != nil {
		return errors.Join(fmt.Errorf("gossip at %s: %w", g.config.BindAddr, err), mc.Transport.Shutdown())
	}
	self := list.LocalNode()
	g.endpoint.Store(&endpoint{list: list, host: host, addr: net.JoinHostPort(self.Addr.String(), strconv.Itoa(int(self.Port)))})
	return nil
}

// list is the current memberlist. Calls to one that is being replaced fail like lost messages.
func (g *Gossip) list() *memberlist.Memberlist { return g.endpoint.Load().list }

// Addr is the gossip address that the others use.
func (g *Gossip) Addr() string { return g.endpoint.Load().addr }

// resolve returns the IP address to use for a host, and the name to follow if the host is one.
func (g *Gossip) resolve(host string) (string, *ownname.Name, error) {
	name := ownname.New(host, g.config.Network)
	if name == nil {
		return host, nil, nil
	}
	address, err := name.Resolve(g.ctx)
	if err != nil {
		return "", nil, fmt.Errorf("gossip host %q: %w", host, err)
	}
	return address.WithZone("").String(), name, nil
}

// follow advertises the address that the node's name has, until Shutdown.
func (g *Gossip) follow(name *ownname.Name) {
	for range timing.Ticks(g.ctx, ownname.Interval) {
		host := g.endpoint.Load().host
		address, err := name.Resolve(g.ctx)
		if err == nil {
			host = address.WithZone("").String()
		} else {
			g.log.Debug("this node's own name cannot be looked up, so it keeps its address", "host", name.Host(), "error", err)
		}
		known, err := g.moveTo(host)
		if err != nil {
			g.log.Error("the gossip cannot move to the new address of this node's name: trying again", "host", name.Host(), "error", err)
		}
		g.rejoin(known)
	}
}

// moveTo replaces the endpoint unless it is open and advertises host. If it did, it returns the
// members that the old one knew.
func (g *Gossip) moveTo(host string) ([]Member, error) {
	g.changing.Lock()
	defer g.changing.Unlock()
	old := g.endpoint.Load()
	if g.left || old.host == host && !g.portClosed {
		return nil, nil
	}
	if !g.portClosed {
		// The others accept a new address only from a member that has left or died, and this
		// one would never die if its old address still reaches it.
		g.leave(moveGoodbye)
		g.portClosed = true
		if err := old.list.Shutdown(); err != nil {
			return nil, err
		}
	}
	if err := g.open(host); err != nil {
		return nil, err
	}
	g.portClosed = false
	g.log.Info("this node's name has a new address, which it now advertises", "old", old.addr, "new", g.Addr())
	return g.others(), nil
}

// rejoin introduces a new endpoint to the members that the old one knew, all at once.
func (g *Gossip) rejoin(known []Member) {
	list := g.list()
	for _, m := range known {
		if g.enter() != nil {
			return
		}
		go func() { // Shutdown waits for it
			defer g.calls.Done()
			_, err := list.Join([]string{m.GossipAddr})
			if err != nil {
				g.log.Debug("a member was not told of the new address", "to", m.NodeID, "error", err)
			}
			g.forgetUnmet(m.NodeID)
		}()
	}
}

// forgetUnmet takes a member for dead if only an earlier endpoint has known it, because the current
// one would never report its end.
func (g *Gossip) forgetUnmet(name string) {
	g.mu.Lock()
	m := g.members[name]
	unmet := m.State == Alive && m.endpoint != g.opened && !g.closed
	if unmet {
		m.State, m.Since = Dead, time.Now()
		g.members[name] = m
	}
	g.mu.Unlock()
	if unmet && g.config.OnChange != nil {
		g.config.OnChange(m)
	}
}
