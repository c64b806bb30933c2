package client

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"
	"unicode"

	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/net/dial"
)

// Client talks to the nodes of one cluster. It is safe for concurrent use.
type Client struct {
	endpoints      []string
	http           *http.Client
	roots          *x509.CertPool // of https endpoints; nil: those of the system
	caFile         *caFile        // what roots are read from instead, or nil
	apiKey         string
	attempts       int
	readYourWrites bool
	maxWork        int
	pause          func(context.Context, time.Duration) error
	onWait         func(reason error)

	preferred atomic.Uint32 // endpoint that answered last; at first, any of them
	hangs     hangs
	windows   []window // of each endpoint
	credits   retryCredits
	seen      seen
	form      batchForm
	warnings  warnings

	database    ownDatabase
	mustCompare atomic.Bool // whether a write has to wait for compareDatabases
}

// Option changes a client's behaviour.
type Option func(*Client)

// WithAPIKey sends an API key with every request. Space around it, such as the line end of a file, is ignored.
func WithAPIKey(key string) Option { return func(c *Client) { c.apiKey = strings.TrimSpace(key) } }

// WithAttempts bounds how often one request is tried, over all endpoints; 1
// switches retries off. The default is 12 for each endpoint, which rides out
// about ten seconds without an answer.
func WithAttempts(n int) Option { return func(c *Client) { c.attempts = max(n, 1) } }

// StartAt sends the first request to a particular endpoint, by its place among
// them, rather than to any. Many clients of one program spread evenly so.
func StartAt(endpoint int) Option {
	return func(c *Client) { c.preferred.Store(uint32(max(endpoint, 0) % len(c.endpoints))) }
}

// WithRootCAs makes the given authorities, and no others, count for the
// certificates of https endpoints. The default is those of the operating
// system, and those in the PEM file that the variable STEMECTL_CA names.
func WithRootCAs(roots *x509.CertPool) Option { return func(c *Client) { c.roots = roots } }

// WithCAFile is WithRootCAs for the authorities in a PEM file, such as the ca.pem of `stemedb prepare`. The client
// reads the file again when it meets a certificate that it does not trust, and so follows a rotation of the CA.
func WithCAFile(file string) Option {
	return func(c *Client) {
		c.caFile = &caFile{name: "the CA file", read: func() (*x509.CertPool, error) { return ReadRootCAs(file) }}
	}
}

// ReadRootCAs reads a PEM file of authorities for WithRootCAs, such as the
// ca.pem of `stemedb certs`.
func ReadRootCAs(file string) (*x509.CertPool, error) {
	raw, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read the CA: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(raw) {
		return nil, fmt.Errorf("%s holds no PEM certificate: it must be that of the authority that signs the nodes' certificates", file)
	}
	return roots, nil
}

// WithHTTPClient replaces the HTTP client, for TLS settings or proxies; then
// WithRootCAs and WithCAFile change nothing. The default one follows no redirect: a node sends none, and the API key must not
// go elsewhere.
func WithHTTPClient(h *http.Client) Option { return func(c *Client) { c.http = h } }

// ReadYourWrites makes every read see at least what earlier answers to this
// client have shown.
func ReadYourWrites() Option { return func(c *Client) { c.readYourWrites = true } }

// New makes a client for the nodes at the given base URLs, such as
// http://localhost:18180. It does not connect yet. The first request goes to
// any of them, so that many clients spread over the nodes; later ones go to the
// node that answered last, or past one that hung.
func New(endpoints []string, options ...Option) (*Client, error) {
	if len(endpoints) == 0 {
		return nil, errors.New("no endpoint: give the URL of at least one node")
	}
	c := &Client{attempts: attemptsPerEndpoint * len(endpoints), pause: timing.Sleep, maxWork: defaultWork}
	for _, e := range endpoints {
		base, err := baseURL(e)
		if err != nil {
			return nil, err
		}
		c.endpoints = append(c.endpoints, base)
	}
	c.preferred.Store(rand.Uint32N(uint32(len(endpoints))))
	c.hangs, c.seen.indexes = newHangs(len(endpoints)), map[string]uint64{}
	c.windows = make([]window, len(endpoints))
	for _, o := range options {
		o(c)
	}
	if strings.ContainsFunc(c.apiKey, unicode.IsControl) {
		return nil, errors.New("the API key contains a line break or another control character: give only its secret")
	}

	if c.caFile != nil {
		if err := c.caFile.reload(); err != nil {
			return nil, err
		}
	}
	if c.http == nil {
		c.http = &http.Client{Transport: c.defaultTransport(), CheckRedirect: func(*http.Request, []*http.Request) error {
			return http.ErrUseLastResponse
		}}
	}
	return c, nil
}

func (c *Client) defaultTransport() http.RoundTripper {
	if c.caFile != nil {
		return c.caFile
	}

	file := os.Getenv(caVariable)
	usesTLS := slices.ContainsFunc(c.endpoints, func(e string) bool { return strings.HasPrefix(strings.ToLower(e), "https:") })
	if !usesTLS || file == "" || c.roots != nil {
		return transport(c.roots)
	}

	c.caFile = &caFile{name: caVariable, read: func() (*x509.CertPool, error) { return systemRootsWith(file) }}
	_ = c.caFile.reload() // the system may know the nodes' CA
	return c.caFile
}

// baseURL checks an endpoint. Errors and logs name endpoints, so that one may
// hold no password.
func baseURL(endpoint string) (string, error) {
	u, err := url.Parse(endpoint)
	switch {
	case err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https":
		return "", fmt.Errorf("endpoint %q is no http or https URL", endpoint)
	case u.User != nil:
		return "", fmt.Errorf("the endpoint at %s holds a user name or a password: send an API key instead", u.Host)
	case u.RawQuery != "" || u.Fragment != "":
		return "", fmt.Errorf("endpoint %q has a query or a fragment: give the base URL of a node", endpoint)
	}
	return strings.TrimRight(endpoint, "/"), nil
}

// transport keeps enough idle connections for many concurrent callers, and
// does not wait for a machine that is gone. Each try limits the wait for its own answer.
// It speaks only HTTP/1.1, where a try that times out closes its connection.
func transport(roots *x509.CertPool) *http.Transport {
	var protocols http.Protocols
	protocols.SetHTTP1(true)

	return &http.Transport{
		Protocols:           &protocols,
		TLSClientConfig:     &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots},
		Proxy:               http.ProxyFromEnvironment,
		DialContext:         dial.Dialer{Timeout: 2 * time.Second}.DialContext,
		MaxIdleConns:        1024,
		MaxIdleConnsPerHost: 512,
		IdleConnTimeout:     90 * time.Second,
		TLSHandshakeTimeout: 5 * time.Second,
	}
}

// Endpoints are the base URLs of the nodes.
func (c *Client) Endpoints() []string { return append([]string(nil), c.endpoints...) }

// SeenIndex is the highest log index in any answer to this client. After a restore it is
// that of the restored cluster, from its first write or linearizable read on.
func (c *Client) SeenIndex() uint64 { return c.seen.in("").index }

// Close gives idle connections back.
func (c *Client) Close() { c.http.CloseIdleConnections() }
