package client

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// tlsServer accepts every claim, and counts its connections.
func tlsServer(t *testing.T, connections *atomic.Int32) *httptest.Server {
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { created(w, "1") }))
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			connections.Add(1)
		}
	}
	s.StartTLS()
	t.Cleanup(s.Close)
	return s
}

func TestAnUnknownCAFailsAfterOneTryOfEachAddress(t *testing.T) {
	t.Setenv(caVariable, "")
	var connections atomic.Int32
	broken, _ := server(t, func(int32, http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	c := newClient(t, []string{tlsServer(t, &connections).URL, tlsServer(t, &connections).URL, broken.URL})

	_, err := c.Assert(t.Context(), signed(t))
	failures := []error{err}
	for _, err := range c.Watch(t.Context(), "1", Query{}) {
		failures = append(failures, err)
	}

	for _, err := range failures {
		if !errors.Is(err, ErrUnreachable) || !strings.Contains(err.Error(), caVariable) || strings.Contains(err.Error(), "no answer") {
			t.Errorf("got %v", err)
		}
	}
	if len(failures) != 2 || connections.Load() != 4 {
		t.Errorf("%d failures after %d connections", len(failures), connections.Load())
	}
}

func TestOneBadCertificateDoesNotEndTheRetries(t *testing.T) {
	electing, _ := server(t, func(n int32, w http.ResponseWriter, _ *http.Request) {
		if n < 3 {
			problem(w, http.StatusServiceUnavailable, v1.CodeNoLeader)
			return
		}
		created(w, "1")
	})
	c := newClient(t, []string{tlsServer(t, new(atomic.Int32)).URL, electing.URL})
	if _, err := c.Assert(t.Context(), signed(t)); err != nil {
		t.Error(err)
	}
}

func TestTheCAOfTheEnvironmentAndTheRemedies(t *testing.T) {
	secure := tlsServer(t, new(atomic.Int32))
	plain, _ := server(t, func(_ int32, w http.ResponseWriter, _ *http.Request) { created(w, "1") })
	ca := filepath.Join(t.TempDir(), "ca.pem")
	if err := os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw}), 0o600); err != nil {
		t.Fatal(err)
	}

	for _, c := range []struct {
		url, file, want string
		roots           *x509.CertPool
	}{
		{url: secure.URL, file: ca},
		{url: plain.URL, file: "missing.pem"},
		{url: secure.URL, file: "missing.pem", want: "correct STEMECTL_CA: open missing.pem"},
		{url: secure.URL, file: ca, roots: x509.NewCertPool(), want: "WithRootCAs"},
		{url: strings.Replace(secure.URL, "127.0.0.1", "localhost", 1), file: ca, want: "is for this host"},
		{url: strings.Replace(plain.URL, "http", "https", 1), want: "begin its URL with http://"},
	} {
		t.Setenv(caVariable, c.file)
		_, err := newClient(t, []string{c.url}, WithRootCAs(c.roots)).Assert(t.Context(), signed(t))
		if (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

// selfSigned returns a certificate for loopback that is its own CA, and its PEM.
func selfSigned(t *testing.T, name string) (*tls.Certificate, []byte) {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}

	template := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: private}, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

func TestARunningClientFollowsARotationOfTheCA(t *testing.T) {
	old, oldPEM := selfSigned(t, "old")
	next, nextPEM := selfSigned(t, "next")
	var presented atomic.Pointer[tls.Certificate]

	node := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); len(body) > 0 {
			w.Header().Set("Connection", "close")
			created(w, "1")
		}
	}))
	node.Config.ErrorLog = log.New(io.Discard, "", 0)
	node.TLS = &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		return &tls.Config{Certificates: []tls.Certificate{*presented.Load()}}, nil
	}}
	node.StartTLS()
	t.Cleanup(node.Close)

	file := filepath.Join(t.TempDir(), "ca.pem")
	t.Setenv(caVariable, file)
	if _, err := New([]string{node.URL}, WithCAFile(file)); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("without the file: %v", err)
	}

	var clients []*Client
	for i, step := range []struct {
		file      []byte
		presented *tls.Certificate
		want      string
	}{
		{oldPEM, old, ""},
		{oldPEM, next, "give the PEM file"},
		{[]byte("half written"), next, "holds no PEM certificate"},
		{[]byte("half written"), old, ""},
		{slices.Concat(oldPEM, nextPEM), next, ""},
	} {
		presented.Store(step.presented)
		if err := os.WriteFile(file, step.file, 0o600); err != nil {
			t.Fatal(err)
		}
		if i == 0 {
			clients = []*Client{newClient(t, []string{node.URL}), newClient(t, []string{node.URL}, WithCAFile(file))}
		}

		for _, c := range clients {
			_, err := c.Assert(t.Context(), signed(t))
			if (err == nil) != (step.want == "") || err != nil && !strings.Contains(err.Error(), step.want) {
				t.Errorf("step %d: %v", i, err)
			}
		}
	}
}

func TestNoRequestUsesAConnectionOnWhichOneWasGivenUp(t *testing.T) {
	first, giveUp := context.WithCancel(t.Context())
	defer giveUp()

	peers := make(chan string, 2)
	balancer := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		peers <- r.RemoteAddr
		if first.Err() != nil {
			_, _ = io.WriteString(w, "{}")
			return
		}

		giveUp()
		<-r.Context().Done()
	}))
	balancer.EnableHTTP2 = true
	balancer.TLS = &tls.Config{NextProtos: []string{"h2", "http/1.1"}}
	balancer.StartTLS()
	t.Cleanup(balancer.Close)

	roots := x509.NewCertPool()
	roots.AddCert(balancer.Certificate())
	c := newClient(t, []string{balancer.URL}, WithRootCAs(roots))

	if _, err := c.Query(first, Query{}); !errors.Is(err, context.Canceled) {
		t.Fatalf("the first request: %v", err)
	}
	if _, err := c.Query(t.Context(), Query{}); err != nil {
		t.Fatal(err)
	}

	if abandoned, next := <-peers, <-peers; next == abandoned {
		t.Error("both requests had the same connection")
	}
}
