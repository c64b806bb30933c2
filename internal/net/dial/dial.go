// Package dial connects to a name, even if its lookup is slow or some of its addresses are silent. It also has
// the HTTP transport for other people's services, which notices a dead connection.
//
// A resolver waits five seconds for a DNS server that is down before it asks the next one. A net.Dialer with a
// shorter timeout then fails every time, although other programs on the machine find the name.
package dial

import (
	"context"
	"net"
	"slices"
	"sync"
	"time"
)

// headStart is how long an address may be silent before the next one is tried too.
const headStart = 300 * time.Millisecond

// Dialer is like net.Dialer, but its Timeout applies to each address of a name, and not to the lookup.
type Dialer struct {
	Timeout time.Duration

	resolver *net.Resolver // nil outside tests
}

// DialContext connects to host:port.
func (d Dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: network, Err: err}
	}

	ips := []string{host} // an empty host is this machine
	if host != "" {
		ips, err = d.resolver.LookupHost(ctx, host)
		if err != nil {
			return nil, &net.OpError{Op: "dial", Net: network, Err: err}
		}
	}

	dialer := net.Dialer{Timeout: d.Timeout}
	conn, _, err := First(ctx, ips, func(ctx context.Context, ip string) (net.Conn, error) {
		return dialer.DialContext(ctx, network, net.JoinHostPort(ip, port))
	})
	return conn, err
}

// First returns a connection to the first of a name's addresses that accepts one, and that address. It tries them
// in order, each as soon as the one before has failed or had its headStart. If all fail, it returns the error of the
// first. connect must return when its context ends.
func First(ctx context.Context, ips []string, connect func(ctx context.Context, ip string) (net.Conn, error)) (net.Conn, string, error) {
	if len(ips) == 0 {
		return nil, "", &net.AddrError{Err: "the name has no address"}
	}

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	conns := make([]net.Conn, len(ips))
	errs := make([]error, len(ips))
	var attempts sync.WaitGroup
	for i, ip := range ips {
		failed := make(chan struct{})
		attempts.Go(func() {
			conn, err := connect(ctx, ip)
			if err != nil {
				errs[i] = err
				close(failed)
				return
			}
			conns[i] = conn
			cancel()
		})

		select {
		case <-failed:
		case <-time.After(headStart):
		case <-ctx.Done():
		}
		if ctx.Err() != nil {
			break
		}
	}
	attempts.Wait()

	first := slices.IndexFunc(conns, func(conn net.Conn) bool { return conn != nil })
	if first < 0 {
		return nil, "", errs[0]
	}
	for _, spare := range conns[first+1:] {
		if spare != nil {
			_ = spare.Close()
		}
	}
	return conns[first], ips[first], nil
}
