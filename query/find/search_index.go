package find

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/query"
)

// How long a read waits for the search index to catch up: before it makes do with an older
// one, and before it gives up on min_index.
const (
	searchPatience   = 2 * time.Second
	minIndexPatience = 5 * time.Second
)

// SearchWork says how a search index is built on demand.
func SearchWork(index *search.Index) demand.Work {
	return demand.Work{
		Build: func(ctx context.Context, logIndex uint64) error { return searchFault(index.Complete(ctx, logIndex)) },
		Progress: func() string {
			done, total := index.Progress()
			return fmt.Sprintf("building the search index: %d of %d claims", done, total)
		},
	}
}

// searchSnapshot opens the search index, at the reader's log index if it gets there in time.
func searchSnapshot(r query.Reader) (*search.Snapshot, error) {
	return awaitSearch(r, r.Index(), searchPatience)
}

// searchSnapshotFor opens the search index as fresh as a request demands.
func searchSnapshotFor(r query.Reader, demand cluster.Consistency) (*search.Snapshot, error) {
	least := min(demand.MinIndex, r.Index())
	snapshot, err := awaitSearch(r, least, minIndexPatience)
	if err != nil {
		return nil, err
	}
	reached := snapshot.Index()
	if reached >= r.Index() || reached >= least && demand.Level == cluster.Local {
		return snapshot, nil
	}
	if err := snapshot.Close(); err != nil {
		return nil, err
	}
	if reached < least {
		return nil, &fault.Error{Code: v1.CodeMinIndexNotReached, Fix: "ask again, or ask another node",
			Detail: fmt.Sprintf("the search index has reached %d, the read wants %d", reached, least)}
	}
	return searchSnapshot(r)
}

func awaitSearch(r query.Reader, logIndex uint64, patience time.Duration) (*search.Snapshot, error) {
	if deadline, ok := r.Ctx.Deadline(); ok { // leave time for the answer
		patience = min(patience, time.Until(deadline)/2)
	}
	ctx, cancel := context.WithTimeout(r.Ctx, patience)
	defer cancel()
	return r.Engine.SearchIndex().Await(ctx, logIndex)
}

// searchFault gives the errors of the search index a code, and leaves others as they are.
func searchFault(err error) error {
	switch {
	case errors.Is(err, search.ErrDisabled):
		return &fault.Error{Code: v1.CodeSearchDisabled, Detail: err.Error(), Fix: "ask another node, or start this one with search-enabled=true"}
	case errors.Is(err, search.ErrUnavailable):
		return &fault.Error{Code: v1.CodeSearchUnavailable, Detail: err.Error(), Fix: "ask another node, or this one again in a moment"}
	}
	return err
}
