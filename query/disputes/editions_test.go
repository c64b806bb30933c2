package disputes_test

import (
	"fmt"
	"log/slog"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// outlinedView counts how often a question of each subject is resolved.
type outlinedView struct {
	query.View
	subjects map[string]int
}

func (v outlinedView) CountValues(subject, predicate string) (values, qualified uint64, err error) {
	v.subjects[subject]++
	return v.View.CountValues(subject, predicate)
}

func (f *fixture) allVerdicts() string {
	return querytest.AsJSON(querytest.Run(f.Fixture, f.tracker.Verdicts, disputes.VerdictsRequest{Window: paging.Window{Limit: 100}}))
}

func TestAnEditionResolvesOnlyItsChangedCells(t *testing.T) {
	f, resolved := tracking(querytest.Empty(t)), map[string]int{}
	f.LowerLimits(10)
	for i := range 30 {
		f.Write(querytest.Rent(fmt.Sprint("flat ", i), 700, "list", now-100))
	}
	f.Write(querytest.Edition("list", now-100), &assertion.Schema{Name: "rent", Decay: "none"}, &assertion.Schema{Name: "size", Decay: "30d"})
	f.allVerdicts()
	f.Wrap = func(view query.View) query.View { return outlinedView{view, resolved} }
	next := querytest.Edition("list", now)
	for _, c := range []struct {
		entries []assertion.Entry
		want    []string
	}{
		{[]assertion.Entry{querytest.Rent("flat 7", 800, "list", now), next}, []string{"flat 7"}},
		{[]assertion.Entry{querytest.Undo(next)}, []string{"flat 7"}},
		{[]assertion.Entry{querytest.Rent("flat 8", 800, "new list", now), querytest.Edition("new list", now)}, []string{"flat 8"}},
	} {
		clear(resolved)
		f.Write(c.entries...)
		f.allVerdicts()
		if !slices.Equal(slices.Sorted(maps.Keys(resolved)), c.want) {
			t.Errorf("resolved %v, want %q", resolved, c.want)
		}
	}
}

// publishingLog lets the list start again for an entry about a claim that a publication still hides, since the list
// cannot find that claim's question.
type publishingLog struct {
	failOnWrite
	index *historytest.Index
}

func (l publishingLog) Write(line []byte) (int, error) {
	if strings.Contains(string(line), "may bear on any answer") && l.index.Publishing() {
		return len(line), nil
	}
	return l.failOnWrite.Write(line)
}

func TestDisputesFollowEditions(t *testing.T) {
	kindtest.EachSeed(t, 12, func(t *testing.T, seed uint64) {
		f := tracking(querytest.Empty(t))
		f.Engine.UseLogger(slog.New(slog.NewTextHandler(publishingLog{failOnWrite{t}, historytest.Of(f)}, nil)))
		if seed%2 == 1 {
			f.LowerLimits(3)
		}
		f.Engine.Limits.Backlog = math.MaxInt32 // or else a few claims in a row would be a reason to start again

		h := historytest.New(f, seed, kindtest.Editions().Excluding("it may make a list that is behind start again", "erasure", "erasure of a name"))
		for i := range 80 {
			h.Step()
			f.Options.At = f.Store.Clock
			if i%int(seed%4+1) != 0 {
				if _, _, err := f.tracker.AdvanceDisputes(t.Context(), f.Options.At, func() bool { return true }); err != nil {
					t.Fatal(err)
				}
			} else if got, want := f.allVerdicts(), f.restarted().allVerdicts(); got != want {
				t.Fatalf("step %d:\n%s\nbut built afresh:\n%s", i, got, want)
			}
		}
	})
}
