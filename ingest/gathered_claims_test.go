package ingest_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
)

// gatheringStore waits for each gathering as the group commit does, and then takes 2 ms.
type gatheringStore struct {
	ingest.Store
	mu     sync.Mutex
	writes map[<-chan struct{}]int // of each gathering
	waited time.Duration           // in all
}

func (s *gatheringStore) Write(ctx context.Context, _ cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	if g, queued := cluster.GatheringOf(ctx), time.Now(); g.Complete != nil {
		g.Queued()
		<-g.Complete
		s.mu.Lock()
		s.writes[g.Complete]++
		s.waited += time.Since(queued)
		s.mu.Unlock()
	}
	time.Sleep(2 * time.Millisecond)
	return cluster.WriteResult{Results: []cluster.Result{{Hash: entries[0].(*assertion.Assertion).ContentHash(), Outcome: cluster.Created}}}, nil
}

func TestAForgedClaimNeitherFailsNorDelaysItsGroup(t *testing.T) {
	const claims, forgedEvery = 400, 7
	store := &gatheringStore{writes: map[<-chan struct{}]int{}}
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
	sizes := slices.Sorted(maps.Values(store.writes))
	if len(sizes) < 5 || sizes[len(sizes)/2] < 16 || store.waited > 0 {
		t.Errorf("the store saw groups of %v claims, which waited for %v", sizes, store.waited)
	}
}
