package peerbench

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/internal/process/localcluster"
)

// system is a database under test.
type system struct {
	protocol
	name, title string
	binary      string
	stemectl    string // of a version of StemeDB that loads the airports
	// Either arguments makes the command line, or it is StemeDB's with these settings.
	arguments  func(n *localcluster.Node, all []*localcluster.Node, tls localcluster.Certificate) []string
	settings   map[string]string
	deployment deployment
	// dial is nil unless the system is etcd.
	dial DialEtcd
}

// ours reports whether the system is a version of StemeDB.
func (s system) ours() bool {
	_, ours := s.protocol.(stemedb)
	return ours
}

// protocol is the API of a system.
type protocol interface {
	// schema is what a new cluster needs before the first write.
	schema() []request
	// write stores records. Sending it twice stores them once.
	write(records []record) request
	// read fetches one record, linearizably.
	read(r record) request
	// status asks a node about itself.
	status(ctx context.Context, node endpoint) (status, error)
}

type status struct {
	leader  bool
	records int // that this node has applied

	hasSearch, searchBehind bool
}

// request is a POST if it has a body, and a GET otherwise. Answers are searched
// rather than decoded, because the client shares its processors with the nodes.
type request struct {
	path       string
	body       []byte
	mediaType  string            // of the body; empty means JSON
	want       string            // is in a good answer
	faults     []string          // are not
	noteHeader func(http.Header) // if set, it is shown the header of the answer

	// grpc, if set, is called instead of any HTTP request.
	grpc func(context.Context, EtcdClient) error
}

// endpoint is the port at which a node serves clients.
type endpoint struct {
	client *http.Client
	url    string
	apiKey string
	etcd   EtcdClient
}

var errOverloaded = errors.New("the node is overloaded")

// send repeats a request that a node has refused as overloaded, as an SDK does. The time for that counts against the system.
func (e endpoint) send(ctx context.Context, r request) error {
	if r.grpc != nil {
		return r.grpc(ctx, e.etcd)
	}

	for {
		_, err := e.fetch(ctx, r)
		if !errors.Is(err, errOverloaded) {
			return err
		}
	}
}

func (e endpoint) decode(ctx context.Context, r request, into any) error {
	answer, err := e.fetch(ctx, r)
	if err != nil {
		return err
	}
	return json.Unmarshal(answer, into)
}

// open sends a request over HTTP. The caller closes the body of the response.
func (e endpoint) open(ctx context.Context, r request) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, e.url+r.path, bytes.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	if r.body != nil {
		req.Method = http.MethodPost
		req.Header.Set("Content-Type", cmp.Or(r.mediaType, "application/json"))
	}
	if e.apiKey != "" {
		req.Header.Set("Authorization", "Bearer "+e.apiKey)
	}
	return e.client.Do(req)
}

func (e endpoint) fetch(ctx context.Context, r request) ([]byte, error) {
	resp, err := e.open(ctx, r)
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	if r.noteHeader != nil {
		r.noteHeader(resp.Header)
	}
	answer, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, err
	}
	has := func(text string) bool { return bytes.Contains(answer, []byte(text)) }
	if resp.StatusCode == http.StatusServiceUnavailable && has(`"code":"overloaded"`) {
		return nil, fmt.Errorf("%s %s: %w", resp.Request.Method, resp.Request.URL, errOverloaded)
	}
	if resp.StatusCode >= http.StatusMultipleChoices || !has(r.want) || slices.ContainsFunc(r.faults, has) {
		return nil, fmt.Errorf("%s %s: unexpected answer: %s %.500s", resp.Request.Method, resp.Request.URL, resp.Status, answer)
	}
	return answer, nil
}

// versionNumber is a whole word, so that it does not match the version of Go that rqlited prints.
var versionNumber = regexp.MustCompile(`\bv?\d+(\.\d+)*\b`)

func titleWithVersion(ctx context.Context, name, binary string) (string, error) {
	output, err := exec.CommandContext(ctx, binary, "--version").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("-%s: run %s --version: %w", name, binary, err)
	}
	return strings.TrimSpace(name + " " + string(versionNumber.Find(output))), nil
}
