package ingest_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func erasureOf(claim *assertion.Assertion) *assertion.Erasure {
	return &assertion.Erasure{ID: claim.Subject, Reason: "asked", Claims: []assertion.Hash{claim.ContentHash()}}
}

func TestTheConditionZeroAsksOnlyWhetherTheSignerHasAClaim(t *testing.T) {
	const taken = v1.CodeChangedSince + " unchanged_since"
	own, elsewhere := sets("ann", "sky", "grey"), sets("ann", "heaven", "grey")
	alias := &assertion.Alias{Name: "heaven", Canonical: "sky"}
	status := func(retracted bool) assertion.Entry {
		return &assertion.SourceStatus{Source: own.SourceHash, Retracted: retracted, Reason: "checked"}
	}
	retraction := &assertion.Supersession{Superseded: own.ContentHash(), Type: assertion.Retracts}
	retraction.Sign(claimtest.Key("ann"))
	predecessors := sets("old", "sky", "grey", func(a *assertion.Assertion) { a.SourceHash = own.SourceHash })
	succession := new(assertion.Succession)
	succession.Sign(claimtest.Key("old"), claimtest.Key("ann"))

	for name, c := range map[string]struct {
		before []assertion.Entry
		want   string
	}{
		"an erasure elsewhere":         {[]assertion.Entry{elsewhere, erasureOf(elsewhere)}, ""},
		"its claim, erased":            {[]assertion.Entry{own, erasureOf(own)}, ""},
		"a reinstated source":          {[]assertion.Entry{elsewhere, status(true), status(false)}, ""},
		"a removed alias":              {[]assertion.Entry{elsewhere, alias, &assertion.Alias{Name: "heaven", Canonical: "sky", Removed: true}}, ""},
		"a retracted source":           {[]assertion.Entry{elsewhere, status(true)}, v1.CodeWouldNotCount},
		"its claim":                    {[]assertion.Entry{own}, taken},
		"its claim, and an erasure":    {[]assertion.Entry{own, elsewhere, erasureOf(elsewhere)}, taken},
		"its claim, retracted":         {[]assertion.Entry{own, retraction}, taken},
		"its claim under another name": {[]assertion.Entry{elsewhere, alias}, taken},
		"the claim of its former key":  {[]assertion.Entry{predecessors, succession}, taken},
	} {
		for _, late := range []bool{false, true} {
			f := newFixture(t)
			if late {
				f.meanwhile(c.before...)
			} else {
				f.holds(c.before...)
			}

			sea := sets("ann", "sea", "green")
			_, err := f.setIf(0, sea, sets("ann", "sky", "blue"))
			got := ""
			if err != nil {
				got = strings.TrimSpace(refusal(err))
			}
			if got != c.want || f.has(sea) != (c.want == "") {
				t.Errorf("after %s, between check and log: %t: got %v, want %q", name, late, err, c.want)
			}
			if got == taken && !slices.Equal(fault.Of(err).Questions, []assertion.Question{{Subject: "sky", Predicate: "colour"}}) {
				t.Errorf("after %s, the conflict names %v", name, fault.Of(err).Questions)
			}
		}
	}
}

func TestAConflictSaysIfOnlyAnErasureHasCausedIt(t *testing.T) {
	customer := sets("bob", "customer", "red")
	f := newFixture(t).holds(customer)
	since := f.Entries
	conflict := func() string {
		t.Helper()
		_, err := f.setIf(since, sets("ann", "sea", "green"), sets("ann", "sky", "blue"))
		if refusal(err) != v1.CodeChangedSince+" unchanged_since" || len(fault.Of(err).Questions) != 2 {
			t.Fatalf("got %v", err)
		}
		return fault.Of(err).Detail
	}

	f.holds(erasureOf(customer))
	if detail := conflict(); !strings.Contains(detail, "an erasure") || strings.Contains(detail, "customer") {
		t.Errorf("after the erasure: %s", detail)
	}

	f.holds(sets("ann", "sky", "grey"))
	if detail := conflict(); strings.Contains(detail, "erasure") || !strings.Contains(detail, `("sky", "colour") has changed`) {
		t.Errorf("after a change: %s", detail)
	}

	_, err := f.setIf(f.Entries, sets("ann", "sea", "green"))
	f.must(err)
}
