package changes_test

import (
	"cmp"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestADiffIsIncompleteIfAnErasureHasTakenWhatItsStartHad(t *testing.T) {
	claim := querytest.ClaimOf("list: mill roof slate")
	decision := &assertion.Settlement{Subject: "mill", Predicate: "roof", Value: new(assertion.Text("tin")), Reason: "seen"}
	for _, taken := range []assertion.Entry{claim, decision} {
		f := querytest.Empty(t)
		var times, indexes []uint64 // of the states before the record, with it, without it, and later
		write := func(e assertion.Entry) {
			times = append(times, f.Store.Clock)
			f.Write(e)
			indexes = append(indexes, f.Store.Entries)
		}

		write(querytest.ClaimOf("list: barn roof tin"))
		write(taken)
		hash, err := assertion.EntryHash(taken)
		if err != nil {
			t.Fatal(err)
		}
		erasure := &assertion.Erasure{ID: "e", Reason: "asked", Claims: []assertion.Hash{hash}}
		if taken.Kind() == assertion.KindSettlement {
			erasure.Claims, erasure.Redactions = nil, []assertion.Redaction{{Position: assertion.Position{Index: indexes[1]}, Hash: hash}}
		}
		write(erasure)
		write(querytest.ClaimOf("list: shed roof felt"))

		for name, c := range map[string]struct {
			request    changes.DiffRequest
			incomplete bool
		}{
			"from the beginning":       {changes.DiffRequest{To: times[3]}, false},
			"from before the record":   {changes.DiffRequest{From: times[0], To: times[3]}, taken == decision}, // which leaves no time behind
			"from a state with it":     {changes.DiffRequest{From: times[1], To: times[3]}, true},
			"up to before the erasure": {changes.DiffRequest{From: times[1], To: times[1] + 1}, true},
			"from the erasure on":      {changes.DiffRequest{From: times[2], To: times[3]}, false},
			"from an index with it":    {changes.DiffRequest{From: times[3], FromIndex: indexes[1], To: times[3]}, true},
			"from the erasure's index": {changes.DiffRequest{From: times[1], FromIndex: indexes[2], To: times[3]}, false},
			"of one question":          {changes.DiffRequest{Ask: querytest.Ask("mill", "roof"), From: times[1], To: times[3]}, true},
			"along the claims' dates":  {changes.DiffRequest{Axis: changes.AxisAsOf, From: times[1], To: times[3]}, false},
		} {
			d := c.request
			d.Lens, d.Limit, d.Axis = f.Lens("skeptic"), 10, cmp.Or(d.Axis, changes.AxisKnown)
			got, err := changes.Diff(t.Context(), f.Engine, f.Options, d)
			if err != nil {
				t.Fatal(name, err)
			}
			if got.Response.Incomplete != c.incomplete {
				t.Errorf("after the erasure of a %s, a diff %s is incomplete: %t", taken.Kind(), name, !c.incomplete)
			}
		}
	}
}
