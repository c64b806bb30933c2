package loadtest

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"

	"github.com/stemedb/stemedb/client"
)

// lean gives a client, which only one worker may use, a transport that leaves the processors to the
// nodes. It has one connection and no goroutines. With discard, it receives each successful answer to
// its last byte and hands on an empty one, since decoding takes half as long as answering.
func lean(roots *x509.CertPool, discard bool) client.Option {
	return func(c *client.Client) {
		client.WithHTTPClient(&http.Client{
			Transport:     &leanTransport{roots: roots, discard: discard},
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		})(c)
	}
}

type leanTransport struct {
	roots   *x509.CertPool
	discard bool

	host   string // that conn leads to; empty without one
	conn   net.Conn
	stream *bufio.ReadWriter
}

// RoundTrip implements http.RoundTripper.
func (t *leanTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	if t.host != request.URL.Host {
		t.CloseIdleConnections()
		if err := t.connect(request.Context(), request.URL); err != nil {
			return nil, err
		}
	}
	conn := t.conn
	stop := context.AfterFunc(request.Context(), func() { conn.Close() })
	response, err := t.exchange(request)
	if !stop() || err != nil || response.Close {
		t.CloseIdleConnections()
	}
	return response, err
}

func (t *leanTransport) connect(ctx context.Context, to *url.URL) (err error) {
	dial := new(net.Dialer).DialContext
	if to.Scheme == "https" {
		dial = (&tls.Dialer{Config: &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: t.roots}}).DialContext
	}
	if t.conn, err = dial(ctx, "tcp", net.JoinHostPort(to.Hostname(), cmp.Or(to.Port(), to.Scheme))); err == nil {
		t.host, t.stream = to.Host, bufio.NewReadWriter(bufio.NewReaderSize(t.conn, 16<<10), bufio.NewWriter(t.conn))
	}
	return err
}

// exchange returns when the whole answer has arrived.
func (t *leanTransport) exchange(request *http.Request) (*http.Response, error) {
	if err := errors.Join(request.Write(t.stream.Writer), t.stream.Flush()); err != nil {
		return nil, err
	}
	response, err := http.ReadResponse(t.stream.Reader, request)
	if err != nil {
		return nil, err
	}
	body := []byte("{}")
	if t.discard && response.StatusCode == http.StatusOK {
		_, err = io.Copy(io.Discard, response.Body)
	} else {
		body, err = io.ReadAll(response.Body)
	}
	if err != nil {
		return nil, err
	}
	response.Body, response.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	return response, nil
}

// CloseIdleConnections is called when the client is closed.
func (t *leanTransport) CloseIdleConnections() {
	if t.host != "" {
		t.conn.Close()
		t.host = ""
	}
}
