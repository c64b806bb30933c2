package expiry

import (
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// A rule that a renamed predicate has copied picks the same value, whether or not the claims under the old name were thinned.
func TestExpiryChangesNoAnswerOfARenamedPredicate(t *testing.T) {
	preferred := 0
	kindtest.EachSeed(t, 4, func(t *testing.T, seed uint64) {
		w := newTwins(t, seed)
		profile := w.history.Profile
		profile.Seldom, profile.Sparse, profile.Weights = 1000, 0, map[string]int{"claim": 70, "set": 93}
		steps := func(n int) {
			w.history = kindtest.NewHistory(t, w, w.history.Random, profile)
			for range n {
				w.history.Step()
				w.pass(pick[uint64](w, 0, 1, 2))
			}
			w.Sweep()
		}

		steps(150)
		if expirytest.State(t, w.thin.Store).Expired == 0 {
			t.Fatal("no claim has expired")
		}

		profile.Weights["renaming"] = 30
		for range 5 {
			steps(8)
			w.compare()
			for _, q := range allQuestions() {
				w.mustAgree(read{Ask: querytest.Ask(q.Subject, q.Predicate)}, func(a v1.Answer) any {
					if a.Rule == nil || a.Rule.Prefer == "" {
						return nil
					}
					preferred++
					return []any{a.Rule.Prefer, a.Value}
				})
			}
		}
	})
	if preferred == 0 {
		t.Error("no rule has chosen an answer")
	}
}
