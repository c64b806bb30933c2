package transport

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/stemedb/stemedb/internal/net/dial"
)

// lookUpPatience is how long a caller waits for the resolver if the name has a last address. It leaves most of
// an election timeout for the vote.
const lookUpPatience = 100 * time.Millisecond

// lastAddresses remembers where names have led, so that a cluster outlasts a resolver that is slow or down.
type lastAddresses struct {
	mu      sync.Mutex
	answers map[string]resolverAnswer // by name
	// running has a channel for each name that is being looked up, which is closed when that ends.
	running sync.Map
	// reached has the IP address at which each name:port was last reached.
	reached sync.Map
}

// resolverAnswer has the addresses of a name's last successful lookup, and the error of its latest one.
type resolverAnswer struct {
	found []string
	err   error
}

func (l *lastAddresses) answer(host string) resolverAnswer {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.answers[host]
}

func (l *lastAddresses) noteAnswer(host string, found []string, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.answers == nil {
		l.answers = map[string]resolverAnswer{}
	}
	if err != nil {
		found = l.answers[host].found
	}
	l.answers[host] = resolverAnswer{found, err}
}

// inOrder returns the addresses to try for name:port. The one that was last reached comes first, unless the
// resolver says that the name has left it.
func (l *lastAddresses) inOrder(addr string, answer resolverAnswer) []string {
	last, _ := l.reached.Load(addr)
	reached, known := last.(string)
	if !known || answer.err == nil && !slices.Contains(answer.found, reached) {
		return answer.found
	}
	others := slices.DeleteFunc(slices.Clone(answer.found), func(ip string) bool { return ip == reached })
	return append([]string{reached}, others...)
}

// startLookUp begins a lookup of a name unless one is running, and returns a channel that is closed at its end.
func (t *Transport) startLookUp(host string) <-chan struct{} {
	answered := make(chan struct{})
	other, running := t.lastAddresses.running.LoadOrStore(host, answered)
	if running {
		return other.(chan struct{})
	}

	finish := func(found []string, err error) {
		t.lastAddresses.noteAnswer(host, found, err)
		t.lastAddresses.running.Delete(host)
		close(answered)
	}
	started := t.spawn(func() { finish(t.cfg.Network.LookUp(t.ctx, host)) })
	if !started {
		finish(nil, ErrClosed)
	}
	return answered
}

// lookUp asks the resolver for a name, and fails if no address of it is known. It waits only a moment if there is a
// last one. The lookup itself takes as long as the resolver needs, also beyond ctx, and counts for the next caller.
func (t *Transport) lookUp(ctx context.Context, host string) (resolverAnswer, error) {
	if len(t.lastAddresses.answer(host).found) > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, lookUpPatience)
		defer cancel()
	}

	answered := t.startLookUp(host)
	select {
	case <-answered:
	case <-ctx.Done():
	}

	answer := t.lastAddresses.answer(host)
	if len(answer.found) == 0 {
		return answer, cmp.Or(answer.err, fmt.Errorf("the resolver has not found %s yet", host))
	}
	return answer, nil
}

// connect opens a TCP connection. dialTimeout does not include looking the host up.
func (t *Transport) connect(ctx context.Context, addr string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	if _, err := netip.ParseAddr(host); err == nil {
		return t.cfg.Network.Dial(ctx, addr, dialTimeout)
	}

	answer, err := t.lookUp(ctx, host)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: err}
	}

	conn, reached, err := dial.First(ctx, t.lastAddresses.inOrder(addr, answer), func(ctx context.Context, ip string) (net.Conn, error) {
		return t.cfg.Network.Dial(ctx, net.JoinHostPort(ip, port), dialTimeout)
	})
	if err != nil {
		return nil, err
	}

	t.lastAddresses.reached.Store(addr, reached)
	return conn, nil
}
