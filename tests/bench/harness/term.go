package harness

import (
	"context"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// HighestTerm returns the highest Raft term at some endpoints of a client. Each election raises it
// by one, whether or not anybody wins. Overloaded nodes get a minute to answer.
func HighestTerm(ctx context.Context, db *client.Client, endpoints ...int) (highest int, err error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for _, endpoint := range endpoints {
		page, err := db.Document(ctx, endpoint, "/metrics")
		for err != nil && timing.Sleep(ctx, retryPause) == nil {
			page, err = db.Document(ctx, endpoint, "/metrics")
		}
		if err != nil {
			return 0, fmt.Errorf("ask node %d for its term: %w", endpoint+1, err)
		}
		term, err := loadtest.MetricIn(page, "stemedb_raft_term")
		if err != nil {
			return 0, fmt.Errorf("node %d: %w", endpoint+1, err)
		}
		highest = max(highest, int(term))
	}
	return highest, nil
}
