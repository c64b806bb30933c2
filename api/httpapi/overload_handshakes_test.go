package httpapi_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/guard/overload"
)

// secureServer serves HTTPS as a node does, and returns the settings with which a client trusts it.
func secureServer(t *testing.T, f *fixture) (*httptest.Server, *tls.Config) {
	secure, trust := testCertificate(t)
	trust.ServerName = ""

	server := httptest.NewUnstartedServer(nil)
	server.Config = f.server.HTTPServer("")
	server.Listener = f.server.Listener(server.Listener, secure)
	server.Start()
	t.Cleanup(server.Close)
	return server, trust
}

// testCertificate returns the settings of a server with httptest's certificate, and of a client that trusts it.
func testCertificate(t *testing.T) (secure, trust *tls.Config) {
	t.Helper()
	owner := httptest.NewTLSServer(nil)
	defer owner.Close()

	roots := x509.NewCertPool()
	roots.AddCert(owner.Certificate())
	return &tls.Config{Certificates: owner.TLS.Certificates}, &tls.Config{RootCAs: roots, ServerName: "example.com"}
}

func handshake(t *testing.T, server *httptest.Server, config *tls.Config) error {
	conn, err := (&tls.Dialer{Config: config}).DialContext(t.Context(), "tcp", server.Listener.Addr().String())
	if err != nil {
		return err
	}
	return conn.Close()
}

func TestHandshakesWaitInLineAsOneSender(t *testing.T) {
	line := new(busyLine)
	server, trust := secureServer(t, newFixture(t, line.install))

	var want []overload.Request
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		for _, name := range []string{"", "example.com"} {
			config := trust.Clone()
			config.MaxVersion, config.ServerName = version, name
			if err := handshake(t, server, config); err != nil {
				t.Fatal(err)
			}
			want = append(want, overload.Request{Sender: overload.Sender{Handshakes: true}, Kind: overload.Kind{ByName: name != ""}})
		}
	}

	server.Close()
	alike := func(a, b overload.Request) bool { return a.Sender == b.Sender && a.Kind == b.Kind }
	if !slices.EqualFunc(line.requests, want, alike) {
		t.Errorf("the line got %+v", line.requests)
	}
}

func TestARefusedHandshakeGetsNeitherAnAlertNorALogLine(t *testing.T) {
	f := newFixture(t, (&busyLine{wait: noTurn}).install)
	server, trust := secureServer(t, f)

	if err := handshake(t, server, trust); !errors.Is(err, io.EOF) {
		t.Errorf("the handshake ended with %v", err)
	}

	server.Close()
	if log := f.log.String(); strings.Contains(log, "http:") {
		t.Errorf("the refusal is logged: %s", log)
	}
}

// stallingConn sends only the first bytes of a handshake, and then ends it on the client's side alone.
type stallingConn struct {
	net.Conn
	sends int
}

func (c stallingConn) Write(p []byte) (int, error) {
	n, err := c.Conn.Write(p[:min(c.sends, len(p))])
	return n, errors.Join(err, errors.New("the client stalls"))
}

func TestAClientThatStallsInItsHandshakeHoldsNoTurn(t *testing.T) {
	const wholeHello = 1 << 16
	waited := make(chan struct{}, 100)
	line := &busyLine{wait: func(context.Context) error {
		waited <- struct{}{}
		return nil
	}}
	server, trust := secureServer(t, newFixture(t, line.install))
	trust.ServerName = "example.com"

	for _, sends := range []int{0, 3, 100, wholeHello} {
		conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", server.Listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()

		if err := tls.Client(stallingConn{conn, sends}, trust).HandshakeContext(t.Context()); err == nil {
			t.Fatal("the client has not stalled")
		}
	}

	<-waited
	if err := handshake(t, server, trust); err != nil {
		t.Fatal(err)
	}
	if len(waited) != 1 {
		t.Errorf("%d handshakes joined the line, although two sent their hello", 1+len(waited))
	}
}

func TestAProbeThatOffersHTTP2IsServedWithAndWithoutALine(t *testing.T) {
	for _, line := range []httpapi.Line{nil, new(busyLine)} {
		server, trust := secureServer(t, newFixture(t, func(c *httpapi.Config) { c.Line = line }))
		web := &http.Client{Transport: &http.Transport{TLSClientConfig: trust, ForceAttemptHTTP2: true, DisableKeepAlives: true}}

		response, err := web.Get("https://" + server.Listener.Addr().String() + "/livez")
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()

		if response.StatusCode != http.StatusOK || response.ProtoMajor != 1 {
			t.Errorf("the probe got %s %s", response.Proto, response.Status)
		}
	}
}
