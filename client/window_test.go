package client

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// clientOfA asks only the node a, and each time only once.
func clientOfA(t *testing.T, c *Client) *Client {
	t.Helper()
	return newClient(t, []string{"http://a"}, WithHTTPClient(c.http), WithAttempts(1))
}

// inParallel makes so many calls from each of some goroutines, and returns how many have failed.
func inParallel(callers, each int, call func() error) int {
	var failed atomic.Int64
	var running sync.WaitGroup
	for range callers {
		running.Go(func() {
			for range each {
				if call() != nil {
					failed.Add(1)
				}
			}
		})
	}
	running.Wait()
	return int(failed.Load())
}

func queryWithin(t *testing.T, c *Client, limit time.Duration) func() error {
	t.Helper()
	return func() error {
		_, err := c.Query(within(t, limit), Query{})
		return err
	}
}

func soundAfter(delay time.Duration) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		_ = timing.Sleep(r.Context(), delay)
		sound(w, r)
	}
}

func TestAClientSendsLittleMoreThanANodeServes(t *testing.T) {
	const seconds = 20
	for _, capacity := range []int{20, 400} { // the second works off a full window in time, and so refuses nothing
		on(t, func(t *testing.T, w *network, c *Client) {
			w.serve("a", withCapacity(capacity, sound))
			c = clientOfA(t, c)

			var served atomic.Int64
			var callers sync.WaitGroup
			for n := range 3 * capacity * seconds {
				callers.Go(func() {
					ctx, cancel := context.WithCancel(t.Context())
					late := time.Duration(n%7) * 10 * time.Millisecond // as timers are in a busy process
					defer time.AfterFunc(2*time.Second+late, cancel).Stop()
					if _, err := c.Query(ctx, Query{}); err == nil {
						served.Add(1)
					}
				})
				time.Sleep(time.Second / time.Duration(3*capacity))
			}
			callers.Wait()

			possible := capacity * seconds
			if got := int(served.Load()); got < possible*8/10 || w.calls("a") > possible*3/2 {
				t.Errorf("%d of %d possible calls were served, for %d requests", got, possible, w.calls("a"))
			}
		})
	}
}

func TestOnlyTheOverloadOfANodeNarrowsItsWindow(t *testing.T) {
	for refusal, want := range map[*v1.Problem]time.Duration{
		{Code: v1.CodeOverloaded, Detail: "it is busy", HeavyRead: true}:   100 * time.Millisecond,
		{Code: v1.CodeOverloaded, Detail: "other heavy reads hold 30 MiB"}: 100 * time.Millisecond, // from a node of 0.10
		{Code: v1.CodeOverloaded, Detail: "it lacks CPU time"}:             500 * time.Millisecond, // one after the other
	} {
		on(t, func(t *testing.T, w *network, c *Client) {
			w.serve("a", func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Query().Has("subject") {
					w.WriteHeader(http.StatusServiceUnavailable)
					_ = json.NewEncoder(w).Encode(refusal)
					return
				}
				soundAfter(100*time.Millisecond)(w, r)
			})
			c = clientOfA(t, c)
			if _, err := c.Query(t.Context(), Query{Subject: "*"}); !errors.Is(err, Code(v1.CodeOverloaded)) {
				t.Fatal(err)
			}

			began := time.Now()
			if failed := inParallel(5, 1, queryWithin(t, c, time.Minute)); failed > 0 || time.Since(began) != want {
				t.Errorf("after %q, %d calls failed, and all took %s", refusal.Detail, failed, time.Since(began))
			}
		})
	}
}

func TestOnlyManyTimeoutsAtOnceNarrowAWindow(t *testing.T) {
	const round = 100 * time.Millisecond
	for timeouts, want := range map[int]time.Duration{1: round, widestWindow: 2 * round} {
		on(t, func(t *testing.T, w *network, c *Client) {
			w.serve("a", soundAfter(round))
			c = clientOfA(t, c)
			inParallel(timeouts, 1, queryWithin(t, c, round/2))

			began := time.Now()
			failed := inParallel(narrowestAfterSilence+4, 1, queryWithin(t, c, time.Minute))
			if took := time.Since(began); failed > 0 || took != want {
				t.Errorf("after %d timeouts, %d calls failed, and all took %s, want %s", timeouts, failed, took, want)
			}
		})
	}
}

func TestOccasionalTimeoutsLeaveABusyClientItsWindow(t *testing.T) {
	const round, steady = 10 * time.Second, 20
	on(t, func(t *testing.T, w *network, c *Client) {
		w.serve("a", soundAfter(round))
		c = clientOfA(t, c)

		var busy sync.WaitGroup
		busy.Go(func() { inParallel(steady, 1, queryWithin(t, c, time.Minute)) })
		inParallel(1, 2*manyTimeouts, queryWithin(t, c, time.Second/4))

		began := time.Now()
		failed := inParallel(widestWindow-steady, 1, queryWithin(t, c, time.Minute))
		if took := time.Since(began); failed > 0 || took != round {
			t.Errorf("%d calls failed, and all took %s, want one round", failed, took)
		}
		busy.Wait()
	})
}

func TestABulkLoadGetsOnBesideAFloodOfItsOwnClient(t *testing.T) {
	on(t, func(t *testing.T, w *network, c *Client) {
		w.serve("a", soundAfter(time.Second))
		c = clientOfA(t, c)

		var flood sync.WaitGroup
		flood.Go(func() {
			for range 20 * 3 * widestWindow {
				flood.Go(func() { _ = queryWithin(t, c, 2*time.Second)() })
				time.Sleep(time.Second / (3 * widestWindow))
			}
		})
		time.Sleep(4 * time.Second)

		// Each waits until a later call gives up, and for the next room, and is then served.
		if failed := inParallel(1, 3, queryWithin(t, c, 5*time.Second)); failed > 0 {
			t.Errorf("%d requests of the load failed", failed)
		}
		flood.Wait()
	})
}

func TestNoCallerStarvesBehindAFullWindow(t *testing.T) {
	on(t, func(t *testing.T, w *network, c *Client) {
		w.serve("a", soundAfter(time.Second))
		if failed := inParallel(3*widestWindow, 4, queryWithin(t, clientOfA(t, c), 4*time.Second)); failed > 0 {
			t.Errorf("%d calls failed", failed)
		}
	})
}

func TestCallsSpreadOverTheNodesBeforeTheyWait(t *testing.T) {
	on(t, func(t *testing.T, w *network, c *Client) {
		serveAll(w, soundAfter(time.Second))

		var callers sync.WaitGroup
		for range 3 * widestWindow {
			callers.Go(func() { _ = queryWithin(t, c, time.Minute)() })
			synctest.Wait()
		}
		if a, b, c := w.calls("a"), w.calls("b"), w.calls("c"); min(a, b, c) != widestWindow {
			t.Errorf("the nodes have %d, %d and %d requests", a, b, c)
		}
		callers.Wait()
	})
}

func TestAClosedWindowOpensByItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var w window
		sent := 0
		refuse := func() error {
			sent++
			return &Error{Problem: v1.Problem{Status: http.StatusServiceUnavailable, Code: v1.CodeOverloaded}}
		}
		for range 2 {
			_ = w.send(t.Context(), "a", time.Minute, refuse)
		}

		if err := w.send(t.Context(), "a", time.Second/2, refuse); !errors.Is(err, Code(v1.CodeOverloaded)) || sent != 2 {
			t.Errorf("%v after %d requests", err, sent)
		}
		if err := w.send(within(t, time.Millisecond), "a", time.Minute, refuse); !errors.Is(err, context.DeadlineExceeded) || sent != 2 {
			t.Errorf("%v after %d requests", err, sent)
		}
		if err := w.send(t.Context(), "a", 2*time.Second, func() error { return nil }); err != nil {
			t.Error(err)
		}
	})
}
