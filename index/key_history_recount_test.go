package index

import (
	"errors"
	"fmt"
	"maps"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

// slice commits one slice, and returns how many keys it wrote and what is left.
func slice(t rapid.TB, db *DB, steps int) (written int, left cluster.Work) {
	b, err := db.NewBatch()
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	if err := errors.Join(b.Slice(steps), b.Commit()); err != nil {
		t.Fatal(err)
	}
	return int(b.writeOnly.Count() + b.readable.Count()), b.Work()
}

// seenWhileRecounting is what readers learn from a view without its sums.
func seenWhileRecounting(t *rapid.T, x *replica) (seen string) {
	viewing(t, x.db, func(v *View) {
		predicates, err := v.Predicates("s", 10)
		x.must(err)
		seen = remembered(t, v) + fmt.Sprint(predicates)
		for _, key := range testSigningKeys {
			for cursor, more := "", true; more; more = cursor != "" {
				var claims []*assertion.Claim
				claims, cursor, err = v.Page(assertion.Filter{Agent: new(assertion.AgentOf(key))}, cursor, 2)
				x.must(err)
				for _, c := range claims {
					seen += fmt.Sprint("\n", assertion.AgentOf(key).Short(), c.Hash.Short(), c.Ruled)
				}
			}
		}
	})
	return seen
}

// Wherever the slices fall among the other entries, every outcome and every read is that of an index
// which applies each change of keys at once. In the end the sums and the digest are too.
func TestSlicesEqualOneLargeEntry(t *testing.T) {
	profile := fewQuestions().Excluding("the older format has none", "publication").Excluding("the test makes smaller ones", "slice")
	maps.Copy(profile.Weights, map[string]int{"rotation": 16, "revocation": 10, "erasure": 6, "edition": 10, "import": 8, "undo": 8})
	rapid.Check(t, func(t *rapid.T) {
		atOnce, sliced := newReplica(t, SliceFormat-1), newReplica(t, SliceFormat)
		atOnce.around = func(o *operation, apply func() cluster.Outcome) {
			if r, ok := o.e.(*assertion.Revocation); ok && !r.Signed() && atOnce.random.OneIn(4) { // as from an export
				r.Voids = []assertion.Voided{{Hash: kindtest.Pick(atOnce.random, atOnce.claims...).ContentHash(), AgentID: r.AgentID}}
			}

			want := apply()
			sliced.apply(*o)
			if got := sliced.outcomes[len(sliced.log)-1]; got != want {
				t.Fatalf("entry %d is %v, want %v", o.c.Index, got, want)
			}
		}

		h := atOnce.history(profile)
		for step := range 20 + atOnce.random(51) {
			h.Step()
			if steps := kindtest.Pick(h.Random, 0, 0, 0, 1, 20, 60); steps > 0 {
				slice(t, sliced.db, steps)
			}
			if h.Random.OneIn(41) {
				sliced.reopen()
			}
			if step%4 == 0 {
				if got, want := seenWhileRecounting(t, sliced), seenWhileRecounting(t, atOnce); got != want {
					t.Fatalf("readers see\n%s\nwant\n%s", got, want)
				}
			}
		}
		for left := (cluster.Work{Jobs: 1}); left.Jobs > 0; {
			_, left = slice(t, sliced.db, 40)
		}
		if seenWhileRecounting(t, sliced) != seenWhileRecounting(t, atOnce) {
			t.Fatal("readers see another state after the last slice")
		}
		viewing(t, atOnce.db, func(want *View) {
			viewing(t, sliced.db, func(got *View) {
				if got.Digest() != want.Digest() || got.Pending() != want.Pending() {
					t.Fatal("the digest or the number of pending reviews differs")
				}
				compareQuestion(t, got, want, "p")
				compareQuestion(t, got, want, "q")
			})
		})
	})
}

func TestASliceMustBeginItsBatch(t *testing.T) {
	b, err := newLedgerAt(t, firstFormat).db.NewBatch()
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	if err := b.RaiseFormat(SliceFormat); err != nil {
		t.Fatal(err)
	}
	if b.Slice(SliceSteps) == nil {
		t.Error("a slice ran behind other writes, which it cannot see")
	}
}
