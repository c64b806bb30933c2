package sim

import (
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"time"
)

// soundDelay is how long bytes travel on a sound link, as in a data centre.
const soundDelay = 200 * time.Microsecond

// RequestFault is what becomes of an attempt to connect or to look a name up. The zero value is no fault.
type RequestFault string

const (
	// Refuse lets the attempt fail at once.
	Refuse RequestFault = "refuse"
	// Hang leaves it without an answer, until it times out or the fault ends.
	Hang RequestFault = "hang"
)

// OpenFault is what becomes of open connections. The zero value is no fault.
type OpenFault string

const (
	// Stall lets nothing pass in either direction until the link is set again, as when a firewall has
	// forgotten the connection. TCP gives it up in the end: by keep-alive if it is idle, and otherwise
	// after a quarter of an hour.
	Stall OpenFault = "stall"
	// Reset breaks them at both ends.
	Reset OpenFault = "reset"
)

// Link is the way from one host to another. The zero value is a sound one.
type Link struct {
	// New applies to the connections that the first host tries to open to the second.
	New RequestFault
	// Open applies to those that it has opened by the time at which the link is set.
	Open OpenFault
	// LosePackets drops the UDP packets from the first host to the second.
	LosePackets bool
	// Delay is added to the journey of all that the first host sends to the second, whichever of them has
	// opened the connection.
	Delay time.Duration
	// Rate is how many bytes of that can pass in a second; 0 is no limit.
	Rate int
}

// String describes the link in words.
func (l Link) String() string {
	var faults []string
	add := func(applies bool, words string) {
		if applies {
			faults = append(faults, words)
		}
	}
	add(l.New == Refuse, "new connections are refused")
	add(l.New == Hang, "new connections hang")
	add(l.Open == Stall, "open connections stall")
	add(l.Open == Reset, "open connections are reset")
	add(l.LosePackets, "packets are lost")
	add(l.Delay > 0, fmt.Sprintf("a delay of %v", l.Delay))
	add(l.Rate > 0, fmt.Sprintf("%d bytes a second", l.Rate))
	add(l == Link{}, "sound")
	return strings.Join(faults, ", ")
}

// Network is a set of hosts and the links between them. It must be made in the bubble that uses it.
type Network struct {
	// mu guards all that changes in the network, its hosts and their connections. It is never held
	// while time passes.
	mu        sync.Mutex
	byName    map[string]*Host
	byAddress map[netip.Addr]*Host
	wires     map[[2]*Host]*wire
}

// NewNetwork returns a network without hosts.
func NewNetwork() *Network {
	return &Network{byName: map[string]*Host{}, byAddress: map[netip.Addr]*Host{}, wires: map[[2]*Host]*wire{}}
}

// AddHost adds a host with the next free address. It panics if the name is taken.
func (n *Network) AddHost(name string) *Host {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.byName[name] != nil {
		panic("the network already has a host named " + name)
	}
	address := netip.MustParseAddr(fmt.Sprintf("192.0.2.%d", len(n.byName)+1)) // reserved for documentation
	h := &Host{network: n, name: name, address: address, listeners: map[uint16]*listener{}, lastPort: firstFreePort}
	n.byName[name] = h
	n.byAddress[address] = h
	return h
}

// SetLink replaces the link from one host to another. The link in the other direction stays as it is.
func (n *Network) SetLink(from, to *Host, link Link) {
	n.mu.Lock()
	defer n.mu.Unlock()
	w := n.wire(from, to)
	w.Link = link
	for c := range w.dialled {
		c.suffer(link.Open)
		c.peer.suffer(link.Open)
	}
}

// Busiest returns the link that has carried the most messages since the last call, and their number. All that
// is sent at one moment counts as one message.
func (n *Network) Busiest() (link string, messages int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for ends, w := range n.wires {
		if w.messages > messages {
			link = ends[0].name + " → " + ends[1].name
			messages = w.messages
		}
		w.messages = 0
	}
	return link, messages
}

// wire is a link with what is on it.
type wire struct {
	Link

	messages  int // how many were sent since Busiest was called
	lastSent  time.Time
	busyUntil time.Time      // when all that was sent so far has left
	dialled   map[*conn]bool // the first host's ends of the connections that it has opened
}

// wire needs n.mu held.
func (n *Network) wire(from, to *Host) *wire {
	ends := [2]*Host{from, to}
	if n.wires[ends] == nil {
		n.wires[ends] = &wire{dialled: map[*conn]bool{}}
	}
	return n.wires[ends]
}

// latency is how long a byte travels once it has left.
func (w *wire) latency() time.Duration { return soundDelay + w.Delay }

// send queues bytes behind those that were sent before, and returns when the last of them leaves.
func (w *wire) send(bytes int) time.Time {
	now := time.Now()
	if now.After(w.lastSent) {
		w.messages++
		w.lastSent = now
	}

	if w.Rate == 0 {
		return now
	}
	if w.busyUntil.Before(now) {
		w.busyUntil = now
	}
	w.busyUntil = w.busyUntil.Add(time.Duration(bytes) * time.Second / time.Duration(w.Rate))
	return w.busyUntil
}
