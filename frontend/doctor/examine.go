package doctor

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/net/dial"
)

// Diagnose judges what was seen of the nodes, and tries the ports of the live members.
func Diagnose(ctx context.Context, seen []Sighting) Diagnosis {
	var members []v1.Member
	for _, s := range seen {
		if s.Cluster != nil {
			members = s.Cluster.Members
			break
		}
	}
	if isPrivate(members) {
		return diagnose(seen, nil, time.Now()).alone()
	}
	var ports []port
	for _, m := range members {
		if m.State == "alive" {
			ports = append(ports, port{m.Node, "node-to-node", m.ClusterAddr}, port{m.Node, "gossip", m.GossipAddr})
		}
	}
	return diagnose(seen, unreachable(ctx, ports), time.Now())
}

// probeTimeout bounds each question of doctor to a node or a port.
const probeTimeout = 5 * time.Second

// Sighting is what was seen of one node.
type Sighting struct {
	URL     string `json:"url"`
	Err     string `json:"error,omitempty"` // why there is no more
	Health  *v1.Health
	Ready   *v1.Readiness
	Cluster *v1.Cluster
	// Metrics are the samples by name and labels, as in the text format; nil if
	// they could not be had.
	Metrics     map[string]float64 `json:"-"`
	MetricsText []byte             `json:"-"`
	// Ahead is how far the node's clock is ahead of this machine's, to half a
	// second and half of the round trip.
	Ahead time.Duration
	// CertificateEnds is when the certificate of HTTPS expires.
	CertificateEnds time.Time `json:"certificate_ends,omitzero"`
	// Open says that the node answers without an API key.
	Open bool

	metricsHidden bool // a proxy refused /metrics, not the node
	metricsDenied bool // the node refused /metrics to the API key
	keyUnchecked  bool // the node has no state in which it could look the API key up
	userRefused   bool // the node checks no API keys, and does not serve this user of its machine
	// openUnknown says why Open could not be found out, or is empty.
	openUnknown string
	// keyProblem says why the API key may not read the state of the cluster, or is empty.
	keyProblem string
	// refused are the API keys that a limit of the node is refusing.
	refused []v1.Key
	// expiry has a sample, or is nil. expiryUnknown says why the node has failed to give one.
	expiry        *v1.ExpiryResponse
	expiryUnknown string
}

// recovering tells whether the node answers nothing that needs its state yet, a check of
// an API key included.
func (s *Sighting) recovering() bool { return s.keyUnchecked || s.Health.Status == v1.HealthRecovering }

// touch asks without a key: what the node's clock says, what its certificate is,
// and whether it needs one.
func (s *Sighting) touch(ctx context.Context, plain *http.Client) error {
	began := time.Now()
	resp, err := get(ctx, plain, s.URL+"/livez")
	if err != nil {
		if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
			s.CertificateEnds = invalid.Cert.NotAfter
		}
		return err
	}
	took := time.Since(began)
	if date, err := http.ParseTime(resp.date); err == nil {
		s.Ahead = date.Add(time.Second / 2).Sub(began.Add(took / 2)) // the header has whole seconds
	}
	s.CertificateEnds = resp.certificateEnds
	if resp, err = get(ctx, plain, s.URL+"/v1/lenses"); err != nil {
		return err
	}

	// A node that checks keys answers 401. A refusal of the host name names its field, and one of the user does not.
	s.Open = resp.status == http.StatusOK
	s.userRefused = resp.status == http.StatusForbidden && resp.code == v1.CodeForbidden && resp.field == ""
	if !s.Open && !s.userRefused && resp.status != http.StatusUnauthorized {
		s.openUnknown = "a request without an API key got the HTTP status " + strconv.Itoa(resp.status)
	}
	return nil
}

// Look examines the node at endpoint i of c. plain reaches it without an API key.
func Look(ctx context.Context, c *client.Client, i int, plain *http.Client) Sighting {
	ctx, cancel := context.WithTimeout(ctx, 4*probeTimeout)
	defer cancel()
	s := Sighting{URL: c.Endpoints()[i]}
	if err := s.touch(ctx, plain); err != nil {
		s.Err = err.Error()
		return s
	}
	var err error
	if s.Health, err = c.Health(ctx, i); err != nil {
		s.Err = err.Error()
		return s
	}
	if s.Ready, err = c.Ready(ctx, i); err != nil {
		s.Ready = notReady(err)
	}
	if s.Cluster, err = c.Cluster(ctx, i); err != nil {
		s.Err, s.keyProblem, s.keyUnchecked = err.Error(), keyProblem(err), errors.Is(err, client.Code(v1.CodeRecovering))
	}
	if s.userRefused {
		s.keyProblem = "" // no key would help
	}
	if s.MetricsText, err = c.Document(ctx, i, "/metrics"); err == nil {
		s.Metrics = samples(s.MetricsText)
	} else if problem, ok := asProblem(err); ok {
		s.metricsHidden = problem.Status == http.StatusNotFound ||
			problem.Status == http.StatusForbidden && problem.Code != v1.CodeForbidden
		s.metricsDenied = problem.Status == http.StatusUnauthorized || problem.Status == http.StatusForbidden
	}
	if !s.Open && s.Health.Leader != "" { // listing the keys needs a leader
		s.refused = refusedKeys(ctx, c, i)
	}
	if s.Cluster != nil && s.Cluster.Expiry == v1.ExpiryRunning && s.Health.Leader != "" {
		s.sampleExpiry(ctx, c, i)
	}
	return s
}

// keyProblem explains an error that is the API key's fault. For any other it returns "".
func keyProblem(err error) string {
	switch problem, ok := asProblem(err); {
	case !ok:
		return ""
	case problem.Code == v1.CodeOutOfScope:
		return "the API key is restricted to some subjects, so it may not see the cluster as a whole"
	case problem.Code == v1.CodeForbidden, problem.Status == http.StatusUnauthorized:
		return problem.Detail
	}
	return ""
}

// head is what matters of an answer.
type head struct {
	status          int
	code, field     string // of a problem
	date            string
	certificateEnds time.Time
}

func get(ctx context.Context, plain *http.Client, target string) (head, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, target, nil)
	if err != nil {
		return head{}, err
	}
	resp, err := plain.Do(req)
	if err != nil {
		return head{}, err
	}
	defer resp.Body.Close()
	h := head{status: resp.StatusCode, date: resp.Header.Get("Date")}
	if resp.TLS != nil && len(resp.TLS.PeerCertificates) > 0 {
		h.certificateEnds = resp.TLS.PeerCertificates[0].NotAfter
	}

	body, err := io.ReadAll(io.LimitReader(resp.Body, 1<<20)) // all of it, so that the connection is used again
	var problem v1.Problem
	if json.Unmarshal(body, &problem) == nil {
		h.code, h.field = problem.Code, problem.Field
	}
	return h, err
}

// HTTPClient makes a client for Look that trusts the given authorities, or with nil
// those of the system.
func HTTPClient(roots *x509.CertPool) *http.Client {
	return &http.Client{Timeout: probeTimeout, Transport: &http.Transport{TLSClientConfig: &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots}},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
}

// notReady is the answer that a node gives when it is not ready.
func notReady(err error) *v1.Readiness {
	r := &v1.Readiness{Checks: []v1.Check{{Name: "answer", Detail: err.Error()}}}
	if problem, ok := asProblem(err); ok && len(problem.Checks) > 0 {
		r.Checks = problem.Checks
	}
	return r
}

func asProblem(err error) (*client.Error, bool) {
	var problem *client.Error
	return problem, errors.As(err, &problem)
}

// samples reads Prometheus' text format.
func samples(text []byte) map[string]float64 {
	values := map[string]float64{}
	for lines := bufio.NewScanner(bytes.NewReader(text)); lines.Scan(); {
		line := lines.Text()
		at := strings.LastIndexByte(line, ' ')
		if at < 0 || strings.HasPrefix(line, "#") {
			continue
		}
		if v, err := strconv.ParseFloat(line[at+1:], 64); err == nil {
			values[line[:at]] = v
		}
	}
	return values
}

// port is one that a member says it listens on.
type port struct{ node, use, address string }

// unreachable tries to connect to every port and returns why it failed, by port.
func unreachable(ctx context.Context, ports []port) map[port]string {
	var mu sync.Mutex
	var wg sync.WaitGroup
	failed := map[port]string{}
	for _, p := range ports {
		wg.Go(func() {
			conn, err := dial.Dialer{Timeout: probeTimeout}.DialContext(ctx, "tcp", p.address)
			if err == nil {
				err = conn.Close()
			}
			if err != nil {
				mu.Lock()
				failed[p] = err.Error()
				mu.Unlock()
			}
		})
	}
	wg.Wait()
	return failed
}
