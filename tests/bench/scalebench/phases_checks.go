package scalebench

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// agreeWithin bounds the wait until idle nodes have the same digest.
const agreeWithin = 2 * time.Minute

// backing is what stands behind the value of a question.
type backing struct{ voices, agents uint64 }

// verify asks every node about some subjects, with linearizable reads.
func (r *phasedRun) verify(ctx context.Context, want map[string]backing) error {
	for _, n := range r.cluster.Nodes {
		if err := shows(ctx, n.URL, want); err != nil {
			return fmt.Errorf("%s: %w", n.Name, err)
		}
	}
	return nil
}

func shows(ctx context.Context, url string, want map[string]backing) error {
	db, err := patientClient(url)
	if err != nil {
		return err
	}
	defer db.Close()
	for subject, due := range want {
		answer, err := db.Skeptic(ctx, client.Query{Subject: subject, Predicate: phasePredicate})
		if err != nil {
			return fmt.Errorf("ask for %s: %w", subject, err)
		}
		got := backing{voices: answer.Voices}
		for _, value := range answer.Claims {
			got.agents += value.Keys
		}
		if got != due {
			return fmt.Errorf("WRONG: %s has %d voices of %d agents, and should have %d of %d", subject, got.voices, got.agents, due.voices, due.agents)
		}
	}
	return nil
}

// awaitSearch waits until each node has indexed what it had applied at the first look, because the small writer goes on.
func (r *phasedRun) awaitSearch(ctx context.Context) error {
	var due float64
	for node := 0; node < len(r.cluster.Nodes); {
		if err := timing.Sleep(ctx, time.Second); err != nil {
			return err
		}

		page, err := r.db.Document(ctx, node, "/metrics")
		if err != nil {
			return err
		}
		applied, err := loadtest.MetricIn(page, "stemedb_applied_index")
		if err != nil {
			return err
		}
		indexed, err := loadtest.MetricIn(page, "stemedb_search_applied_index")
		if err != nil {
			return err
		}

		due = cmp.Or(due, applied)
		if indexed >= due {
			node, due = node+1, 0
		}
	}
	return nil
}

// awaitSameDigests waits until all nodes hold the same data.
func (r *phasedRun) awaitSameDigests(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, agreeWithin)
	defer cancel()

	for {
		digests := map[assertion.Hash]bool{}
		for node := range r.cluster.Nodes {
			state, err := r.db.Cluster(ctx, node)
			if err != nil {
				return err
			}
			digests[state.Digest] = true
		}
		if len(digests) == 1 {
			return nil
		}

		if err := timing.Sleep(ctx, time.Second); err != nil {
			return fmt.Errorf("the nodes do not come to the same state: %w", err)
		}
	}
}
