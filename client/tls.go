package client

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"os"
)

// caVariable names a PEM file of certificate authorities that are trusted besides the system's.
const caVariable = "STEMECTL_CA"

// environmentRoots returns the system's authorities together with those of caVariable, or nil if that is not set.
func environmentRoots() (*x509.CertPool, error) {
	file := os.Getenv(caVariable)
	if file == "" {
		return nil, nil
	}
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
	case c.rootsErr != nil:
		return fmt.Sprintf("correct %s: %v", caVariable, c.rootsErr)
	}
	return "give the PEM file of the cluster's CA in " + caVariable + ", with --ca, or with client.WithRootCAs"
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
