// Package dial opens connections with a timeout that leaves out the lookup of the name.
//
// A resolver waits five seconds for a DNS server that is down before it asks the next one. A net.Dialer with a
// shorter timeout then fails every time, although other programs on the machine find the name.
package dial

import (
	"context"
	"errors"
	"net"
	"os"
	"sync"
	"syscall"
	"time"
)

// Dialer is like net.Dialer, but its Timeout begins with the first attempt to connect.
type Dialer struct {
	Timeout time.Duration

	resolver *net.Resolver // nil outside tests
}

// DialContext connects to an address.
func (d Dialer) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)

	startTimeout := sync.OnceFunc(func() {
		timer := time.AfterFunc(d.Timeout, func() { cancel(os.ErrDeadlineExceeded) })
		context.AfterFunc(ctx, func() { timer.Stop() })
	})
	dialer := net.Dialer{Resolver: d.resolver, Control: func(string, string, syscall.RawConn) error {
		startTimeout()
		return nil
	}}

	conn, err := dialer.DialContext(ctx, network, address)
	if failed, ok := errors.AsType[*net.OpError](err); ok && errors.Is(context.Cause(ctx), os.ErrDeadlineExceeded) {
		failed.Err = os.ErrDeadlineExceeded
	}
	return conn, err
}
