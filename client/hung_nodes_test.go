package client

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// network is one in memory, so that time can be that of a bubble of synctest: each node
// of it is called by its name.
type network struct {
	mu    sync.Mutex
	nodes map[string]*fakeNode
}

// fakeNode takes every connection, and counts them; without a server it never answers.
type fakeNode struct {
	server *http.Server
	conns  chan net.Conn
	calls  int
	closed chan struct{}
}

// Accept, Close and Addr implement net.Listener.
func (n *fakeNode) Accept() (net.Conn, error) {
	select {
	case conn := <-n.conns:
		return conn, nil
	case <-n.closed:
		return nil, net.ErrClosed
	}
}

func (n *fakeNode) Close() error {
	select {
	case <-n.closed:
	default:
		close(n.closed)
	}
	return nil
}

func (n *fakeNode) Addr() net.Addr { return &net.TCPAddr{} }

// serve makes a node that answers.
func (w *network) serve(name string, answer http.HandlerFunc) {
	n := &fakeNode{conns: make(chan net.Conn), closed: make(chan struct{})}
	n.server = &http.Server{Handler: answer, ReadHeaderTimeout: time.Minute}
	w.nodes[name] = n
	go func() { _ = n.server.Serve(n) }()
}

// hang makes a node that hangs.
func (w *network) hang(name string) {
	w.nodes[name] = &fakeNode{conns: make(chan net.Conn), closed: make(chan struct{})}
}

func (w *network) dial(_ context.Context, _, address string) (net.Conn, error) {
	name, _, _ := strings.Cut(address, ":")
	w.mu.Lock()
	n := w.nodes[name]
	n.calls++
	w.mu.Unlock()
	near, far := net.Pipe()
	if n.server == nil { // what is sent to it fills buffers
		go func() { _, _ = io.Copy(io.Discard, far) }()
		return near, nil
	}
	// net/http finishes a dial after its request has ended, so the node may be closed by now.
	select {
	case n.conns <- far:
		return near, nil
	case <-n.closed:
		return nil, net.ErrClosed
	}
}

// calls is how many connections a node has taken.
func (w *network) calls(name string) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.nodes[name].calls
}

// on runs a test on a network with a client of the nodes a, b and c, which begins at a.
func on(t *testing.T, test func(t *testing.T, w *network, c *Client)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &network{nodes: map[string]*fakeNode{}}
		c := newClient(t, []string{"http://a", "http://b", "http://c"},
			WithHTTPClient(&http.Client{Transport: &http.Transport{DialContext: w.dial, DisableKeepAlives: true}}))
		c.pause = timing.Sleep
		defer func() {
			for _, n := range w.nodes {
				if n.server != nil {
					_ = n.server.Close()
				}
			}
		}()
		test(t, w, c)
	})
}

func within(t *testing.T, limit time.Duration) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), limit)
	t.Cleanup(cancel)
	return ctx
}

func sound(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	if r.Method == http.MethodGet {
		_ = json.NewEncoder(w).Encode(v1.QueryResponse{})
		return
	}
	created(w, "7")
}

// A node that takes a request and never answers costs one request a part of its time,
// and the next ones nothing.
func TestARequestLeavesANodeThatHangs(t *testing.T) {
	for name, request := range map[string]func(ctx context.Context, c *Client) error{
		"read":  func(ctx context.Context, c *Client) error { _, err := c.Query(ctx, Query{}); return err },
		"write": func(ctx context.Context, c *Client) error { _, err := c.AssertJSON(ctx, []byte("{}")); return err },
	} {
		t.Run(name, func(t *testing.T) {
			on(t, func(t *testing.T, w *network, c *Client) {
				w.hang("a")
				w.serve("b", sound)
				w.serve("c", sound)
				for i := range 6 {
					began := time.Now()
					if err := request(within(t, 10*time.Second), c); err != nil {
						t.Fatalf("request %d: %v", i+1, err)
					}
					if took := time.Since(began); i == 0 && took != 5*time.Second || i > 0 && took != 0 {
						t.Errorf("request %d took %s", i+1, took)
					}
				}
				if a, b := w.calls("a"), w.calls("b"); a != 1 || b != 6 {
					t.Errorf("%d requests went to the node that hangs, %d to the next", a, b)
				}
			})
		})
	}
}

// Where the time was too short for another try, the next request begins elsewhere all
// the same. A caller that merely changes its mind says nothing of the node.
func TestTheNextRequestBeginsElsewhere(t *testing.T) {
	on(t, func(t *testing.T, w *network, c *Client) {
		w.hang("a")
		w.serve("b", sound)
		w.serve("c", sound)
		ctx, cancel := context.WithCancel(t.Context())
		time.AfterFunc(time.Second/2, cancel)
		if _, err := c.Query(ctx, Query{}); !errors.Is(err, context.Canceled) || c.hangs.count() != 0 {
			t.Errorf("cancelled: %v, %d nodes are taken to hang", err, c.hangs.count())
		}
		if _, err := c.Query(within(t, time.Second/2), Query{}); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v", err)
		}
		if _, err := c.Query(within(t, time.Second/2), Query{}); err != nil {
			t.Error(err)
		}
	})
}

// What must not be done twice is not sent to another node, and has all the time there is.
func TestWhatMustNotBeDoneTwiceStaysWithANodeThatHangs(t *testing.T) {
	on(t, func(t *testing.T, w *network, c *Client) {
		w.hang("a")
		w.serve("b", sound)
		began := time.Now()
		_, err := c.CreateAPIKey(within(t, 10*time.Second), v1.KeyRequest{})
		if !errors.Is(err, ErrUnreachable) || w.calls("b") != 0 || time.Since(began) != 10*time.Second {
			t.Errorf("%v after %s, %d requests went elsewhere", err, time.Since(began), w.calls("b"))
		}
	})
}

// A node is silent only while nothing moves: a batch on a slow line and a long answer
// take more than the time of a try, and stay with their node.
func TestWhatMovesDoesNotHang(t *testing.T) {
	const size, steps = 1 << 20, 16
	slowly := func(move func()) {
		for range steps {
			move()
			time.Sleep(3 * time.Second)
		}
	}
	on(t, func(t *testing.T, w *network, c *Client) {
		w.serve("a", func(w http.ResponseWriter, r *http.Request) {
			if r.Method == http.MethodPost {
				slowly(func() { _, _ = io.CopyN(io.Discard, r.Body, size/steps) })
				created(w, "7")
				return
			}
			slowly(func() {
				_, _ = io.WriteString(w, " ")
				_ = http.NewResponseController(w).Flush()
			})
			_, _ = io.WriteString(w, "{}")
		})
		w.hang("b")
		w.hang("c")
		if _, err := c.AssertJSON(t.Context(), make([]byte, size)); err != nil {
			t.Errorf("a slow request: %v", err)
		}
		if _, err := c.Query(t.Context(), Query{}); err != nil {
			t.Errorf("a slow answer: %v", err)
		}
		body, err := c.Export(t.Context(), ExportQuery{})
		if err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour) // the reader has other things to do
		if all, err := io.ReadAll(body); err != nil || len(all) != steps+2 {
			t.Errorf("an answer that is read late: %q, %v", all, err)
		}
		if err := body.Close(); err != nil {
			t.Error(err)
		}
	})
}

// A node that hangs in the middle of its answer is left too.
func TestAnAnswerThatStopsIsAskedForElsewhere(t *testing.T) {
	on(t, func(t *testing.T, w *network, c *Client) {
		w.serve("a", func(w http.ResponseWriter, r *http.Request) {
			_, _ = io.WriteString(w, "{")
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
		})
		w.serve("b", sound)
		if _, err := c.Query(within(t, 10*time.Second), Query{}); err != nil {
			t.Error(err)
		}
	})
}

// A node that hung is passed over while others answer, be it that they are not ready,
// and has its turn again after a while.
func TestANodeThatHungHasItsTurnAgain(t *testing.T) {
	on(t, func(t *testing.T, w *network, c *Client) {
		notReady := func(w http.ResponseWriter, _ *http.Request) {
			problem(w, http.StatusServiceUnavailable, v1.CodeNoLeader)
		}
		w.hang("a")
		w.serve("b", notReady)
		w.serve("c", notReady)
		if _, err := c.Query(within(t, 4*time.Second), Query{}); err == nil || w.calls("a") != 1 || w.calls("b") < 2 || w.calls("c") < 2 {
			t.Errorf("%v; the nodes were asked %d, %d and %d times", err, w.calls("a"), w.calls("b"), w.calls("c"))
		}
		w.serve("a", sound)
		if _, err := c.Query(t.Context(), Query{}); err != nil {
			t.Errorf("after the node has come back: %v", err)
		}
	})
}

// drain reads a stream to its end.
func drain(body io.ReadCloser, err error) error {
	if err != nil {
		return err
	}
	defer body.Close()
	_, err = io.Copy(io.Discard, body)
	return err
}

// slowCalls may be silent while their node goes through the whole database.
var slowCalls = map[string]func(context.Context, *Client) error{
	"export":  func(ctx context.Context, c *Client) error { return drain(c.Export(ctx, ExportQuery{})) },
	"backup":  func(ctx context.Context, c *Client) error { return drain(c.Backup(ctx, BackupOptions{})) },
	"records": func(ctx context.Context, c *Client) error { return drain(c.LogRecords(ctx, Consistency{})) },
	"erasure": func(ctx context.Context, c *Client) error { _, err := c.Erase(ctx, v1.EraseRequest{}); return err },
}

// pausesAfter is a node that sends the beginning of one answer, and then nothing to anybody.
func pausesAfter(beginning string) http.HandlerFunc {
	var once sync.Once
	return func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		once.Do(func() {
			_, _ = io.WriteString(w, beginning)
			_ = http.NewResponseController(w).Flush()
		})
		<-r.Context().Done()
	}
}

func TestAStreamFromAPausedNodeFails(t *testing.T) {
	for name, request := range map[string]func(context.Context, *Client) error{
		"export": slowCalls["export"], "backup": slowCalls["backup"], "records": slowCalls["records"],
		"table": func(ctx context.Context, c *Client) error { _, err := c.Table(ctx, TableQuery{}, nil, nil); return err },
	} {
		t.Run(name, func(t *testing.T) {
			on(t, func(t *testing.T, w *network, c *Client) {
				w.serve("a", pausesAfter("{}\n"))
				began := time.Now()
				if err := request(t.Context(), c); !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(began) != longestSilence {
					t.Errorf("%v after %s", err, time.Since(began))
				}
			})
		})
	}
}

func TestSlowCallsWaitForANodeThatIsRunning(t *testing.T) {
	working := func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		if r.URL.Path == "/livez" {
			return
		}
		for _, part := range []string{"{", "}"} {
			_ = timing.Sleep(r.Context(), 2*time.Minute)
			_, _ = io.WriteString(w, part)
			_ = http.NewResponseController(w).Flush()
		}
	}
	for name, request := range slowCalls {
		t.Run(name, func(t *testing.T) {
			on(t, func(t *testing.T, w *network, c *Client) {
				w.hang("a")
				w.serve("b", working)
				w.hang("c")
				began := time.Now()
				if err := request(t.Context(), c); err != nil || time.Since(began).Round(time.Second) != 4*time.Minute+longestSilence/2 {
					t.Errorf("%v after %s", err, time.Since(began))
				}
				began = time.Now()
				if err := request(within(t, 3*time.Minute), c); !errors.Is(err, context.DeadlineExceeded) || time.Since(began) != 3*time.Minute {
					t.Errorf("with a deadline: %v after %s", err, time.Since(began))
				}
			})
		})
	}
}

// The operating system takes a body long before a slow link has carried it.
func TestABodyHasTimeToArrive(t *testing.T) {
	on(t, func(t *testing.T, w *network, c *Client) {
		w.serve("a", func(w http.ResponseWriter, r *http.Request) {
			size, _ := io.Copy(io.Discard, r.Body)
			time.Sleep(time.Duration(size) * 8 * time.Microsecond)
			created(w, "7")
		})
		w.hang("b")
		w.hang("c")
		if _, err := c.AssertJSON(t.Context(), make([]byte, 3<<20)); err != nil || w.calls("a") != 1 {
			t.Errorf("%v after %d requests", err, w.calls("a"))
		}
	})
}

func behind(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Retry-After", "1")
	problem(w, http.StatusServiceUnavailable, v1.CodeTooStale)
}

func TestAReadLeavesNodesThatAreBehindAtOnce(t *testing.T) {
	on(t, func(t *testing.T, w *network, c *Client) {
		w.serve("a", behind)
		w.serve("b", behind)
		w.serve("c", sound)
		began := time.Now()
		for range 2 {
			if _, err := c.Query(t.Context(), Query{}); err != nil || time.Since(began) != 0 || w.calls("a") != 1 {
				t.Errorf("%v after %s and %d requests to the first node", err, time.Since(began), w.calls("a"))
			}
		}
	})
}

func TestAWatchLeavesANode(t *testing.T) {
	const first = "id: 4.65535\n\nid: 5.0\nevent: change\ndata: {}\n\n"
	for name, tc := range map[string]struct {
		node  http.HandlerFunc
		after string
		takes time.Duration
	}{
		"that refuses it": {behind, "4", 0},
		"that falls behind": {func(w http.ResponseWriter, _ *http.Request) {
			_, _ = io.WriteString(w, first+"id: 5.0\nevent: problem\ndata: {\"status\":503,\"code\":\"too_stale\"}\n\n")
		}, "5.0", 0},
		"that never answers": {func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }, "4", longestSilence / 2},
		"that is paused":     {pausesAfter(first), "5.0", silence},
	} {
		t.Run(name, func(t *testing.T) {
			on(t, func(t *testing.T, w *network, c *Client) {
				w.serve("a", tc.node)
				w.serve("b", func(w http.ResponseWriter, r *http.Request) {
					if after := r.URL.Query().Get("after"); after != tc.after {
						t.Errorf("it resumes after %s, want %s", after, tc.after)
					}
					_, _ = io.WriteString(w, "id: 6.0\nevent: change\ndata: {}\n\n")
				})
				began := time.Now()
				for change, err := range c.Watch(t.Context(), "4", Query{}) {
					if err != nil || change.Event == nil {
						t.Fatalf("%+v, %v", change, err)
					}
					if change.Position == "6.0" {
						break
					}
				}
				if took := time.Since(began); took.Truncate(time.Second) != tc.takes {
					t.Errorf("it took %s, want %s", took, tc.takes)
				}
			})
		})
	}
}

func TestPatience(t *testing.T) {
	const s, ms = time.Second, time.Millisecond
	for _, tc := range []struct {
		nodes, hang int
		limit       time.Duration // 0: none
		want        time.Duration
	}{
		{nodes: 1, want: 30 * s},
		{nodes: 1, limit: 10 * s, want: 10 * s},
		{nodes: 1, hang: 1, limit: 10 * s, want: 10 * s},
		{nodes: 2, limit: 10 * s, want: 5 * s},
		{nodes: 3, want: 15 * s},
		{nodes: 3, limit: 10 * s, want: 5 * s},
		{nodes: 3, hang: 1, limit: 10 * s, want: 10 * s},
		{nodes: 3, hang: 2, limit: 10 * s, want: 5 * s},
		{nodes: 3, hang: 3, limit: 10 * s, want: 5 * s},
		{nodes: 3, limit: 2500 * ms, want: 1500 * ms},
		{nodes: 3, limit: 2 * s, want: 1500 * ms},
		{nodes: 3, limit: 1900 * ms, want: 1400 * ms},
		{nodes: 3, limit: 1400 * ms, want: s},
		{nodes: 3, limit: s, want: s},
		{nodes: 5, limit: 3 * s, want: 1500 * ms},
		{nodes: 5, limit: 9 * s, want: 3 * s},
		{nodes: 5, hang: 1, limit: 9 * s, want: 9 * s / 2},
		{nodes: 5, hang: 2, limit: 9 * s, want: 9 * s},
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newClient(t, slices.Repeat([]string{"http://a"}, tc.nodes))
			for at := range tc.hang {
				c.hangs.note(at)
			}
			ctx := t.Context()
			if tc.limit > 0 {
				ctx = within(t, tc.limit)
			}
			if got := c.patience(ctx, call{}); got != tc.want {
				t.Errorf("%d of %d nodes hang, %s left: a try has %s, want %s", tc.hang, tc.nodes, tc.limit, got, tc.want)
			}
		})
	}
}
