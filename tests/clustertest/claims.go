package clustertest

import (
	"fmt"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// Write stores claims from the one numbered from on through the given nodes, or
// all, and returns their hashes.
func (c *Cluster) Write(from, count int, nodes ...*Node) []assertion.Hash {
	c.t.Helper()
	hashes, err := c.tryWrite(from, count, nodes...)
	c.do(err)
	return hashes
}

// tryWrite is Write for goroutines: it tells what went wrong.
func (c *Cluster) tryWrite(from, count int, nodes ...*Node) ([]assertion.Hash, error) {
	c.t.Helper()
	answer, err := c.Client(nodes...).AssertBatch(c.t.Context(), claimtest.Claims(from, count))
	if err != nil {
		return nil, err
	}
	hashes := make([]assertion.Hash, count)
	for i, r := range answer.Results {
		if r.Status != v1.StatusCreated && r.Status != v1.StatusExists { // it exists if the client had to send it again
			return nil, fmt.Errorf("claim %d: %+v, want created", from+i, r)
		}
		hashes[i] = *r.Hash
	}
	return hashes, nil
}

// Load stores claims from the one numbered from on, each in a request of its
// own, with a number of concurrent writers, until count are
// acknowledged. acked receives the number of acknowledgements so far after each
// one. Every request must succeed. The hashes of the acknowledged claims are
// returned.
func (c *Cluster) Load(db *client.Client, from, count, writers int, acked func(int)) []assertion.Hash {
	c.t.Helper()
	claims := claimtest.Claims(from, count)
	var mu sync.Mutex
	var hashes []assertion.Hash
	var wg sync.WaitGroup
	next := make(chan *assertion.Assertion)
	last, gap := time.Now(), time.Duration(0)
	for range writers {
		wg.Go(func() {
			for a := range next {
				answer, err := db.Assert(c.t.Context(), a)
				if err != nil {
					c.t.Errorf("claim %s was refused: %v", a.ContentHash(), err)
					continue
				}
				mu.Lock()
				hashes = append(hashes, answer.Hash)
				number := len(hashes)
				gap, last = max(gap, time.Since(last)), time.Now()
				mu.Unlock()
				acked(number)
			}
		})
	}
	for _, a := range claims {
		next <- a
	}
	close(next)
	wg.Wait()
	if c.t.Failed() {
		c.t.FailNow()
	}
	c.t.Logf("%d claims acknowledged; the longest time between two acknowledgements was %v", len(hashes), gap.Round(time.Millisecond))
	return hashes
}
