package index

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
)

// A log leads to the same counts and hints with inline lists as with sums, however it is split into batches.
func TestInlineListsEqualSums(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		summed, inline := newErasable(t), newErasable(t)
		inline.raise(inlineFormat)
		for range rapid.IntRange(1, 8).Draw(t, "batches") {
			var operations []operation
			b, err := summed.db.NewBatch()
			summed.must(err)
			summed.must(b.RaiseFormat(supportFormat)) // the index takes every kind of entry in any format
			for range rapid.IntRange(1, 10).Draw(t, "entries") {
				index := uint64(len(inline.log) + len(operations) + 1)
				o := operation{drawForInlineList(t, summed.claims, index), assertion.Commit{Position: assertion.Position{Index: index}, At: testNow + index}, drawAdmission(t)}
				if _, revokes := o.e.(*assertion.Revocation); revokes {
					o.ad.Authority = "ops"
				}
				outcome := applyOne(t, b, o)
				if a, ok := o.e.(*assertion.Assertion); ok && outcome.Stored() {
					summed.claims = append(summed.claims, a)
				}
				operations, summed.outcomes = append(operations, o), append(summed.outcomes, outcome)
			}
			summed.must(errors.Join(b.Commit(), b.Close()))
			for batch := range slices.Chunk(operations, rapid.IntRange(1, 10).Draw(t, "split")) {
				inline.apply(batch...)
			}
			if rapid.IntRange(0, 9).Draw(t, "reopened") == 9 {
				inline.must(errors.Join(inline.db.Flush(), inline.db.Close()))
				inline.open()
			}
			if !slices.Equal(inline.outcomes, summed.outcomes) {
				t.Fatalf("outcomes %v, want %v", inline.outcomes, summed.outcomes)
			}
			viewing(t, summed.db, func(want *View) {
				viewing(t, inline.db, func(got *View) {
					for _, a := range summed.claims {
						checkOtherClaims(t, got, a)
					}
					compareQuestion(t, got, want, "p")
					compareQuestion(t, got, want, "q")
				})
			})
		}
	})
}

func (x *erasable) raise(format uint16) {
	b, err := x.db.NewBatch()
	x.must(err)
	x.must(errors.Join(b.RaiseFormat(format), b.Commit(), b.Close()))
}

// drawForInlineList draws entries of all kinds that bear on a count, and seldom one that ends an inline list.
func drawForInlineList(t *rapid.T, claims []*assertion.Assertion, index uint64) assertion.Entry {
	key := rapid.SampledFrom(testSigningKeys)
	switch kind := rapid.IntRange(0, 19).Draw(t, "what"); {
	case len(claims) == 0 || kind < 9:
		a := drawStatement(t, nil, testNow)
		a.Signatures = a.Signatures[:1]
		return a
	case kind < 15:
		return drawEntry(t, claims, nil)
	case kind < 17:
		keys := rapid.SliceOfNDistinct(key, 2, 2, assertion.AgentOf).Draw(t, "keys")
		s := &assertion.Succession{Timestamp: testNow}
		s.Sign(keys[0], keys[1])
		return s
	case kind == 17:
		return &assertion.Revocation{AgentID: assertion.AgentOf(key.Draw(t, "revoked")), Timestamp: testNow,
			After: &assertion.LogPoint{Index: rapid.Uint64Range(1, index).Draw(t, "after")}}
	case kind == 18:
		return &assertion.Erasure{ID: fmt.Sprint(index), Reason: "r", Claims: []assertion.Hash{rapid.SampledFrom(claims).Draw(t, "erased").ContentHash()}}
	}
	return drawStatement(t, []assertion.Hash{rapid.SampledFrom(claims).Draw(t, "original").ContentHash()}, testNow)
}

func compareQuestion(t *rapid.T, got, want *View, predicate string) {
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	hints := func(v *View) []uint64 {
		values, qualified, err := v.CountValues("s", predicate)
		must(err)
		all := []uint64{values, qualified}
		for i, key := range testSigningKeys {
			opinions, err1 := v.CountAgentValues("s", predicate, assertion.AgentOf(key))
			statements, err2 := v.CountSourceStatements("s", predicate, assertion.Hash{byte(i)})
			must(errors.Join(err1, err2))
			all = append(all, opinions, statements)
		}
		return all
	}
	if g, w := hints(got), hints(want); !slices.Equal(g, w) {
		t.Fatalf("%s: outline and hints %v, want %v", predicate, g, w)
	}
	for _, how := range []assertion.Counting{{}, {Many: true}, {Join: joinHalves}} {
		g, counted, err1 := got.Support("s", predicate, testNow+1000, how)
		w, summed, err2 := want.Support("s", predicate, testNow+1000, how)
		must(errors.Join(err1, err2))
		if !summed {
			continue
		}
		if !counted {
			t.Fatalf("%s: only the sums answer", predicate)
		}
		if diff := countDiff(g, w); diff != "" || g.Elsewhen != w.Elsewhen {
			t.Fatalf("%s, many %t: %s; %d claims hold at other times, want %d", predicate, how.Many, diff, g.Elsewhen, w.Elsewhen)
		}
	}
}
