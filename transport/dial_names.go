package transport

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"
)

// lookUpPatience is how long a dial waits for the resolver if it knows the name's last address. It leaves most of
// an election timeout for the vote.
const lookUpPatience = 100 * time.Millisecond

// lastAddresses remembers at which IP address each name:port was last reached, so that a cluster outlasts its
// resolver.
type lastAddresses struct {
	mu sync.Mutex
	of map[string]netip.AddrPort
}

func (l *lastAddresses) get(addr string) (netip.AddrPort, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	last, known := l.of[addr]
	return last, known
}

func (l *lastAddresses) set(addr string, reached netip.AddrPort) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.of == nil {
		l.of = map[string]netip.AddrPort{}
	}
	l.of[addr] = reached
}

func (l *lastAddresses) forget(addr string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.of, addr)
}

// connect opens a TCP connection. If the host is a name that cannot be looked up, it dials the name's last address.
func (t *Transport) connect(ctx context.Context, addr string) (net.Conn, error) {
	if last, known := t.lastAddresses.get(addr); known && !t.hasOtherAddress(ctx, addr, last) {
		return t.cfg.Network.Dial(ctx, last.String(), dialTimeout)
	}
	conn, err := t.cfg.Network.Dial(ctx, addr, dialTimeout)
	if err != nil {
		return nil, err
	}
	if reached, err := netip.ParseAddrPort(conn.RemoteAddr().String()); err == nil && reached.String() != addr {
		t.lastAddresses.set(addr, reached)
	}
	return conn, nil
}

// hasOtherAddress reports whether the resolver says in time that a name has any address besides the last one.
// A slower answer counts for the next dial.
func (t *Transport) hasOtherAddress(ctx context.Context, addr string, last netip.AddrPort) bool {
	host, _, _ := net.SplitHostPort(addr) // it has been dialled before
	answer := make(chan bool, 1)
	t.spawn(func() {
		ctx, cancel := context.WithTimeout(t.ctx, dialTimeout)
		defer cancel()
		found, err := t.cfg.Network.LookUp(ctx, host)
		other := err == nil && !slices.Equal(found, []string{last.Addr().String()})
		if other {
			t.lastAddresses.forget(addr)
		}
		answer <- other
	})
	select {
	case other := <-answer:
		return other
	case <-time.After(lookUpPatience):
		return false
	case <-ctx.Done():
		return false
	}
}
