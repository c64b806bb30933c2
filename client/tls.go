package client

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"os"
	"sync"
	"sync/atomic"
)

// caVariable names a PEM file of certificate authorities that are trusted besides the system's.
const caVariable = "STEMECTL_CA"

const giveTheCA = "give the PEM file of the cluster's CA in " + caVariable + ", with --ca, or with client.WithCAFile or WithRootCAs"

// caFile is a transport that trusts the authorities in a file, and follows changes of that file.
type caFile struct {
	name string // for errors
	read func() (*x509.CertPool, error)

	current atomic.Pointer[http.Transport]
	mu      sync.Mutex
	err     error // of the last read, which matters only if a certificate is not trusted
}

// RoundTrip implements http.RoundTripper. Nothing has been sent after a failed handshake, so any request can be repeated.
func (f *caFile) RoundTrip(r *http.Request) (*http.Response, error) {
	used := f.current.Load()
	response, err := used.RoundTrip(r)
	if _, untrusted := errors.AsType[*tls.CertificateVerificationError](err); !untrusted {
		return response, err
	}

	if f.reload() != nil || f.current.Load() == used {
		return nil, err
	}

	again := r.Clone(r.Context())
	if r.GetBody != nil {
		again.Body, err = r.GetBody()
		if err != nil {
			return nil, err
		}
	}
	return f.current.Load().RoundTrip(again)
}

// reload replaces the transport if the file has other authorities. It keeps the earlier ones if the file is of no use.
func (f *caFile) reload() error {
	f.mu.Lock()
	defer f.mu.Unlock()

	var roots *x509.CertPool
	roots, f.err = f.read()

	old := f.current.Load()
	if old == nil {
		f.current.Store(transport(roots))
	} else if f.err == nil && !roots.Equal(old.TLSClientConfig.RootCAs) {
		f.current.Store(transport(roots))
		old.CloseIdleConnections()
	}
	return f.err
}

// CloseIdleConnections is what http.Client calls.
func (f *caFile) CloseIdleConnections() { f.current.Load().CloseIdleConnections() }

// remedy says what to do about an unknown CA.
func (f *caFile) remedy() string {
	f.mu.Lock()
	defer f.mu.Unlock()

	if f.err != nil {
		return fmt.Sprintf("correct %s: %v", f.name, f.err)
	}
	return giveTheCA
}

// systemRootsWith returns the system's authorities together with those in a file.
func systemRootsWith(file string) (*x509.CertPool, error) {
	raw, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}

	roots, err := x509.SystemCertPool()
	if err != nil {
		roots = x509.NewCertPool()
	}
	if !roots.AppendCertsFromPEM(raw) {
		return nil, fmt.Errorf("%s holds no PEM certificate", file)
	}
	return roots, nil
}

// tlsError is a failed TLS handshake that would fail again.
type tlsError struct {
	endpoint, remedy string
	cause            error
}

func (e *tlsError) Error() string {
	return fmt.Sprintf("no secure connection to %s: %v; %s", e.endpoint, e.cause, e.remedy)
}

func (e *tlsError) Unwrap() []error { return []error{ErrUnreachable, e.cause} }

// tlsRemedy says what to do about a failed connection, or returns "" if another try may succeed.
func (c *Client) tlsRemedy(err error) string {
	_, unverified := errors.AsType[*tls.CertificateVerificationError](err)
	_, wrongHost := errors.AsType[x509.HostnameError](err)
	_, invalid := errors.AsType[x509.CertificateInvalidError](err)
	switch {
	case errors.Is(err, http.ErrSchemeMismatch):
		return "this server does not use TLS, so begin its URL with http://"
	case !unverified:
		return ""
	case wrongHost, invalid:
		return "check that the certificate is for this host, and is valid by this machine's clock"
	case c.caFile != nil:
		return c.caFile.remedy()
	}
	return giveTheCA
}

// firstRound follows a request's first try of each endpoint.
type firstRound struct {
	left     int // tries
	answered bool
	failure  error
}

// hopeless takes the result of a try. At the end of the round it returns a tlsError, if there was one and no
// node has answered. A single node with a bad certificate thus fails no request that the others can serve.
func (r *firstRound) hopeless(err error) error {
	r.left--
	r.answered = r.answered || !errors.Is(err, ErrUnreachable)
	if _, ok := errors.AsType[*tlsError](err); ok {
		r.failure = err
	}

	if r.left != 0 || r.answered {
		return nil
	}
	return r.failure
}
