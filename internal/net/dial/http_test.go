package dial

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const silenceLimit = 10 * time.Second

// firewall counts connections, and can forget those that are open.
type firewall struct{ opened, forgotten atomic.Int32 }

// firewalledConn loses what is written to it, once its firewall has forgotten it.
type firewalledConn struct {
	net.Conn
	firewall *firewall
	number   int32
}

func (c firewalledConn) Write(p []byte) (int, error) {
	if c.number <= c.firewall.forgotten.Load() {
		return len(p), nil
	}
	return c.Conn.Write(p)
}

// serveHTTP2 starts a server in memory, and returns a function that asks it through the firewall.
func (f *firewall) serveHTTP2(t *testing.T, answerAfter time.Duration) (get func(timeout time.Duration) error) {
	server := httptest.NewTestServer(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) { time.Sleep(answerAfter) }))
	server.EnableHTTP2 = true
	inMemory, _ := server.Client().Transport.(*http.Transport)

	transport := PingingTransport(silenceLimit)
	t.Cleanup(transport.CloseIdleConnections)
	transport.Proxy = nil
	transport.TLSClientConfig = inMemory.TLSClientConfig
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := inMemory.DialTLSContext(ctx, network, address)
		if err != nil {
			return nil, err
		}

		beforeHandshake, _ := conn.(*tls.Conn)
		return firewalledConn{beforeHandshake.NetConn(), f, f.opened.Add(1)}, nil
	}

	return func(timeout time.Duration) error {
		client := http.Client{Transport: transport, Timeout: timeout}
		response, err := client.Get("https://example.com")
		if err != nil {
			return err
		}

		if response.ProtoMajor != 2 {
			t.Errorf("the protocol is %s", response.Proto)
		}
		return response.Body.Close()
	}
}

func TestARetryDoesNotTakeADeadConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var f firewall
		get := f.serveHTTP2(t, 0)
		if err := get(time.Second); err != nil {
			t.Fatal(err)
		}

		f.forgotten.Store(f.opened.Load())
		if err := get(silenceLimit + time.Second); err == nil {
			t.Fatal("the dead connection has answered")
		}

		if err := get(time.Second); err != nil {
			t.Errorf("the retry: %v", err)
		}
	})
}

func TestASlowServerKeepsItsConnection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var f firewall
		get := f.serveHTTP2(t, 10*silenceLimit)

		if err := get(time.Hour); err != nil || f.opened.Load() != 1 {
			t.Errorf("got %v, with %d connections", err, f.opened.Load())
		}
	})
}
