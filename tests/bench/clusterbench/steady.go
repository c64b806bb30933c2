package clusterbench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
)

const (
	// The steady load sends steadyRate claims a second, inSteadyRequest at a time.
	steadyRate, inSteadyRequest = 1000, 25
	// steadyParts is how often memory is noted meanwhile.
	steadyParts = 6
)

// steadyClaims is how many claims each part of the steady load stores.
func (c *config) steadyClaims() int {
	return int(c.steady.Seconds()*steadyRate) / steadyParts / inRequest * inRequest
}

// fill stores all claims: the last ones at a steady rate, then the rest as fast as possible.
func fill(ctx context.Context, c *config, t *table, n *nodes) error {
	part := c.steadyClaims()
	rest, start := c.claims-steadyParts*part, time.Now()
	for first := rest; first < c.claims; first += part {
		_, err := withPeaks(ctx, t, n, start, func() error { return n.source.store(ctx, n, first, part, inSteadyRequest, steadyRate) })
		if err != nil {
			return fmt.Errorf("store %d claims a second: %w", steadyRate, err)
		}
		memory(t, n, fmt.Sprintf("after %d claims in %v", first+part-rest, time.Since(start).Round(time.Second)))
	}
	start = time.Now()
	if _, err := withPeaks(ctx, t, n, start, func() error { return n.source.store(ctx, n, 0, rest, inRequest, 0) }); err != nil {
		return fmt.Errorf("store %d claims: %w", rest, err)
	}
	took := time.Since(start).Seconds()
	t.fact("%d claims stored in %.0f s, in requests of %d, signed meanwhile: %.0f a second", rest, took, inRequest, float64(rest)/took)
	memory(t, n, "when all are stored")
	start = time.Now()
	if _, err := withPeaks(ctx, t, n, start, func() error { return n.waitSearchable(ctx) }); err != nil {
		return fmt.Errorf("wait for the search index: %w", err)
	}
	t.fact("search has caught up %.0f s later", time.Since(start).Seconds())
	return nil
}

// waitSearchable waits until each node has indexed its backlog, which would distort what follows.
func (n *nodes) waitSearchable(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, caughtUpWithin)
	defer cancel()
	db, err := client.New(n.URLs())
	if err != nil {
		return err
	}
	defer db.Close()
	var due float64 // what the node had applied at the first look, because a writer may go on
	for node := 0; node < len(n.Nodes); time.Sleep(time.Second) {
		page, err := db.Document(ctx, node, "/metrics")
		if err != nil {
			return err
		}
		applied, noApplied := loadtest.MetricIn(page, "stemedb_applied_index")
		indexed, noIndexed := loadtest.MetricIn(page, "stemedb_search_applied_index")
		if err := errors.Join(noApplied, noIndexed); err != nil {
			return err
		}
		due = cmp.Or(due, applied)
		if indexed >= due {
			node, due = node+1, 0
		}
	}
	return nil
}
