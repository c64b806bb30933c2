package httpapi_test

import (
	"crypto/tls"
	"net"
	"net/http/httptest"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/guard/overload"
)

// announcingConn calls sent once it has written.
type announcingConn struct {
	net.Conn
	sent func()
}

func (c announcingConn) Write(p []byte) (int, error) {
	defer c.sent()
	return c.Conn.Write(p)
}

func TestAFloodOfHandshakesIsClosedUnreadExceptForProbes(t *testing.T) {
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		line := &busyLine{flooding: overload.Sender{Handshakes: true}}
		f := newFixture(t, line.install)
		secure, trust := testCertificate(t)

		server := httptest.NewUnstartedServer(nil)
		server.Config = f.server.HTTPServer("")
		server.Listener = f.server.Listener(server.Listener, secure)

		// Their hellos wait in the kernel's backlog, in this order.
		var clients sync.WaitGroup
		for _, name := range []string{"example.com", "example.com", "127.0.0.1", "example.com"} {
			config, sent := trust.Clone(), make(chan struct{})
			config.MaxVersion, config.ServerName = version, name
			conn := announcingConn{dial(t, server.Listener.Addr().String(), ""), sync.OnceFunc(func() { close(sent) })}

			clients.Go(func() {
				if err := tls.Client(conn, config).HandshakeContext(t.Context()); (err == nil) != (name == "127.0.0.1") {
					t.Errorf("the handshake of %s with %s ended with %v", tls.VersionName(version), name, err)
				}
			})
			<-sent
		}

		server.Start()
		clients.Wait()
		server.Close()
		if len(line.requests) != 1 {
			t.Errorf("the line got %+v", line.requests)
		}
	}
}
