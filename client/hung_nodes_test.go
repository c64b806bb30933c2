package client

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/timing"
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
	if n.server != nil {
		n.conns <- far
	} else { // what is sent to it fills buffers
		go func() { _, _ = io.Copy(io.Discard, far) }()
	}
	return near, nil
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

func TestPatience(t *testing.T) {
	const s = time.Second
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
		{nodes: 3, limit: s, want: s},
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
