package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// follows is a node that serves events after the position asked for, and cuts
// the connection after some.
func follows(t *testing.T, events, perConnection int, asked *[]string) *httptest.Server {
	t.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/health" {
			_ = json.NewEncoder(w).Encode(v1.Health{Index: 1})
			return
		}
		after, err := v1.ParsePosition(r.URL.Query().Get("after"))
		if err != nil {
			t.Errorf("after: %v", err)
		}
		*asked = append(*asked, r.URL.Query().Get("after"))
		w.Header().Set("Content-Type", v1.MediaEvents)
		fmt.Fprint(w, ": hello\n\n")
		sent := 0
		for i := after.Index + 1; i <= uint64(events) && sent < perConnection; i++ {
			fmt.Fprintf(w, "id: %d\nevent: %s\ndata: {\"position\":\"%d\",\"kind\":\"vote\"}\n\n", i, v1.WatchEvent, i)
			sent++
		}
		if after.Index >= uint64(events) {
			w.(http.Flusher).Flush()
			<-r.Context().Done()
		}
	}))
	t.Cleanup(server.Close)
	return server
}

// A watch over connections that break, at nodes of which one is gone, yields
// every event once and in order.
func TestWatchGoesOnElsewhere(t *testing.T) {
	var asked []string
	alive := follows(t, 7, 2, &asked)
	gone := httptest.NewServer(http.NotFoundHandler())
	gone.Close()
	c, err := New([]string{gone.URL, alive.URL})
	if err != nil {
		t.Fatal(err)
	}
	c.pause = func(ctx context.Context, _ time.Duration) error { return ctx.Err() }
	var got []string
	for change, err := range c.Watch(t.Context(), "", Query{}) {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, change.Event.Position)
		if len(got) == 6 {
			break
		}
	}
	if strings.Join(got, " ") != "2 3 4 5 6 7" {
		t.Errorf("events %v, asked after %v", got, asked)
	}
}

// A refusal that another try would not resolve ends the watch.
func TestWatchEndsWithARefusal(t *testing.T) {
	var tries atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		tries.Add(1)
		w.WriteHeader(http.StatusBadRequest)
		_ = json.NewEncoder(w).Encode(v1.Problem{Code: v1.CodeUnknownLens, Status: http.StatusBadRequest})
	}))
	defer server.Close()
	c, err := New([]string{server.URL})
	if err != nil {
		t.Fatal(err)
	}
	for _, err := range c.Watch(t.Context(), "7", Query{Lens: "none"}) {
		if !errors.Is(err, Code(v1.CodeUnknownLens)) {
			t.Errorf("%v", err)
		}
	}
	if tries.Load() != 1 {
		t.Errorf("%d tries", tries.Load())
	}
}

// The answer that a new connection begins with is a change only if it differs
// from the last one told.
func TestWatchTellsAnAnswerOnce(t *testing.T) {
	one, two := assertion.Number(1), assertion.Number(2)
	var got []string
	w := &watch{yield: func(c Change, _ error) bool {
		before := "nothing"
		if r := c.Resolution.Before; r != nil {
			before = r.Winner.String()
		}
		got = append(got, fmt.Sprintf("%t %s to %s", c.Resolution.First, before, c.Resolution.After.Winner))
		return true
	}}
	for _, r := range []v1.ResolutionChange{
		{First: true, After: v1.Outcome{Winner: &one}}, {First: true, After: v1.Outcome{Winner: &one}}, {First: true, After: v1.Outcome{Winner: &two}},
	} {
		w.take(Change{Position: "1", Resolution: &r})
	}
	if strings.Join(got, ", ") != "true nothing to 1, false 1 to 2" {
		t.Errorf("told %v", got)
	}
}

// Without a lens a watch reads no question, and so asks for no names of one.
func TestWatchOfClaimsAsksForNoNames(t *testing.T) {
	asked := make(chan string, 1)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked <- r.URL.RawQuery
		w.WriteHeader(http.StatusBadRequest)
		_ = json.NewEncoder(w).Encode(v1.Problem{Code: v1.CodeInvalidParameter, Status: http.StatusBadRequest})
	}))
	defer server.Close()
	c, err := New([]string{server.URL})
	if err != nil {
		t.Fatal(err)
	}
	for lens, want := range map[string]string{"": "after=7&subject=s", "recency": "after=7&aliases=false&lens=recency&subject=s"} {
		for range c.Watch(t.Context(), "7", Query{Subject: "s", Lens: lens, NoAliases: true}) {
			if got := <-asked; got != want {
				t.Errorf("asked %s, want %s", got, want)
			}
		}
	}
}

func TestWatchKeepsToRetryAfter(t *testing.T) {
	for status, want := range map[int]int32{
		http.StatusServiceUnavailable: 6, // both nodes before each pause
		http.StatusTooManyRequests:    3, // the limit is the same at every node
	} {
		var requests atomic.Int32
		busy := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			requests.Add(1)
			w.Header().Set("Retry-After", "5")
			w.WriteHeader(status)
		})
		a, b := httptest.NewServer(busy), httptest.NewServer(busy)
		t.Cleanup(a.Close)
		t.Cleanup(b.Close)
		c := newClient(t, []string{a.URL, b.URL})
		ctx, cancel := context.WithCancel(t.Context())
		pauses := 0
		c.pause = func(_ context.Context, d time.Duration) error {
			if d < 5*time.Second {
				t.Errorf("status %d: a pause of %s", status, d)
			}
			pauses++
			if pauses == 3 {
				cancel()
			}
			return nil
		}
		for _, err := range c.Watch(ctx, "0", Query{}) {
			t.Errorf("status %d: the watch yielded %v", status, err)
		}
		cancel()
		if got := requests.Load(); got != want {
			t.Errorf("status %d: %d requests in three pauses, want %d", status, got, want)
		}
	}
}

// scriptedStatuses answers each request with the next status, without a network.
type scriptedStatuses []int

func (s *scriptedStatuses) RoundTrip(*http.Request) (*http.Response, error) {
	status := (*s)[0]
	*s = (*s)[1:]

	w := httptest.NewRecorder()
	w.Header().Set("Retry-After", "1")
	w.WriteHeader(status)
	if status != http.StatusOK {
		_ = json.NewEncoder(w).Encode(v1.Problem{Code: v1.CodeOverloaded, Status: status, Detail: "128 watches are open"})
	}
	return w.Result(), nil
}

func TestWatchWarnsOnceWhileItIsRefused(t *testing.T) {
	for refusals, want := range map[int]int{3: 0, 9: 2} {
		synctest.Test(t, func(t *testing.T) {
			outage := append(slices.Repeat([]int{http.StatusServiceUnavailable}, refusals), http.StatusOK)
			script := scriptedStatuses(slices.Concat(outage, outage, []int{http.StatusForbidden}))

			var log strings.Builder
			c, err := New([]string{"http://127.0.0.1:1"}, WithHTTPClient(&http.Client{Transport: &script}), WithLogger(slog.New(slog.NewTextHandler(&log, nil))))
			if err != nil {
				t.Fatal(err)
			}

			for _, err := range c.Watch(t.Context(), "4", Query{}) {
				if len(script) > 0 {
					t.Errorf("the watch ended early: %v", err)
				}
			}
			if got := strings.Count(log.String(), "128 watches are open"); got != want {
				t.Errorf("two outages of %d refusals gave %d warnings, want %d: %s", refusals, got, want, &log)
			}
		})
	}
}

// logLines is a log that another goroutine may write to.
type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

func TestWatchWarnsOfAnyFailureThatLasts(t *testing.T) {
	for want, answer := range map[string]http.HandlerFunc{
		"no answer":      func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"no answer from": func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() },
		"end at once":    func(http.ResponseWriter, *http.Request) {},
		"too_stale": func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write([]byte("event: problem\ndata: {\"code\":\"too_stale\",\"status\":503}\n\n"))
		},
	} {
		on(t, func(t *testing.T, w *network, c *Client) {
			log := make(logLines, 100)
			c.warnings.logger = slog.New(slog.NewTextHandler(log, nil))
			serveAll(w, answer)

			for _, err := range c.Watch(within(t, 8*time.Second), "4", Query{}) {
				t.Errorf("the watch ended: %v", err)
			}
			if len(log) != 1 {
				t.Fatalf("%d warnings of %q", len(log), want)
			}
			if got := <-log; !strings.Contains(got, want) {
				t.Errorf("want a warning of %q, got %q", want, got)
			}
		})
	}
}
