package api

import (
	"context"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/internal/cluster"
)

// How long a read waits for the search index to catch up: before it makes do with an older
// one, and before it gives up on min_index.
const (
	searchPatience   = 2 * time.Second
	minIndexPatience = 5 * time.Second
)

// UseSearch gives the Server the node's search index. Without one, search is switched off.
func (s *Server) UseSearch(index *search.Index) { s.search.Store(index) }

// searchSnapshot opens the search index, at the reader's log index if it gets there in time.
func (r reader) searchSnapshot() (*search.Snapshot, error) {
	return r.awaitSearch(r.index(), searchPatience)
}

// searchSnapshotFor opens the search index as fresh as a request demands.
func (r reader) searchSnapshotFor(demand cluster.Consistency) (*search.Snapshot, error) {
	least := min(demand.MinIndex, r.index())
	snapshot, err := r.awaitSearch(least, minIndexPatience)
	if err != nil {
		return nil, err
	}
	reached := snapshot.Index()
	if reached >= r.index() || reached >= least && demand.Level == cluster.Local {
		return snapshot, nil
	}
	if err := snapshot.Close(); err != nil {
		return nil, err
	}
	if reached < least {
		return nil, &fault{code: v1.CodeMinIndexNotReached, fix: "ask again, or ask another node",
			detail: fmt.Sprintf("the search index has reached %d, the read wants %d", reached, least)}
	}
	return r.searchSnapshot()
}

func (r reader) awaitSearch(logIndex uint64, patience time.Duration) (*search.Snapshot, error) {
	if deadline, ok := r.ctx.Deadline(); ok { // leave time for the answer
		patience = min(patience, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithTimeout(r.ctx, patience)
	defer cancel()
	return r.server.search.Load().Await(ctx, logIndex)
}
