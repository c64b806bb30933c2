package index

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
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

// drawStep draws a step of an import on some of the claims or earlier steps.
func drawStep(t *rapid.T, x *erasable) assertion.Entry {
	claim := rapid.SampledFrom(x.claims).Draw(t, "claim")
	step := &assertion.ImportStep{Import: assertion.Hash{byte(len(x.log))}, Source: claim.SourceHash, Timestamp: testNow, Hashes: x.hashes,
		Action: rapid.SampledFrom([]assertion.ImportAction{assertion.ImportAdded, assertion.ImportGone, assertion.ImportRestored}).Draw(t, "action")}
	signer := rapid.SampledFrom(testSigningKeys).Draw(t, "importer")
	for i := len(x.log) - 1; i >= 0; i-- {
		if last, ok := x.log[i].e.(*assertion.ImportStep); ok {
			if last.Action != assertion.ImportUndo && rapid.IntRange(0, 3).Draw(t, "names the last") > 0 {
				step.Import, step.Source, step.Hashes, step.Action = last.Import, last.Source, []assertion.Hash{last.Hash()}, assertion.ImportUndo
				if last.Action == assertion.ImportGone {
					step.Action = assertion.ImportEdition
				}
			}
			break
		}
	}
	step.Sign(signer)
	return step
}

// seenWhileRecounting is what readers learn from a view without its sums.
func seenWhileRecounting(t *rapid.T, x *erasable) (seen string) {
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
	rapid.Check(t, func(t *rapid.T) {
		atOnce, sliced := newErasable(t), newErasable(t)
		atOnce.raise(SliceFormat - 1)
		sliced.raise(SliceFormat)
		for index := range rapid.Uint64Range(20, 70).Draw(t, "entries") {
			e, admission := drawForInlineList(t, atOnce.claims, index+1), drawAdmission(t)
			if len(atOnce.claims) > 0 && rapid.IntRange(0, 5).Draw(t, "step") == 5 {
				e, admission.Authority = drawStep(t, atOnce), "ops"
			}
			switch e := e.(type) {
			case *assertion.Revocation:
				admission.Authority = "ops"
				if rapid.IntRange(0, 3).Draw(t, "listed") == 3 {
					e.Voids = []assertion.Voided{{Hash: rapid.SampledFrom(atOnce.hashes).Draw(t, "voided"), AgentID: e.AgentID}}
				}
			case *assertion.Erasure: // a claim goes together with its transitions
				if slices.ContainsFunc(atOnce.claims, func(a *assertion.Assertion) bool { return a.ParentHash != nil }) {
					continue
				}
			}
			if got, want := sliced.put(e, admission), atOnce.put(e, admission); got != want {
				t.Fatalf("a %s is %v, want %v", e.Kind(), got, want)
			}
			if steps := rapid.SampledFrom([]int{0, 0, 0, 1, 20, 60}).Draw(t, "steps"); steps > 0 {
				slice(t, sliced.db, steps)
			}
			if rapid.IntRange(0, 40).Draw(t, "reopened") == 40 {
				sliced.must(errors.Join(sliced.db.Flush(), sliced.db.Close()))
				sliced.open()
			}
			if index%4 == 0 {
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
	b, err := newLedger(t).db.NewBatch()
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
