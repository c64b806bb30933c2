package index

import (
	"errors"
	"maps"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

// A log leads to the same counts and hints with inline lists as with sums, however it is split into batches.
func TestInlineListsEqualSums(t *testing.T) {
	profile := fewQuestions().Excluding("it needs a format that has inline lists", "publication")
	maps.Copy(profile.Weights, map[string]int{"rotation": 12, "revocation": 6, "erasure": 6, "cosignature": 3, "copy": 5, "two signers": 1})
	rapid.Check(t, func(t *rapid.T) {
		summed, inline := newReplica(t, supportFormat), newReplica(t, inlineFormat) // the index takes nearly every entry in any format
		h := summed.history(profile)
		for range 1 + h.Random(8) {
			h.Steps(1 + h.Random(10))
			for batch := range slices.Chunk(summed.log[len(inline.log):], 1+h.Random(10)) {
				applyErasuresAfterOwnerless(inline, batch)
			}
			if h.Random.OneIn(10) {
				inline.reopen()
			}

			if !slices.Equal(inline.outcomes, summed.outcomes) {
				t.Fatalf("outcomes %v, want %v", inline.outcomes, summed.outcomes)
			}
			viewing(t, summed.db, func(want *View) {
				viewing(t, inline.db, func(got *View) {
					for _, a := range h.Claims() {
						checkOtherClaims(t, got, a)
					}
					compareQuestion(t, got, want, "p")
					compareQuestion(t, got, want, "q")
				})
			})
		}
	})
}

// applyErasuresAfterOwnerless applies a batch, but ends it between an ownerless claim and an erasure. Before
// ownerlessUseFormat, the erasure would drop the state of that claim's question.
func applyErasuresAfterOwnerless(x *replica, batch []operation) {
	start, ownerless := 0, false
	for i, o := range batch {
		if _, erases := o.e.(*assertion.Erasure); erases && ownerless {
			x.apply(batch[start:i]...)
			start, ownerless = i, false
		}
		ownerless = ownerless || slices.ContainsFunc(kindtest.ClaimsIn(o.e), (*assertion.Assertion).Ownerless)
	}
	x.apply(batch[start:]...)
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
			statements, err2 := v.CountSourceStatements("s", predicate, kindtest.Source([]string{"one", "two", "three"}[i%3]))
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
