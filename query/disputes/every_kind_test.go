package disputes_test

import (
	"log/slog"
	"testing"

	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestDisputesAndVerdictsFollowEveryKind(t *testing.T) {
	state := func(f *fixture) string {
		return querytest.AsJSON([]any{
			querytest.Run(f.Fixture, f.tracker.Conflicts, disputes.ConflictsRequest{Limit: 100}).Total,
			querytest.Run(f.Fixture, f.tracker.Verdicts, disputes.VerdictsRequest{Window: paging.Window{Limit: 100}}),
		})
	}
	for seed := range uint64(4) {
		for _, limit := range []int{0, 1, 3} {
			story := indextest.NewStory(t)
			f := tracking(querytest.Fixture{TB: t, Store: story.Log}.Restarted())
			f.Engine.UseLogger(slog.New(slog.NewTextHandler(failOnWrite{t}, nil)))
			if limit > 0 {
				f.LowerLimits(limit)
			}
			f.Options.At = kindtest.Start + 1000*kindtest.Tick // so that nothing is resolved again for its age
			for i, e := range kindtest.Shuffled(seed) {
				story.Tell(e.Entry)
				if i%int(seed+1) != 0 {
					continue
				}
				story.Recount(1)
				if got, want := state(f), state(f.restarted()); got != want {
					t.Fatalf("seed %d, limit %d, after %s:\n%s\nbut built afresh:\n%s", seed, limit, e.Name, got, want)
				}
			}
		}
	}
}
