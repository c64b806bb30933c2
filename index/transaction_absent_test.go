package index_test

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

// Whatever else has happened, the condition 0 fails exactly if a claim of the signer is still stored there.
func TestTheConditionZeroFollowsTheStoredClaims(t *testing.T) {
	outcomes := map[bool]int{}
	kindtest.EachSeed(t, 8, func(t *testing.T, seed uint64) {
		log := indextest.New(t, kindtest.Start)
		profile := kindtest.Profile{Weights: map[string]int{"create if absent": 20, "erasure": 10, "erasure of a name": 5, "expiry": 6}}
		driver := &historytest.Index{T: t, Log: log, Tick: kindtest.Tick}
		h := kindtest.NewHistory(t, driver, kindtest.Seeded(seed), profile)

		for range 6 {
			h.Steps(10)
			driver.Slice(kindtest.AllSteps)
			for _, probe := range h.Claims() {
				outcomes[checkAbsence(t, log, probe)]++
			}
		}
	})

	if outcomes[false] == 0 || outcomes[true] == 0 {
		t.Errorf("the questions were taken: %v", outcomes)
	}
}

// checkAbsence compares the condition of a claim with a list of all claims, and reports whether its question is taken.
func checkAbsence(t *testing.T, log *indextest.Log, probe *assertion.Assertion) bool {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	v, err := log.View()
	must(err)
	defer v.Close()

	subjects, _, err := v.Aliases(probe.Subject)
	must(err)
	predicates, err := v.NamesInConditions(probe.Predicate)
	must(err)

	want := false
	must(v.WalkClaimsAfter(assertion.Position{}, func(c *assertion.Claim) (bool, error) {
		c.JudgeBy(v.Keys())
		here := c.SourceHash == probe.SourceHash && slices.Contains(subjects, c.Subject) && slices.Contains(predicates, c.Predicate)
		want = here && slices.ContainsFunc(assertion.Signers(probe), c.HasVoice)
		return !want, nil
	}))

	taken, erased, err := v.ChangedSince([]*assertion.Assertion{probe}, 0, "")
	must(err)
	if erased || len(taken) > 0 != want {
		t.Fatalf("for %s: got %v and erased %t, want taken %t", probe.ContentHash().Short(), taken, erased, want)
	}
	return want
}
