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
	of map[string]lastAddress
}

type lastAddress struct {
	reached netip.AddrPort
	// others says that the resolver's latest answer had another address. It is false once the resolver has failed.
	others bool
}

func (l *lastAddresses) get(addr string) (lastAddress, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	last, known := l.of[addr]
	return last, known
}

func (l *lastAddresses) set(addr string, reached netip.AddrPort) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.of == nil {
		l.of = map[string]lastAddress{}
	}
	l.of[addr] = lastAddress{reached: reached}
}

func (l *lastAddresses) forget(addr string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.of, addr)
}

// noteAnswer takes what the resolver has found for a name, which is nothing if it has failed.
func (l *lastAddresses) noteAnswer(addr string, found []string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	last, known := l.of[addr]
	if !known {
		return
	}
	last.others = slices.ContainsFunc(found, func(ip string) bool { return ip != last.reached.Addr().String() })
	l.of[addr] = last
}

// connect opens a TCP connection. If the host is a name that cannot be looked up, it dials the name's last address.
func (t *Transport) connect(ctx context.Context, addr string) (net.Conn, error) {
	if _, known := t.lastAddresses.get(addr); known {
		t.lookUpAgain(ctx, addr)
		if last, known := t.lastAddresses.get(addr); known && !last.others {
			return t.cfg.Network.Dial(ctx, last.reached.String(), dialTimeout)
		}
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

// lookUpAgain asks the resolver for a known name, and waits a moment. A slower answer counts for the next dial.
func (t *Transport) lookUpAgain(ctx context.Context, addr string) {
	host, _, _ := net.SplitHostPort(addr) // it has been dialled before
	answered := make(chan struct{})
	t.spawn(func() {
		defer close(answered)
		ctx, cancel := context.WithTimeout(t.ctx, dialTimeout)
		defer cancel()
		found, _ := t.cfg.Network.LookUp(ctx, host) // a failure finds nothing
		t.lastAddresses.noteAnswer(addr, found)
	})
	select {
	case <-answered:
	case <-time.After(lookUpPatience):
	case <-ctx.Done():
	}
}
