package sim

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"os"
	"strconv"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
)

const (
	// retryEvery is how often a request that gets no answer is sent again.
	retryEvery = time.Second
	// resolverTimeout is when a resolver gives up: by default, after two attempts of five seconds.
	resolverTimeout = 10 * time.Second
	// firstFreePort begins the ports that a host chooses by itself.
	firstFreePort = 32768
	// backlog is how many connections may wait to be accepted.
	backlog = 128
)

// Host is one machine of a Network, and the network.Network of the nodes that run on it.
type Host struct {
	network *Network
	name    string
	address netip.Addr

	resolver  RequestFault
	listeners map[uint16]*listener
	lastPort  uint16
}

// Name is what the other hosts call this one.
func (h *Host) Name() string { return h.name }

// Address is the host's IP address.
func (h *Host) Address() netip.Addr { return h.address }

// Has implements network.Network.
func (h *Host) Has(address netip.Addr) bool { return address == h.address }

// SetResolver makes this host's lookups fail, that of its own name too. The zero value lets them work again.
func (h *Host) SetResolver(fault RequestFault) {
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	h.resolver = fault
}

// LookUp implements network.Network.
func (h *Host) LookUp(ctx context.Context, name string) ([]string, error) {
	address, err := h.resolve(ctx, name)
	if err != nil {
		return nil, err
	}
	return []string{address.String()}, nil
}

// resolve returns the address of a name. An IP address needs no resolver.
func (h *Host) resolve(ctx context.Context, name string) (netip.Addr, error) {
	if address, err := netip.ParseAddr(name); err == nil {
		return address, nil
	}
	began := time.Now()
	for {
		h.network.mu.Lock()
		fault := h.resolver
		named := h.network.byName[name]
		h.network.mu.Unlock()
		switch {
		case fault == Refuse:
			return netip.Addr{}, &net.DNSError{Name: name, Err: "server misbehaving", IsTemporary: true}
		case fault == Hang:
			if timing.Sleep(ctx, retryEvery) != nil || time.Since(began) >= resolverTimeout {
				return netip.Addr{}, &net.DNSError{Name: name, Err: "i/o timeout", IsTimeout: true, UnwrapErr: ctx.Err()}
			}
		case named == nil:
			return netip.Addr{}, &net.DNSError{Name: name, Err: "no such host", IsNotFound: true}
		default:
			return named.address, nil
		}
	}
}

// resolveWithPort turns host:port into an address. An empty host is every interface.
func (h *Host) resolveWithPort(ctx context.Context, addr string) (netip.AddrPort, error) {
	name, portText, err := net.SplitHostPort(addr)
	if err != nil {
		return netip.AddrPort{}, err
	}
	port, err := strconv.ParseUint(portText, 10, 16)
	if err != nil {
		return netip.AddrPort{}, &net.AddrError{Err: "invalid port", Addr: addr}
	}
	if name == "" {
		return netip.AddrPortFrom(netip.IPv4Unspecified(), uint16(port)), nil
	}
	address, err := h.resolve(ctx, name)
	return netip.AddrPortFrom(address, uint16(port)), err
}

// freePort needs the network's lock held.
func (h *Host) freePort() uint16 {
	for {
		h.lastPort = max(h.lastPort+1, firstFreePort) // after the last port, it begins again
		if h.listeners[h.lastPort] == nil {
			return h.lastPort
		}
	}
}

// Dial implements network.Network.
func (h *Host) Dial(ctx context.Context, addr string, timeout time.Duration) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	to, err := h.resolveWithPort(ctx, addr)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: err}
	}
	for wait := h.roundTrip(to.Addr()); timing.Sleep(ctx, wait) == nil; wait = retryEvery {
		c, err := h.connect(to)
		if err == nil {
			return c, nil
		}
		if !errors.Is(err, errNoAnswer) {
			return nil, &net.OpError{Op: "dial", Net: "tcp", Addr: net.TCPAddrFromAddrPort(to), Err: os.NewSyscallError("connect", err)}
		}
	}
	return nil, &net.OpError{Op: "dial", Net: "tcp", Addr: net.TCPAddrFromAddrPort(to), Err: ctx.Err()}
}

// roundTrip is how long an answer from an address takes.
func (h *Host) roundTrip(address netip.Addr) time.Duration {
	n := h.network
	n.mu.Lock()
	defer n.mu.Unlock()
	other := n.byAddress[address]
	if other == nil {
		return 2 * soundDelay
	}
	return n.wire(h, other).latency() + n.wire(other, h).latency()
}

var errNoAnswer = errors.New("no answer")

// connect is one attempt to open a connection.
func (h *Host) connect(to netip.AddrPort) (*conn, error) {
	n := h.network
	n.mu.Lock()
	defer n.mu.Unlock()
	other := n.byAddress[to.Addr()]
	if other == nil {
		return nil, syscall.EHOSTUNREACH
	}
	there := n.wire(h, other)
	l := other.listeners[to.Port()]
	switch {
	case there.New == Hang:
		return nil, errNoAnswer
	case there.New == Refuse || l == nil:
		return nil, syscall.ECONNREFUSED
	case len(l.waiting) == backlog:
		return nil, errNoAnswer
	}
	near := newConn(n, there, netip.AddrPortFrom(h.address, h.freePort()))
	far := newConn(n, n.wire(other, h), to)
	near.peer = far
	far.peer = near
	there.dialled[near] = true
	l.waiting <- far
	return near, nil
}

// Listen implements network.Network.
func (h *Host) Listen(addr string) (net.Listener, error) {
	l, err := h.listen(addr, nil)
	if err != nil {
		return nil, err
	}
	return l, nil
}

// listen opens a port. It drops packets if there is no channel for them.
func (h *Host) listen(addr string, packets packetQueue) (*listener, error) {
	at, err := h.resolveWithPort(context.Background(), addr)
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: "tcp", Err: err}
	}
	h.network.mu.Lock()
	defer h.network.mu.Unlock()
	switch {
	case !at.Addr().IsUnspecified() && !h.Has(at.Addr()):
		err = syscall.EADDRNOTAVAIL
	case at.Port() == 0:
		at = netip.AddrPortFrom(at.Addr(), h.freePort())
	case h.listeners[at.Port()] != nil:
		err = syscall.EADDRINUSE
	}
	if err != nil {
		return nil, &net.OpError{Op: "listen", Net: "tcp", Addr: net.TCPAddrFromAddrPort(at), Err: os.NewSyscallError("bind", err)}
	}
	l := &listener{host: h, at: at, waiting: make(chan net.Conn, backlog), packets: packets, closed: make(chan struct{})}
	h.listeners[at.Port()] = l
	return l, nil
}

// listener is an open port.
type listener struct {
	host    *Host
	at      netip.AddrPort
	waiting chan net.Conn // connections that are not accepted yet
	packets packetQueue
	closed  chan struct{}
}

// Addr implements net.Listener.
func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.at) }

// Accept implements net.Listener.
func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.waiting:
		return c, nil
	case <-l.closed:
		return nil, &net.OpError{Op: "accept", Net: "tcp", Addr: l.Addr(), Err: net.ErrClosed}
	}
}

// Close implements net.Listener. It closes the connections that were not accepted.
func (l *listener) Close() error {
	l.host.network.mu.Lock()
	defer l.host.network.mu.Unlock()
	if l.host.listeners[l.at.Port()] != l {
		return nil // it is closed already
	}
	delete(l.host.listeners, l.at.Port())
	close(l.closed)
	for {
		select {
		case c := <-l.waiting:
			c.(*conn).close()
		default:
			return nil
		}
	}
}
