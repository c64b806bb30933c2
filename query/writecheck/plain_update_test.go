package writecheck_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/writecheck"
	"github.com/stemedb/stemedb/tests/testkit/costs"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func asPlainUpdate(r query.Reader, w writecheck.Write) (*query.PlainUpdate, error) {
	return r.AsPlainUpdate(w.Lines[0].Claim, w.Lines[0].Hash, w.Index)
}

// fromHistory returns what the history says of a write: whether it counts and contradicts nothing, and what it replaces.
func (f *fixture) fromHistory(w writecheck.Write) (unopposed bool, replaced []v1.OwnClaim) {
	a := w.Lines[0].Claim
	f.must(f.Engine.With(f.Context(), f.Options, func(r query.Reader) error {
		results, err := writecheck.Judge(r, writecheck.Write{Index: w.Index, Lines: w.Lines})
		f.must(err)
		own, err := r.OwnClaims(a, w.Index, nil)
		f.must(err)
		all, err := r.Replaced(w.Index, a)

		unopposed, replaced = len(results) == 0 && len(own.Claims) == 0, all[a]
		return err
	}))
	return unopposed, replaced
}

func TestAPlainUpdateGetsTheResponseThatItsHistoryWouldGive(t *testing.T) {
	// Each history has one of these now and then, so that no other hides its effect.
	oddities := []string{"", " by=ben", " source=2", " denied", " from=50", " until=-50", " deprecated", " at=-5000", " at=50", "+q", "retracted"}
	random, plain := rand.New(rand.NewPCG(1, 2)), 0

	for _, predicate := range []string{"one", "changes", "many"} {
		f := newFixture(t)
		for i, oddity := range oddities {
			f.subject = fmt.Sprint("host-", i)
			var writes []writecheck.Write

			for step := range 50 { // the question gets its sums on the way
				value, odd := []string{"x", "y", "Y", "unknown", fmt.Sprint("v", step)}[random.IntN(5)], ""
				if step%(17+i) == 16 {
					odd = oddity
				}
				if odd == "retracted" {
					f.Write(querytest.Supersede(writes[step-1].Lines[0].Claim, assertion.Retracts, now))
					odd = ""
				} else if odd == "+q" {
					value, odd = value+odd, ""
				}

				marks := []string{"", " complete"}[random.IntN(2)]
				writes = append(writes, f.store(f.claims(predicate, fmt.Sprintf("%s at=%d event=%d%s%s", value, step/2-1000, step, marks, odd))))

				for _, w := range writes[max(step-1, 0):] { // a response may be made after the next write
					update := querytest.Run(f.Fixture, asPlainUpdate, w)
					if update == nil {
						continue
					}

					plain++
					if unopposed, replaced := f.fromHistory(w); !unopposed || !reflect.DeepEqual(update.Replaced, replaced) {
						t.Fatalf("%s with %q, step %d: replaces %v, but by its history %v, unopposed: %v", predicate, oddity, step, update.Replaced, replaced, unopposed)
					}
				}
			}
		}
	}

	if plain < 400 {
		t.Errorf("only %d updates were plain", plain)
	}
}

func TestCostOfAPlainUpdate(t *testing.T) {
	for _, updates := range []int{40, 400} {
		f := newFixture(t)
		f.store(f.claims("one", repeated(updates, "v%d")))
		w := f.store(f.claims("one", "x"))

		var keys atomic.Int64
		f.Wrap = func(v query.View) query.View {
			v.(*index.View).CountKeys(&keys)
			return v
		}
		if update := querytest.Run(f.Fixture, asPlainUpdate, w); update == nil || len(update.Replaced) != 1 {
			t.Fatalf("after %d updates: %+v", updates, update)
		}
		costs.Check(t, "counts and hints, a plain update", costs.KeysRead, float64(keys.Load()))
	}
}
