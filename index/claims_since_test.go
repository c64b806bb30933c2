package index

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
)

func TestClaimsSinceAPositionAreCounted(t *testing.T) {
	s := newLedger(t)
	for i, age := range []uint64{0, 30, 10, 20} {
		s.store(stating(ann, "a", "p", fmt.Sprint(i), func(a *assertion.Assertion) { a.Timestamp = shelfTime - age }))
	}
	s.store(stating(ann, "a", "q", "1"))
	v, first := s.viewAt(0), assertion.Position{Index: 1}
	expect(t, printed(v.CountSince("a", "p", first, math.MaxUint64, 9)), "3")
	expect(t, printed(v.CountSince("a", "p", first, math.MaxUint64, 2)), "2")
	expect(t, printed(v.CountSince("a", "p", first, shelfTime-20, 9)), "2")
	expect(t, printed(s.viewAt(2).CountSince("a", "p", first, math.MaxUint64, 9)), "1")
}

func TestTheCountOfLaterClaimsDoesNotDependOnWhatIsKept(t *testing.T) {
	type claim struct {
		hash             assertion.Hash
		index, timestamp uint64
	}
	type state struct {
		view   *View
		claims []claim
	}
	s, limits, runs := newLedger(t), sinceLimits{looked: 20, leastKept: 3}, 0
	rapid.Check(t, func(t *rapid.T) {
		runs++
		q := assertion.Question{Subject: fmt.Sprint("subject ", runs), Predicate: "p"}
		var claims []claim
		var states []state
		defer func() {
			for _, state := range states {
				succeed(s.t, state.view.Close())
			}
		}()
		start := s.now - shelfTime
		for step := range 40 {
			if len(claims) > 0 && rapid.IntRange(0, 15).Draw(t, "erases") == 7 {
				at := rapid.IntRange(0, len(claims)-1).Draw(t, "erased")
				s.store(&assertion.Erasure{ID: fmt.Sprint(runs, ".", step), Reason: "asked", Claims: []assertion.Hash{claims[at].hash}})
				claims = slices.Delete(slices.Clone(claims), at, at+1)
			} else {
				timestamp := shelfTime - rapid.Uint64Range(0, 12).Draw(t, "age")
				a := stating(ann, q.Subject, q.Predicate, fmt.Sprint(step), func(a *assertion.Assertion) { a.Timestamp = timestamp })
				s.store(a)
				claims = append(claims, claim{a.ContentHash(), s.now - shelfTime, timestamp})
			}
			view, err := s.db.View()
			succeed(s.t, err)
			states = append(states, state{view, claims})

			read := states[max(0, step-rapid.SampledFrom([]int{0, 0, 0, 1, 5}).Draw(t, "lag"))]
			after := start + rapid.Uint64Range(0, uint64(step)).Draw(t, "after")
			until := shelfTime - rapid.Uint64Range(0, 12).Draw(t, "until")
			looked := slices.DeleteFunc(slices.Clone(read.claims), func(c claim) bool { return c.timestamp > until })
			slices.SortFunc(looked, func(a, b claim) int {
				return cmp.Or(cmp.Compare(b.timestamp, a.timestamp), cmp.Compare(b.index, a.index))
			})
			want := len(slices.DeleteFunc(looked[:min(len(looked), limits.looked)], func(c claim) bool { return c.index <= after }))
			got, err := read.view.countSince(q, assertion.Position{Index: after}, until, math.MaxInt, limits)
			if got != want || err != nil {
				t.Fatalf("step %d counted %d claims with the error %v, want %d", step, got, err, want)
			}
		}
	})
	if kept := len(s.db.newestOrders.kept); kept != min(runs, maxKeptQuestions) {
		t.Errorf("%d of %d questions are kept", kept, runs)
	}
}

func TestKeptOrdersAreBroughtUpToDateWithoutReadingThemAgain(t *testing.T) {
	s, limits := newLedger(t), sinceLimits{looked: 20, leastKept: 2}
	q := assertion.Question{Subject: "a", Predicate: "p"}
	s.store(stating(ann, "a", "p", "1"), stating(ann, "a", "p", "2"))
	expect(t, printed(s.viewAt(0).countSince(q, assertion.Position{}, math.MaxUint64, 9, limits)), "2")
	s.store(stating(ann, "a", "p", "3"), stating(ann, "a", "q", "4"))
	orders, known, err := s.viewAt(0).updateOrders(q, s.db.newestOrders.kept[0], limits.looked)
	expect(t, printed(len(orders), known, err), "3 true")
}
