package search

import (
	"fmt"
	"log/slog"
	"reflect"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/tests/testkit/costs"
)

// TestCostOfACrowdedQuestion follows the writes on one question, four claims at a time. A claim
// after the 500th must cost about as much as one of the first hundred.
func TestCostOfACrowdedQuestion(t *testing.T) {
	if costs.Race {
		t.Skip("the race detector allocates too")
	}
	for operation, write := range map[string]func(i int) []assertion.Entry{
		"index a claim, of 7 values in turn": func(i int) []assertion.Entry { return []assertion.Entry{numbered(i, i%7)} },
		"index a claim with a new value":     func(i int) []assertion.Entry { return []assertion.Entry{numbered(i, i)} },
		"index a claim with a vector and a title": func(i int) []assertion.Entry {
			a := numbered(i, i)
			a.Vector, a.SourceMetadata = []float32{1, float32(i)}, fmt.Appendf(nil, `{"title":"page %d"}`, i)
			return []assertion.Entry{a}
		},
		"index a claim that retracts the last": func(i int) []assertion.Entry {
			if i == 0 {
				return []assertion.Entry{numbered(i, i)}
			}
			return []assertion.Entry{numbered(i, i), retraction(numbered(i-1, i-1))}
		},
	} {
		t.Run(operation, func(t *testing.T) {
			s, written := newStore(t), 0
			f := &follower{Index: &Index{store: s, config: Config{Logger: slog.New(slog.DiscardHandler)}}, at: checkpoint{Format: formatVersion}}
			var err error
			f.open, err = f.openEngine(t.TempDir())
			check(t, err)
			defer f.open.Close()
			upTo := func(n int) (allocations, read float64) {
				claims, before := float64(n-written), f.claimsRead.Load()
				for ; written < n; written += 4 {
					var entries []assertion.Entry
					for i := range 4 {
						entries = append(entries, write(written+i)...)
					}
					s.write(entries...)
					c := s.lastChanges()
					allocations += costs.Allocated(func() { check(t, f.catchUp(t.Context(), c, nil)) })
					if written%200 == 0 { // as time would
						check(t, f.open.Flush(t.Context()))
					}
				}
				return allocations / claims, float64(f.claimsRead.Load()-before) / claims
			}
			early, _ := upTo(100)
			upTo(500)
			late, read := upTo(1000)
			costs.Check(t, operation, costs.ClaimsRead, read)
			t.Logf("cost: %s: %.0f allocations at first, %.0f later", operation, early, late)
			if late > 2*early {
				t.Errorf("a late claim takes %.0f allocations, and an early one %.0f", late, early)
			}
		})
	}
}

// numbered is a claim with a source and a time of its own.
func numbered(i, value int) *assertion.Assertion {
	a := claim("log", "note", fmt.Sprint("value ", value))
	a.SourceHash, a.Timestamp = sourceOf(fmt.Sprint(i)), epoch-10_000+uint64(i)
	return a
}

// lastChanges are those of the last write.
func (s *store) lastChanges() *changes {
	s.t.Helper()
	view, err := s.db.View()
	check(s.t, err)
	defer view.Close()
	c := &changes{Changes: effects.Changes{Wanted: indexed}, changed: s.applied.Load()}
	items, _, err := view.FeedItems(assertion.EndOf(c.changed-1), feedPage)
	check(s.t, err)
	for _, item := range items {
		if !c.noteAddition(item) {
			check(s.t, c.Add(view, item.Event))
		}
	}
	return c
}

func TestCostOfExpiry(t *testing.T) {
	r := newMeter(t, 300, "zebra").start(Config{})
	r.mustFind(Query{Text: "zebra"}, "meter/note")
	contents, read := r.contents(), r.claimsRead.Load()

	r.expire(meterNote)
	r.mustFind(Query{Text: "zebra"})
	r.mustFind(Query{Text: "zebra", ByValue: true})
	r.mustFind(Query{Text: "299"}, "meter/note")

	costs.Check(t, "follow the expiry of claims", costs.ClaimsRead, float64(r.claimsRead.Load()-read))
	if !reflect.DeepEqual(r.contents(), contents) {
		t.Error("the document was written again")
	}
}
