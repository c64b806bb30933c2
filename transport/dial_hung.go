package transport

import (
	"context"
	"errors"
	"net"
	"time"
)

// hungDialMemory is for how long a dial that hung speaks for the next ones.
const hungDialMemory = 10 * time.Second

var errDialHung = errors.New("the last attempt to open a connection for large messages got no answer")

// dialBulk dials a connection for large messages. After one has hung, it fails at once until any other dial to
// that address succeeds. Otherwise every large message would wait for seconds before it uses an open connection.
func (t *Transport) dialBulk(ctx context.Context, addr string, kind byte) (net.Conn, error) {
	if at, hung := t.hungDials.Load(addr); hung && time.Since(at.(time.Time)) < hungDialMemory {
		return nil, errDialHung
	}
	began := time.Now()
	conn, err := t.dial(ctx, addr, kind)
	if err != nil && time.Since(began) >= dialTimeout {
		t.hungDials.Store(addr, time.Now())
	}
	return conn, err
}
