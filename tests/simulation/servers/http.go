package servers

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// loseOneIn is how rarely the response to a write is lost.
const loseOneIn = 12

// transport carries the requests of all clients. It checks every response, and loses some.
type transport struct {
	journal

	wire  *http.Transport
	lossy atomic.Bool
	// longWrite tells a waiting fault that a write of several log entries is being sent.
	longWrite chan struct{}

	mu     sync.Mutex
	newest uint64 // the highest log index in any response
}

func newTransport(j journal, host *sim.Host) *transport {
	dial := func(ctx context.Context, _, addr string) (net.Conn, error) {
		return host.Dial(ctx, addr, 2*time.Second)
	}
	return &transport{journal: j, wire: &http.Transport{DisableCompression: true, DialContext: dial}, longWrite: make(chan struct{})}
}

// RoundTrip implements http.RoundTripper.
func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if isLongWrite(r) {
		select {
		case t.longWrite <- struct{}{}:
		default:
		}
	}

	due := t.newestIndex()
	response, err := t.wire.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	t.checkResponse(r, response, due)

	if r.Method != http.MethodGet && t.lossy.Load() && rand.IntN(loseOneIn) == 0 {
		response.Body.Close()
		t.notef("LOST the response %d to %s", response.StatusCode, r.URL)
		t.count("lost responses")
		return nil, io.ErrUnexpectedEOF
	}
	return response, nil
}

func isLongWrite(r *http.Request) bool {
	path := r.URL.Path
	return r.Method == http.MethodPost && (strings.HasPrefix(path, "/v1/imports/") || path == "/v1/erasures" || path == "/v1/admin/revocations")
}

// checkResponse takes the highest log index that any client had seen when the request was sent.
func (t *transport) checkResponse(r *http.Request, response *http.Response, due uint64) {
	if response.StatusCode == http.StatusInternalServerError {
		t.failf("%s %s has the status 500", r.Method, r.URL)
	}

	header := response.Header.Get(v1.HeaderIndex)
	if header == "" || response.StatusCode >= http.StatusMultipleChoices {
		return
	}
	index, err := strconv.ParseUint(header, 10, 64)
	must(err)

	query := r.URL.Query()
	ofNow := response.Header.Get(v1.HeaderConsistency) == "linearizable" && !query.Has("known_at") && !query.Has("cursor")
	if ofNow && index < due {
		t.failf("a default read is stale: %s has the log index %d, after a response with %d", r.URL, index, due)
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	t.newest = max(t.newest, index)
}

func (t *transport) newestIndex() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.newest
}

func (t *transport) option() client.Option { return client.WithHTTPClient(&http.Client{Transport: t}) }

func urlsOf(machines []*machine) []string {
	var urls []string
	for _, m := range machines {
		urls = append(urls, m.url())
	}
	return urls
}

// sdk returns a new client of some machines, which begins with any of them.
func (c *cluster) sdk(secret string, machines ...*machine) *client.Client {
	db, err := client.New(urlsOf(machines), c.transport.option(), client.WithAPIKey(secret), client.WithLogger(slog.New(slog.DiscardHandler)))
	must(err)
	return db
}

// request sends one GET request to one node.
func (c *cluster) request(m *machine, secret, path string) (status int, body string, err error) {
	r, err := http.NewRequest(http.MethodGet, m.url()+path, nil)
	must(err)
	r.Header.Set(v1.HeaderAPIKey, secret)

	response, err := (&http.Client{Transport: c.transport, Timeout: 20 * time.Second}).Do(r)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()

	content, err := io.ReadAll(response.Body)
	return response.StatusCode, string(content), err
}

// get is a request with the root key, for which any status but 200 is an error. So is a table without its end line.
func (c *cluster) get(m *machine, path string) (string, error) {
	status, body, err := c.request(m, rootSecret, path)
	if err != nil {
		return "", err
	}
	if status != http.StatusOK {
		return "", fmt.Errorf("%s answers %s with %d: %s", m.Name(), path, status, body)
	}
	if strings.HasPrefix(path, "/v1/table") && !strings.Contains(body, "\n"+`{"end":`) {
		return "", fmt.Errorf("%s has cut off its response to %s: %s", m.Name(), path, body)
	}
	return body, nil
}

func getJSON[T any](c *cluster, m *machine, path string) (T, error) {
	var value T
	body, err := c.get(m, path)
	if err != nil {
		return value, err
	}
	err = json.Unmarshal([]byte(body), &value)
	return value, err
}
