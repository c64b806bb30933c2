package ingest_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
)

// gatheringStore takes 2 ms for a write, and counts the writes of each gathering.
type gatheringStore struct {
	ingest.Store
	mu     sync.Mutex
	writes map[*cluster.Gathering]int
}

func (s *gatheringStore) Write(ctx context.Context, _ cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	s.mu.Lock()
	s.writes[cluster.GatheringOf(ctx)]++
	s.mu.Unlock()
	time.Sleep(2 * time.Millisecond)
	return cluster.WriteResult{Results: []cluster.Result{{Hash: entries[0].(*assertion.Assertion).ContentHash(), Outcome: cluster.Created}}}, nil
}

func TestGatheredClaimsAreJudgedOneByOneAndReachTheStoreTogether(t *testing.T) {
	const claims, forgedEvery = 400, 7
	store := &gatheringStore{writes: map[*cluster.Gathering]int{}}
	f := newFixture(t, func(c *ingest.Config) { store.Store, c.Store, c.Crowded = c.Store, store, func() bool { return true } })
	synctest.Test(t, func(t *testing.T) {
		var writers sync.WaitGroup
		for i := range claims {
			claim, forged := says("ann", fmt.Sprint("car ", i), "red"), i%forgedEvery == 0
			if forged {
				claim.Object = assertion.Text("blue")
			}
			body := text(t, claim)
			writers.Go(func() {
				answer, err := f.Assert(t.Context(), ingest.Request{}, body)
				if (err != nil) != forged || !forged && answer.Hash != claim.ContentHash() {
					t.Errorf("claim %d, forged: %t, was answered with %+v and %v", i, forged, answer, err)
				}
			})
			time.Sleep(time.Millisecond)
		}
		writers.Wait()
	})
	delete(store.writes, nil)
	if len(store.writes) < 5 {
		t.Errorf("the store saw %d gatherings", len(store.writes))
	}
	for g, written := range store.writes {
		if refused := g.Writes - written; refused < g.Writes/forgedEvery || refused > g.Writes/forgedEvery+1 || g.Until.IsZero() {
			t.Errorf("the store got %d writes of %+v", written, *g)
		}
	}
}
