package ingest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func aSecondLater(a *assertion.Assertion) { a.Timestamp++ }

func fromSource(source byte) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) { a.SourceHash = assertion.Hash{source} }
}

// hints puts the hints of a response into a few words.
func hints(own, replaced []v1.OwnClaim, warnings []v1.NameWarning, hint string) string {
	var words []string
	for _, claim := range own {
		words = append(words, "contradicts "+claim.Object.String())
	}
	for _, claim := range replaced {
		words = append(words, "replaces "+claim.Object.String())
	}
	for _, warning := range warnings {
		words = append(words, fmt.Sprintf("%s resembles %s", warning.Name, warning.Existing))
	}
	if strings.Contains(hint, "stemectl claim supersede --restore") {
		words = append(words, "can be restored")
	}
	return strings.Join(words, ", ")
}

func TestTheHintsForOneClaim(t *testing.T) {
	red, gone := says("ann", "sky", "red"), says("ann", "sea", "grey")
	for name, c := range map[string]struct {
		claim  *assertion.Assertion
		status v1.Status
		want   string
	}{
		"a new question":                {says("ann", "moon", "grey"), v1.StatusCreated, ""},
		"another value for the source":  {says("ann", "sky", "blue", aSecondLater), v1.StatusCreated, "replaces red"},
		"a value from another source":   {says("ann", "sky", "blue", fromSource(1)), v1.StatusCreated, "contradicts red"},
		"another spelling of a subject": {says("ann", "Sky", "red"), v1.StatusCreated, "Sky resembles [sky]"},
		"a claim that exists":           {red, v1.StatusExists, ""},
		"a claim that was retracted":    {gone, v1.StatusExists, "can be restored"},
		"a quarantined claim":           {says("ann", "sky", "spam", fromSource(1)), v1.StatusQuarantined, ""},
	} {
		w := newWatched(t)
		w.holds(red, gone, retracts("ann", gone))
		answer, err := w.Assert(t.Context(), ingest.Request{}, text(t, c.claim))
		w.must(err)
		if got := hints(answer.OwnClaims, answer.Replaced, answer.Warnings, answer.Hint); answer.Status != c.status || got != c.want {
			t.Errorf("%s: %s with %q, want %s with %q", name, answer.Status, got, c.status, c.want)
		}
		if c.status == v1.StatusQuarantined {
			w.called("write assertion", "read local")
		} else {
			w.called("write assertion", "read local", "read local")
		}
	}
}

func TestHintsTellNothingOfOtherTeams(t *testing.T) {
	for name, c := range map[string]struct {
		request ingest.Request
		want    string
	}{
		"no restriction":       {ingest.Request{}, "team/sky resembles [Team/sky]"},
		"a restricted key":     {with(assertion.RoleWrite, "team/"), ""},
		"a restricted request": {ingest.Request{Scope: "team/"}, ""},
	} {
		w := newWatched(t)
		w.holds(says("ben", "Team/sky", "red"))
		answer, err := w.Assert(t.Context(), c.request, text(t, says("ann", "team/sky", "blue")))
		w.must(err)
		if got := hints(nil, nil, answer.Warnings, ""); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestTheHintsForABatch(t *testing.T) {
	red, gone, shared, spam := says("ann", "sky", "red"), says("ann", "sea", "grey"), says("ann", "sun", "white"), says("ann", "moon", "spam")
	cosigned := new(*shared)
	cosigned.Signatures = nil
	cosigned.Sign(claimtest.Key("ben"), now)
	w := newWatched(t)
	w.holds(red, gone, shared, retracts("ann", gone))
	answer, err := w.AssertBatch(t.Context(), ingest.Request{},
		lines(t, forged(), says("ann", "sky", "blue", aSecondLater), says("ann", "Sun", "white"), spam, cosigned, gone))
	w.must(err)
	var got []string
	for _, r := range answer.Results {
		line := fmt.Sprintf("%s %q", r.Status, hints(nil, r.Replaced, r.Warnings, r.Hint))
		if r.Existing != nil {
			line += fmt.Sprint(" since ", r.Existing.LogIndex)
		}
		got = append(got, line)
	}
	want := []string{`refused ""`, `created "replaces red"`, `created "Sun resembles [sun]"`, `quarantined "" since 2`, `cosigned "" since 1`, `exists "can be restored" since 1`}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if refused := answer.Results[0]; refused.Code != assertion.CodeSignatureInvalid || refused.Hash == nil || *refused.Hash != forged().ContentHash() {
		t.Errorf("the forged line gives %+v", refused)
	}
	if findings := answer.Results[3].Findings; !slices.Equal(findings, []assertion.Finding{{Code: "spam", Rule: "test"}}) {
		t.Errorf("the quarantined line has the findings %v", findings)
	}
}

func TestABatchWaitsForItsOwnWriteOnlyToTellOfClaimsThatExisted(t *testing.T) {
	w, batch := newWatched(t), lines(t, says("ann", "sky", "blue"))
	w.must(errorOf(w.AssertBatch(t.Context(), ingest.Request{}, batch)))
	w.called("write assertion", "read local", "read local")
	w.must(errorOf(w.AssertBatch(t.Context(), ingest.Request{}, batch)))
	w.called("write assertion", "read local", "read local 2")
	for _, request := range []ingest.Request{{}, inStage(nil)} {
		if answer, err := w.AssertBatch(t.Context(), request, lines(t, forged())); err != nil || answer.Index != 0 {
			t.Errorf("a batch without a valid claim gives %+v, %v", answer, err)
		}
		w.called()
	}
}

func TestAStagedClaimTellsWhatItWillReplace(t *testing.T) {
	w := newWatched(t)
	w.holds(says("ann", "sky", "red"))
	answer, err := w.AssertBatch(t.Context(), inStage(nil), lines(t, says("ann", "sky", "blue", aSecondLater)))
	w.must(err)
	if got := hints(nil, answer.Results[0].Replaced, nil, ""); got != "replaces red" {
		t.Errorf("got %q", got)
	}
}

func TestRemovingAnAliasTellsWhichOthersStillJoinItsNames(t *testing.T) {
	w, chain := newWatched(t), []assertion.Alias{{Name: "sky", Canonical: "air"}, {Name: "air", Canonical: "heaven"}}
	w.holds(&chain[0], &chain[1])
	answer, err := w.Put(t.Context(), ingest.Request{}, &assertion.Alias{Name: "sky", Canonical: "heaven"})
	if err != nil || answer.StillJoinedBy != nil {
		t.Errorf("setting it gives %+v, %v", answer, err)
	}
	w.called("write alias", "read local 2")
	answer, err = w.Put(t.Context(), ingest.Request{}, &assertion.Alias{Name: "sky", Canonical: "heaven", Removed: true})
	if err != nil || !cmp.Equal(answer.StillJoinedBy, chain) || len(answer.Warnings) != 1 {
		t.Errorf("removing it gives %+v, %v", answer, err)
	}
	w.called("write alias", "read local 3")
}

func TestADescriptionWarnsOfAPreferredSourceWithoutClaims(t *testing.T) {
	w := newWatched(t)
	w.must(errorOf(w.Put(t.Context(), ingest.Request{}, &assertion.Schema{Name: "colour", Values: assertion.ValuesOne})))
	w.called("read", "write predicate", "read local 1")
	answer, err := w.Put(t.Context(), ingest.Request{}, &assertion.Schema{Name: "colour", Values: assertion.ValuesOne, Prefer: []string{"an atlas"}})
	if err != nil || len(answer.Warnings) != 1 || answer.Warnings[0].Name != "an atlas" {
		t.Errorf("%+v, %v", answer, err)
	}
	w.called("read", "write predicate", "read local 2")
}

func TestTheResponseNamesTheAssistantsClaimsThatAreOverruled(t *testing.T) {
	metadata := func(fields string) func(*assertion.Assertion) {
		return func(a *assertion.Assertion) { a.SourceMetadata = []byte(fields) }
	}
	ofMemory := metadata(`{"agent":"ann"}`)
	slip := says("ann", "sky", "green", metadata(`{"stemedb:role":"assistant","text":"`+assertion.TextID(assertion.Hash{2})+`"}`),
		fromSource(2), func(a *assertion.Assertion) { a.DerivedFrom = []assertion.Hash{{3}} })
	for name, c := range map[string]struct {
		claim *assertion.Assertion
		want  int
	}{
		"a memory's other value":         {says("ann", "sky", "blue", aSecondLater, ofMemory), 1},
		"a memory's equal value":         {says("ann", "sky", "green", aSecondLater, ofMemory), 1},
		"another value without an agent": {says("ann", "sky", "blue", aSecondLater), 1},
		"another agent's value":          {says("bob", "sky", "blue", aSecondLater, ofMemory), 0},
		"a quarantined value":            {says("ann", "sky", "spam", aSecondLater, ofMemory), 0},
	} {
		w := newWatched(t)
		w.holds(slip)
		answer, err := w.Assert(t.Context(), ingest.Request{}, text(t, c.claim))
		w.must(err)
		if len(answer.Overruled) != c.want || c.want > 0 && answer.Overruled[0].Hash != slip.ContentHash() {
			t.Errorf("%s: %+v", name, answer)
		}
	}
}
