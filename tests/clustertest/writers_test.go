package clustertest

import (
	"context"
	"sync"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// pace makes a writer in the background pause before its next write, and reports whether
// it should go on. Writers that never pause take all the processor time there is, for as
// long as their test waits for something else.
func pace(ctx context.Context) bool { return pause(ctx, 25*time.Millisecond) }

func pause(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// writers write claims through all nodes until they are stopped.
type writers struct {
	mu    sync.Mutex
	acked []assertion.Hash
	next  int // the number of the next claim
	wg    sync.WaitGroup
	stop  context.CancelFunc
}

func startWriters(c *Cluster, count, from int) *writers {
	ctx, stop := context.WithCancel(c.t.Context())
	w := &writers{stop: stop, next: from}
	for range count {
		db := c.Client()
		w.wg.Go(func() {
			for pace(ctx) {
				w.mu.Lock()
				claim := claimtest.Claim(w.next)
				w.next++
				w.mu.Unlock()
				answer, err := db.Assert(ctx, claim)
				if err != nil && ctx.Err() == nil {
					c.t.Errorf("a write failed at every node: %v", err)
					return
				}
				if err == nil {
					w.mu.Lock()
					w.acked = append(w.acked, answer.Hash)
					w.mu.Unlock()
				}
			}
		})
	}
	return w
}

func (w *writers) acknowledged() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.acked)
}

// more waits until another so many writes are acknowledged.
func (w *writers) more(c *Cluster, count int) {
	c.t.Helper()
	want := w.acknowledged() + count
	c.WaitFor("writes go on", func() bool { return w.acknowledged() >= want || c.t.Failed() })
}

// end stops the writers and returns the claims that were acknowledged.
func (w *writers) end() []assertion.Hash {
	w.stop()
	w.wg.Wait()
	return w.acked
}
