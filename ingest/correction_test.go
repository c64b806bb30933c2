package ingest_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
)

func TestACorrectionThatCannotCountWithdrawsNothing(t *testing.T) {
	sky := func(colour string, age uint64) *assertion.Assertion {
		return says("ann", "team/sky", colour, func(a *assertion.Assertion) { a.Timestamp = now - age })
	}
	gone, first, last := sky("grey", 1000), sky("red", 3000), sky("blue", 1000)
	banned := &assertion.SourceStatus{Source: assertion.Hash{7}, Retracted: true, Reason: "forged"}
	rejected := func(a *assertion.Assertion) { a.Lifecycle = assertion.Rejected }

	for name, c := range map[string]struct {
		old, claim *assertion.Assertion
		kept       v1.WhyNotReason
	}{
		"a new value":                   {last, sky("green", 1000), ""},
		"dated before its target":       {last, sky("green", 2000), ""},
		"back to the value before":      {last, first, ""},
		"of the past":                   {first, sky("green", 3000), ""},
		"dated before the value before": {last, sky("green", 4000), v1.ReasonNewerStatement},
		"a withdrawn claim":             {last, gone, v1.ReasonRetracted},
		"a retracted source":            {last, says("ann", "team/sky", "green", fromSource(7)), v1.ReasonSourceRetracted},
		"a rejected claim":              {last, says("ann", "team/sky", "green", rejected), v1.ReasonHidden},
	} {
		f := newFixture(t).holds(gone, retracts("ann", gone), first, last, says("ben", "sea", "red", fromSource(7)), banned)
		answer, err := f.Assert(t.Context(), with(assertion.RoleWrite, "team/"), correction(t, "ann", c.old, c.claim))
		f.must(err)

		withdraws := f.lastSent().Entry.Kind() == assertion.KindCorrection
		if withdraws != (c.kept == "") || withdraws == slices.Contains(answer.Kept, c.old.ContentHash()) {
			t.Errorf("%s: sent a %s, and kept %v", name, f.lastSent().Entry.Kind(), answer.Kept)
		}
		if c.kept != "" && (answer.WhyNot == nil || answer.WhyNot.Reason != c.kept) {
			t.Errorf("%s: the reason is %+v, want %s", name, answer.WhyNot, c.kept)
		}
	}
}

func TestACorrectionOfThePastAdvisesNoLaterDate(t *testing.T) {
	sky := func(colour string, age uint64) *assertion.Assertion {
		return says("ann", "sky", colour, func(a *assertion.Assertion) { a.Timestamp = now - age })
	}
	f := newFixture(t).holds(sky("red", 3000), sky("blue", 1000))
	answer, err := f.Assert(t.Context(), ingest.Request{}, correction(t, "ann", sky("red", 3000), sky("green", 3000)))
	f.must(err)

	if answer.WhyNot == nil || !strings.HasPrefix(answer.WhyNot.Fix, "nothing") || len(answer.OwnClaims) > 0 {
		t.Errorf("the reason is %+v, with the own claims %v", answer.WhyNot, answer.OwnClaims)
	}
}

func TestCorrectingAnotherAgentIsRefusedEvenIfItCannotCount(t *testing.T) {
	gone, foreign := says("ann", "sky", "grey"), says("ben", "sky", "red")
	f := newFixture(t).holds(gone, retracts("ann", gone), foreign)

	_, err := f.Assert(t.Context(), ingest.Request{}, correction(t, "ann", foreign, gone))
	if refusal(err) != v1.CodeNotOwner+" agent_id" {
		t.Errorf("got %v", err)
	}
}

func TestACorrectionNamesNoClaimOutsideItsScope(t *testing.T) {
	dated := func(subject, colour string, age uint64) *assertion.Assertion {
		return says("ann", subject, colour, func(a *assertion.Assertion) { a.Timestamp = now - age })
	}
	outside, old := dated("other/sky", "red", 20), dated("team/sky", "blue", 10)

	for name, c := range map[string]struct {
		request ingest.Request
		sees    bool
	}{
		"no scope":          {ingest.Request{}, true},
		"a team's key":      {with(assertion.RoleWrite, "team/"), false},
		"a request's scope": {ingest.Request{Scope: "team/"}, false},
	} {
		f := newFixture(t).holds(outside, old, &assertion.Alias{Name: "team/sky", Canonical: "other/sky"})
		answer, err := f.Assert(t.Context(), c.request, correction(t, "ann", old, dated("team/sky", "green", 30)))
		f.must(err)
		if (answer.WhyNot != nil) != c.sees {
			t.Errorf("%s: %+v", name, answer.WhyNot)
		}
	}
}
