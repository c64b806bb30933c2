package balancers

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/csv"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/net/certs"
	"github.com/stemedb/stemedb/tests/testkit/debian"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// nodeState says how a mock node answers.
type nodeState int

const (
	ready         nodeState = iota
	refusing                // passes /readyz, but refuses as cutOff does: the check has not noticed yet
	refusingReads           // is ready, but refuses every GET
	cutOff                  // is not ready, and answers only local reads
	leaderless              // is not ready, answers local reads and /v1/health, and keeps other requests waiting until its state changes
	recovering              // is not ready, and answers nothing but /livez
	hangingUp               // passes /readyz, but closes the connection after it has read a request
	busy                    // passes /readyz, but keeps other requests waiting until its state changes
	hung                    // keeps all requests waiting until its state changes
	frozen                  // is hung, and does not complete a TLS handshake either, like a paused process
	dead
)

// passesReadyz reports what a node says to /readyz, if it answers at all.
func (s nodeState) passesReadyz() bool { return s != cutOff && s != leaderless && s != recovering }

const (
	root      = "../.."
	frontHost = "db.example.com"
	refusal   = `{"code":"no_leader"}`

	eventStream = "text/event-stream"
	// redirecting is a page whose answer names the URL of the request in a header, as a redirect of the console does.
	redirecting = "/console/table"
)

// mockNode answers with its name, the host that was asked for and the body that it received.
type mockNode struct {
	name   string
	server *httptest.Server

	mu        sync.Mutex
	state     nodeState
	changed   *sync.Cond
	greetings int    // TLS handshakes that began while it was frozen
	requests  int    // other than probes
	hook      func() // runs before the next such request is answered
}

func (n *mockNode) become(state nodeState) {
	n.mu.Lock()
	n.state = state
	n.mu.Unlock()
	n.changed.Broadcast()
	if state == dead {
		n.server.Close()
	}
}

// greet holds up a TLS handshake while the node is frozen.
func (n *mockNode) greet(*tls.ClientHelloInfo) (*tls.Config, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.state == frozen {
		n.greetings++
	}
	for n.state == frozen {
		n.changed.Wait()
	}
	return nil, nil
}

// receive counts a request, and returns the state in which the node answers it.
func (n *mockNode) receive(r *http.Request) (state nodeState, hook func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	probe := r.URL.Path == "/livez" || r.URL.Path == "/readyz"
	if !probe {
		n.requests++
		hook, n.hook = n.hook, nil
	}
	needsLeader := !probe && r.URL.Path != "/v1/health" && !isLocal(r)
	for n.state == hung || n.state == frozen || n.state == busy && !probe || n.state == leaderless && needsLeader {
		n.changed.Wait()
	}
	return n.state, hook
}

func isLocal(r *http.Request) bool { return r.URL.Query().Get("consistency") == "local" }

func (n *mockNode) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	state, hook := n.receive(r)
	if hook != nil {
		hook()
	}
	w.Header().Set("X-Request-Id", "id-of-"+n.name)
	if r.URL.Path == redirecting {
		w.Header().Set("Location", r.RequestURI)
	}

	answers := state == ready || state != recovering && isLocal(r)
	switch {
	case r.URL.Path == "/livez", r.URL.Path == "/v1/health" && state == leaderless:
		answers = true
	case r.URL.Path == "/readyz":
		answers = state.passesReadyz()
	case state == refusingReads:
		answers = r.Method != http.MethodGet
	case state == hangingUp:
		panic(http.ErrAbortHandler)
	case r.Header.Get("Accept") == eventStream:
		n.serveWatch(w, r, answers)
		return
	}
	if !answers {
		w.Header().Set("Retry-After", "1")
		w.WriteHeader(http.StatusServiceUnavailable)
		fmt.Fprint(w, refusal)
		return
	}
	fmt.Fprintf(w, "%s %s %s", n.name, r.Host, body)
}

// serveWatch sends one line, and keeps the stream open unless it refuses. As on a real node, a refusal has the status 200.
func (n *mockNode) serveWatch(w http.ResponseWriter, r *http.Request, accepts bool) {
	if !accepts {
		fmt.Fprintln(w, refusal)
		return
	}
	fmt.Fprintln(w, n.name)
	_ = http.NewResponseController(w).Flush()
	<-r.Context().Done()
}

// balancer is a load balancer with one of the files of deploy/, in front of three nodes, usually mocks.
// It listens on sockets in a folder, so that it needs no free port.
type balancer struct {
	t           *testing.T
	file        string
	dir         string
	certificate tls.Certificate
	checks      bool // whether it asks the nodes' probes
	nodes       []*mockNode
	client      *http.Client
}

// change is a regular expression, and what replaces it in a file.
type change [2]string

// files are those of deploy/. Only the first is for nodes without TLS.
var files = []string{"haproxy/haproxy.cfg", "haproxy/haproxy-tls.cfg", "nginx/stemedb.conf"}

// forEachBalancer runs a test with each of the files. They mostly wait for checks, so all three
// run at once, whatever -parallel says.
func forEachBalancer(t *testing.T, test func(t *testing.T, b *balancer), changes ...change) {
	t.Parallel()
	var all sync.WaitGroup
	for _, file := range files {
		all.Go(func() {
			t.Run(filepath.Base(file), func(t *testing.T) {
				b := newBalancer(t, file)
				b.start(b.startNodes(), changes)
				b.set(ready, ready, ready)
				test(t, b)
			})
		})
	}
	all.Wait()
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newBalancer prepares a load balancer and its client. Nothing runs yet.
func newBalancer(t *testing.T, file string) *balancer {
	t.Helper()
	dir, err := os.MkdirTemp("", "lb") //nolint:usetesting // the path of a socket must be short
	must(t, err)
	t.Cleanup(func() { os.RemoveAll(dir) })

	b := &balancer{t: t, file: file, dir: dir, checks: filepath.Dir(file) == "haproxy"}
	b.certificate = b.issueCertificate()
	return b
}

// start runs the load balancer in front of the nodes at three addresses, and waits until it answers.
func (b *balancer) start(addresses []string, changes []change) {
	t, dir, program := b.t, b.dir, filepath.Dir(b.file)
	t.Helper()
	process, err := debian.Command(t.Context(), root, program)
	if err != nil {
		suite.Missing(t, err)
	}
	must(t, err)

	shipped, err := os.ReadFile(filepath.Join(root, "deploy", b.file))
	must(t, err)
	config := b.adapt(string(shipped), addresses, changes)
	args := []string{"-db", "-f", dir + "/config"}
	if program == "nginx" {
		args = []string{"-e", "stderr", "-p", dir, "-c", dir + "/config"}
		for _, kind := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
			config += fmt.Sprintf("%s_temp_path %s/%[1]s;\n", kind, dir)
		}
		config = "daemon off; master_process off; pid pid; error_log stderr; events { worker_connections 2048; } http { access_log off;\n" + config + "}"
	}
	must(t, os.WriteFile(dir+"/config", []byte(config), 0o600))
	process.Args = append(process.Args, args...)
	output, err := os.OpenFile(dir+"/log", os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	must(t, err)
	defer output.Close()
	process.Stdout, process.Stderr = output, output
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(b.logged())
		}
	})
	must(t, process.Start())
	t.Cleanup(func() { _ = process.Wait() })
	wait.For(t, "the load balancer answers", func() bool {
		response, err := b.client.Get("https://" + frontHost + "/livez")
		return err == nil && response.Body.Close() == nil
	})
}

// logged returns all that the load balancer has written to its logs.
func (b *balancer) logged() string {
	text, err := os.ReadFile(b.dir + "/log")
	must(b.t, err)
	return string(text)
}

// issueCertificate makes the load balancer's certificate and a client that trusts it, and returns that of the nodes.
// As in a real cluster, theirs lacks the name that clients ask for.
func (b *balancer) issueCertificate() tls.Certificate {
	authority, err := certs.NewAuthority("test", time.Now(), 48*time.Hour)
	must(b.t, err)
	issue := func(host string) []byte {
		issued, err := authority.NewNode("all", []string{host}, time.Now(), 24*time.Hour)
		must(b.t, err)
		pair, err := issued.PEM()
		must(b.t, err)
		return pair
	}

	must(b.t, os.WriteFile(b.dir+"/pair.pem", issue(frontHost), 0o600))
	must(b.t, os.WriteFile(b.dir+"/ca.pem", authority.PEM(), 0o600))
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(authority.PEM())
	b.client = &http.Client{Transport: &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: trusted},
		DialContext: func(ctx context.Context, _, address string) (net.Conn, error) {
			socket := "/api"
			if address == "statistics:80" {
				socket = "/statistics"
			}
			return new(net.Dialer).DialContext(ctx, "unix", b.dir+socket)
		},
	}}
	b.t.Cleanup(b.client.CloseIdleConnections)

	pair := issue("nodes.stemedb.internal")
	certificate, err := tls.X509KeyPair(pair, pair)
	must(b.t, err)
	return certificate
}

// startNodes gives the nodes a loopback address of their own, so that no other test takes the port of a dead one.
func (b *balancer) startNodes() (addresses []string) {
	address := fmt.Sprintf("127.%d.%d.1:0", 1+rand.IntN(254), rand.IntN(256))
	for i := range 3 {
		listener, err := net.Listen("tcp", address)
		must(b.t, err)
		n := &mockNode{name: fmt.Sprint("node", i+1)}
		n.changed = sync.NewCond(&n.mu)
		n.server = &httptest.Server{Listener: listener, Config: &http.Server{Handler: n, ErrorLog: log.New(io.Discard, "", 0)}}
		if b.file != files[0] {
			n.server.TLS = &tls.Config{Certificates: []tls.Certificate{b.certificate}, GetConfigForClient: n.greet}
			n.server.StartTLS()
		} else {
			n.server.Start()
		}
		b.t.Cleanup(func() { n.become(dead) })
		b.nodes = append(b.nodes, n)
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses
}

// adapt changes the addresses and paths of a file. It also lengthens time limits, so that a busy
// machine neither makes a node look dead, nor hides that nginx has left a node out.
func (b *balancer) adapt(config string, addresses []string, ofTheTest []change) string {
	changes := []change{
		{`/etc/ssl/stemedb-ca.pem`, b.dir + "/ca.pem"},
		{`(/etc/haproxy|/etc/nginx/tls|/run/secrets)/\S+\.pem`, b.dir + "/pair.pem"},
		{`/var/log/nginx/\S+`, b.dir + "/log"},
		{`bind :(18)?443`, "bind " + b.dir + "/api"},
		{`bind \S*:18404`, "bind " + b.dir + "/statistics"},
		{`listen 443`, "listen unix:" + b.dir + "/api"},
		{`(?m)^ +(user|group) .*`, ""},
		{`(?m)^resolvers names\n( .*\n)+| resolvers names`, ""},
		{`(timeout check|timeout connect|proxy_connect_timeout) \w+`, "$1 60s"},
		{` inter 5s`, " inter 3s"},                  // only to wait less
		{`maxconn 8192`, "maxconn 512\nnbthread 1"}, // which is cheaper to start
		{`fail_timeout=\w+`, "fail_timeout=1h"},
	}
	for i, address := range addresses {
		changes = append(changes, change{fmt.Sprintf(`(10\.0\.0\.|node)%d:18180`, i+1), address})
	}
	for _, c := range append(changes, ofTheTest...) {
		config = regexp.MustCompile(c[0]).ReplaceAllString(config, c[1])
	}
	return config
}

// set gives each node its state, and waits until the load balancer's checks have seen them.
func (b *balancer) set(states ...nodeState) {
	b.t.Helper()
	for i, n := range b.nodes {
		n.become(states[i])
	}
	wait.For(b.t, "the checks have seen the nodes' states", func() bool { return b.hasSeen(states...) })
}

// statistics returns a column of HAProxy's statistics by BACKEND/SERVER, or nil if it does not answer.
func (b *balancer) statistics(name string) map[string]string {
	response, err := b.client.Get("http://statistics/;csv")
	if err != nil {
		return nil
	}
	defer response.Body.Close()
	rows, err := csv.NewReader(response.Body).ReadAll()
	if err != nil {
		return nil
	}
	column := slices.Index(rows[0], name)
	values := map[string]string{}
	for _, row := range rows[1:] {
		values[row[0]+"/"+row[1]] = row[column]
	}
	return values
}

// hasSeen reports whether HAProxy would use exactly the servers that fit the nodes' states.
func (b *balancer) hasSeen(states ...nodeState) bool {
	if !b.checks {
		return true
	}
	statuses := b.statistics("status")
	for server, status := range statuses {
		number := strings.IndexAny(server, "123")
		if number < 0 || strings.HasPrefix(server, "unchecked") {
			continue
		}
		state := states[server[number]-'1']
		usable := state != dead && state != hung && state != frozen
		if !strings.Contains(server, "alive") {
			usable = usable && state.passesReadyz()
		}
		if strings.HasPrefix(status, "UP") != usable {
			return false
		}
	}
	return statuses != nil
}

// answer is what a client gets.
type answer struct {
	status           int
	body, retryAfter string
}

// send takes a request such as "GET /v1/query".
func (b *balancer) send(request, body string) answer {
	b.t.Helper()
	got, err := b.try(request, body)
	must(b.t, err)
	return got
}

func (b *balancer) try(request, body string) (answer, error) {
	method, target, _ := strings.Cut(request, " ")
	r, err := http.NewRequestWithContext(b.t.Context(), method, "https://"+frontHost+":8443"+target, strings.NewReader(body))
	if err != nil {
		return answer{}, err
	}
	r.Header.Set("Content-Type", "application/json")

	response, err := b.client.Do(r)
	if err != nil {
		return answer{}, err
	}
	defer response.Body.Close()
	received, err := io.ReadAll(response.Body)
	return answer{response.StatusCode, string(received), response.Header.Get("Retry-After")}, err
}

// takeRequests returns how many requests the nodes have received since it was last called.
func (b *balancer) takeRequests() (total int) {
	for _, n := range b.nodes {
		n.mu.Lock()
		total += n.requests
		n.requests = 0
		n.mu.Unlock()
	}
	return total
}
