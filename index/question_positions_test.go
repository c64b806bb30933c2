package index

import (
	"maps"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestNamesAndPositionsLeadToEachOther(t *testing.T) {
	s := newLedger(t)
	raiseTo(t, s.db, inlineFormat)
	at := map[assertion.Entry]assertion.Position{}
	put := func(entries ...assertion.Entry) {
		for _, e := range entries {
			s.put(e, "")
			at[e] = assertion.Position{Index: s.now - shelfTime}
		}
	}
	erased, hidden, shown, copied, original := onSource(0, 0), onSource(1, 1), onSource(2, 2), onSource(0, 3), onSource(1, 4)
	copied.Predicate, copied.DerivedFrom, original.Predicate = "copied", []assertion.Hash{{1}}, "copied"
	decision := &assertion.Settlement{Subject: "pump", Predicate: "state", Value: new(assertion.Number(1)), Reason: "a test"}
	put(erased, hidden, shown, original, copied, decision, supersede(1, hidden, assertion.Retracts, shelfTime),
		&assertion.Erasure{ID: "e", Reason: "a test", Claims: []assertion.Hash{erased.ContentHash()}})

	s.view(func(v *View) {
		for name, c := range map[string]struct {
			predicate        string
			goesOn, complete bool
			want             []assertion.Entry
		}{
			"a roll":             {"state", false, true, []assertion.Entry{erased, decision, shown}},
			"sums":               {"copied", true, true, []assertion.Entry{original, copied, original}},
			"sums, but only one": {"copied", false, false, []assertion.Entry{original, copied}},
			"no claims":          {"other", true, true, nil},
		} {
			var got []assertion.Position
			complete, err := v.WalkQuestion("pump", c.predicate, func(p assertion.Position) bool {
				got = append(got, p)
				return c.goesOn
			})
			same := slices.EqualFunc(got, c.want, func(p assertion.Position, e assertion.Entry) bool { return p == at[e] })
			if err != nil || complete != c.complete || !same {
				t.Errorf("%s: the walk visits %v, and complete is %v: %v", name, got, complete, err)
			}
		}
		for subject, want := range map[string][]assertion.Position{"pump": {at[original], at[erased], at[decision]}, "pum": nil} {
			var got []assertion.Position
			succeed(t, v.WalkSubject(subject, func(p assertion.Position) bool {
				got = append(got, p)
				return true
			}))
			if !slices.Equal(got, want) {
				t.Errorf("the walk over %q visits %v, want %v", subject, got, want)
			}
		}
		for e, want := range map[assertion.Entry]assertion.Kind{erased: assertion.KindTombstone, hidden: assertion.KindAssertion, decision: assertion.KindSettlement} {
			if got, err := v.EntryAt(at[e]); err != nil || got.Kind() != want {
				t.Errorf("at %v is %v (%v), want a %v", at[e], got, err, want)
			}
		}
		if got, err := v.EntryAt(assertion.Position{Index: 99}); got != nil || err != nil {
			t.Errorf("behind the log is %v: %v", got, err)
		}
		for limit := 1; limit <= 3; limit++ {
			got := map[string]assertion.Position{}
			for cursor, more := "", true; more; more = cursor != "" {
				next, err := v.WalkSeveralValues(cursor, limit, func(q assertion.Question, first assertion.Position) error {
					got[q.Subject+" "+q.Predicate] = first
					return nil
				})
				succeed(t, err)
				cursor = next
			}
			if want := map[string]assertion.Position{"pump copied": at[original]}; !maps.Equal(got, want) {
				t.Errorf("in steps of %d, the questions with several values are %v, want %v", limit, got, want)
			}
		}
		if got, found, err := v.ErasedAt(erased.ContentHash()); got != at[erased] || !found || err != nil {
			t.Errorf("the erased claim was at %v (%v, %v), want %v", got, found, err, at[erased])
		}
		if _, found, err := v.ErasedAt(shown.ContentHash()); found || err != nil {
			t.Errorf("a stored claim counts as erased: %v", err)
		}
	})
}
