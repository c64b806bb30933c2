package dial

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

type countedConn struct {
	net.Conn

	open *atomic.Int32
}

func (c countedConn) Close() error {
	c.open.Add(-1)
	return nil
}

func TestTheFirstAddressThatAcceptsIsUsed(t *testing.T) {
	const timeout = 2 * time.Second
	for _, c := range []struct {
		ips, want string
		took      time.Duration
	}{
		{"up silent", "up", 0},
		{"refuses up", "up", 0},
		{"silent silent up", "up", 2 * headStart},
		{"slow silent", "slow", time.Second},
		{"slow slow", "slow", time.Second + headStart},
		{"silent refuses silent", "silent failed", timeout + headStart},
		{"", "the name has no address", 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			var open atomic.Int32
			began := time.Now()
			conn, got, err := First(t.Context(), strings.Fields(c.ips), func(ctx context.Context, ip string) (net.Conn, error) {
				ctx, cancel := context.WithTimeout(ctx, timeout)
				defer cancel()

				switch ip {
				case "silent":
					<-ctx.Done()
					return nil, errors.New("silent failed")
				case "refuses":
					return nil, errors.New("refused")
				case "slow": // and connects even if another attempt has won
					time.Sleep(time.Second)
				}
				open.Add(1)
				return countedConn{open: &open}, nil
			})
			if err != nil {
				got = err.Error()
			} else {
				conn.Close()
			}

			if took := time.Since(began); got != c.want || took != c.took || open.Load() != 0 {
				t.Errorf("%s: got %s after %v, with %d connections left open", c.ips, got, took, open.Load())
			}
		})
	}
}
