package writers

import (
	"bytes"
	"context"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
)

// startNode starts a node on which the predicate "tags" has many values, and "status" changes.
func startNode(t *testing.T) *client.Client {
	db := clustertest.Start(t, clustertest.Options{Nodes: 1, Settings: map[string]string{"log-level": "warn"}}).Client()
	for _, p := range []assertion.Schema{{Name: "tags", Values: "many"}, {Name: "status", Values: "one", Changes: true}} {
		_, err := db.DescribePredicate(t.Context(), &p)
		must(t, err)
	}
	return db
}

// says returns the sorted values that a source gives in an answer, whether they have won or not.
func says(answer *v1.AnswerResponse, source string) []string {
	var values []string
	for _, v := range slices.Concat(answer.Shown, answer.Against, answer.Compatible) {
		gives := slices.ContainsFunc(v.Sources, func(s v1.AnswerSource) bool { return s.Hash == client.SourceHash(source) })
		if gives && v.Text != "unknown" {
			values = append(values, v.Text)
		}
	}
	slices.Sort(values)
	return values
}

// proxy passes requests on to a node. It remembers the last write, and can change the response to the next one.
type proxy struct {
	URL       string
	node      string
	transport http.Transport
	writes    atomic.Int32
	last      atomic.Pointer[request]
	next      atomic.Pointer[func(*response)]
}

type request struct {
	method, target string
	header         http.Header
	body           []byte
}

type response struct {
	status int
	header http.Header
	body   []byte
}

func startProxy(t *testing.T, db *client.Client) *proxy {
	p := &proxy{node: db.Endpoints()[0]}
	server := httptest.NewServer(p)
	t.Cleanup(server.Close)
	t.Cleanup(p.transport.CloseIdleConnections)
	p.URL = server.URL
	return p
}

// loseNext drops the response to the next write, after calling a function. The client then retries.
func (p *proxy) loseNext(meanwhile func()) {
	p.next.Store(new(func(r *response) {
		meanwhile()
		*r = response{status: http.StatusBadGateway}
	}))
}

func (p *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	r.Header.Del("Accept-Encoding")
	sent := &request{r.Method, r.RequestURI, r.Header, body}
	got, err := p.send(r.Context(), sent)
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}

	if r.Method == http.MethodPost {
		p.writes.Add(1)
		p.last.Store(sent)
		change := p.next.Swap(nil)
		if change != nil {
			(*change)(got)
		}
	}

	maps.Copy(w.Header(), got.header)
	w.Header().Del("Content-Length")
	w.WriteHeader(got.status)
	w.Write(got.body)
}

func (p *proxy) send(ctx context.Context, r *request) (*response, error) {
	out, err := http.NewRequestWithContext(ctx, r.method, p.node+r.target, bytes.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	out.Header = r.header

	got, err := p.transport.RoundTrip(out)
	if err != nil {
		return nil, err
	}
	defer got.Body.Close()

	body, err := io.ReadAll(got.Body)
	return &response{got.StatusCode, got.Header, body}, err
}
