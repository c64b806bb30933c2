package client

import (
	"context"
	"errors"
	"io"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// refuseLate answers as an overloaded node does.
func refuseLate(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body)
	_ = timing.Sleep(r.Context(), 1100*time.Millisecond)
	w.Header().Set("Retry-After", "1")
	problem(w, http.StatusServiceUnavailable, v1.CodeOverloaded)
}

// withCapacity answers so many requests a second, and refuses those that would wait for longer than one.
func withCapacity(perSecond int, answer http.HandlerFunc) http.HandlerFunc {
	var mu sync.Mutex
	var idleAt time.Time
	return func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		wait := max(time.Until(idleAt), 0) + time.Second/time.Duration(perSecond)
		full := wait > time.Second
		if !full {
			idleAt = time.Now().Add(wait)
		}
		mu.Unlock()

		if full {
			refuseLate(w, r)
			return
		}
		_ = timing.Sleep(r.Context(), wait)
		answer(w, r)
	}
}

func serveAll(w *network, answer http.HandlerFunc) (requests func() int) {
	for _, name := range []string{"a", "b", "c"} {
		w.serve(name, answer)
	}
	return func() int { return w.calls("a") + w.calls("b") + w.calls("c") }
}

func TestRetryCredits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var credits retryCredits
		expect := func(when string, want int) {
			got := 0
			for credits.spend() {
				got++
			}
			if got != want {
				t.Errorf("%s: %d retries, want %d", when, got, want)
			}
		}

		expect("at first", 1)
		credits.earn(true)
		expect("after a retry was served", 2)

		for range 35 {
			credits.earn(false)
		}
		expect("after 35 first attempts were served", 3)

		time.Sleep(freeRetryInterval - 1)
		expect("before the next free one", 0)
		time.Sleep(time.Hour)
		expect("after an hour", 1)

		for range 1000 {
			credits.earn(true)
		}
		expect("after many were served", maxCredits)
	})
}

func TestRetriesAddLittleToALastingOverload(t *testing.T) {
	on(t, func(t *testing.T, w *network, c *Client) {
		requests := serveAll(w, withCapacity(10, sound)) // a third of the load, for all nodes together

		const calls = 600
		var callers sync.WaitGroup
		for range calls {
			callers.Go(func() { _, _ = c.Query(within(t, 10*time.Second), Query{}) })
			time.Sleep(time.Second / 30)
		}
		sent := requests()
		callers.Wait()

		if sent > calls*3/2 {
			t.Errorf("%d requests for %d calls", sent, calls)
		}
	})
}

func TestABurstIsWorkedOff(t *testing.T) {
	notFound := func(w http.ResponseWriter, _ *http.Request) {
		problem(w, http.StatusNotFound, v1.CodeAssertionNotFound)
	}
	stopping := func(w http.ResponseWriter, _ *http.Request) {
		problem(w, http.StatusServiceUnavailable, v1.CodeStopping)
	}

	for name, tc := range map[string]struct {
		calls   int
		a, b, c http.HandlerFunc
		want    error
	}{
		"of successes":       {5000, sound, sound, sound, nil},
		"of other answers":   {500, notFound, notFound, notFound, Code(v1.CodeAssertionNotFound)},
		"with one node down": {500, sound, stopping, sound, nil},
	} {
		t.Run(name, func(t *testing.T) {
			on(t, func(t *testing.T, w *network, c *Client) {
				w.serve("a", withCapacity(60, tc.a))
				w.serve("b", withCapacity(60, tc.b))
				w.serve("c", withCapacity(60, tc.c))

				var failed atomic.Int64
				var callers sync.WaitGroup
				for range tc.calls {
					callers.Go(func() {
						if _, err := c.Query(t.Context(), Query{}); !errors.Is(err, tc.want) {
							failed.Add(1)
						}
					})
				}
				callers.Wait()

				if failed.Load() > 0 {
					t.Errorf("%d of %d calls failed", failed.Load(), tc.calls)
				}
			})
		})
	}
}

func TestALoneCallOutlastsAnOverload(t *testing.T) {
	on(t, func(t *testing.T, w *network, c *Client) {
		over := time.Now().Add(20 * time.Second)
		requests := serveAll(w, func(w http.ResponseWriter, r *http.Request) {
			if time.Now().Before(over) {
				refuseLate(w, r)
				return
			}
			sound(w, r)
		})

		if _, err := c.Query(t.Context(), Query{}); err != nil || requests() > 6 {
			t.Errorf("%v after %d requests", err, requests())
		}
	})
}

func TestAnElectionNeedsNoCredits(t *testing.T) {
	on(t, func(t *testing.T, w *network, c *Client) {
		elected := time.Now().Add(time.Second)
		serveAll(w, func(w http.ResponseWriter, r *http.Request) {
			if time.Now().Before(elected) {
				problem(w, http.StatusServiceUnavailable, v1.CodeNoLeader)
				return
			}
			sound(w, r)
		})
		c.credits.spend()

		if _, err := c.Query(within(t, freeRetryInterval-time.Second), Query{}); err != nil {
			t.Error(err)
		}
	})
}

func TestTheWaitForACreditIsBounded(t *testing.T) {
	const limit = 3 * time.Second
	for name, tc := range map[string]struct {
		attempts    int
		context     func(*testing.T) context.Context
		want        error
		least, most time.Duration
	}{
		"by attempts": {4, (*testing.T).Context, Code(v1.CodeOverloaded), 4 * time.Second, 11 * time.Second},
		"by a deadline": {36, func(t *testing.T) context.Context {
			t.Helper()
			return within(t, limit)
		}, context.DeadlineExceeded, limit, limit},
		"by cancelling": {36, func(t *testing.T) context.Context {
			t.Helper()
			ctx, cancel := context.WithCancel(t.Context())
			time.AfterFunc(limit, cancel)
			return ctx
		}, context.Canceled, limit, limit},
	} {
		t.Run(name, func(t *testing.T) {
			on(t, func(t *testing.T, w *network, c *Client) {
				requests := serveAll(w, refuseLate)
				c.attempts = tc.attempts
				c.credits.nextFreeOne = time.Now().Add(time.Hour)

				began := time.Now()
				_, err := c.Query(tc.context(t), Query{})
				took := time.Since(began)

				if !errors.Is(err, tc.want) || !errors.Is(err, Code(v1.CodeOverloaded)) || requests() != 1 || took < tc.least || took > tc.most {
					t.Errorf("%v after %s and %d requests", err, took, requests())
				}
			})
		})
	}
}

func TestAnAttemptOutlastsARefusal(t *testing.T) {
	on(t, func(t *testing.T, w *network, c *Client) {
		w.serve("a", refuseLate)
		w.serve("b", sound)

		if _, err := c.Query(within(t, 2*time.Second), Query{}); err != nil || c.hangs.count() != 0 {
			t.Errorf("%v, and %d nodes are taken to hang", err, c.hangs.count())
		}
	})
}
