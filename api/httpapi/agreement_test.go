package httpapi_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// agreed describes the predicate of nausea, settles its question, and asks for a narrower
// subject.
func agreed(f *fixture) {
	nausea(f)
	f.put(signed(claim(func(a *assertion.Assertion) { a.Subject = "Semaglutide:Type2Diabetes" }), "x"))
	f.post("/v1/predicates", map[string]any{"name": "nausea_rate", "aliases": []string{"nausea incidence"}, "type": "number", "unit": "%"})
	f.post("/v1/decisions", map[string]any{"subject": "Semaglutide", "predicate": "nausea_rate", "value": map[string]any{"Number": 20.3}, "reason": "the label", "by": "Ada"})
}

func TestDescribedPredicate(t *testing.T) {
	f := newFixture(t)
	agreed(f)
	for i, text := range []string{"44.2 %", "none of your business"} {
		f.put(signed(claim(func(a *assertion.Assertion) {
			a.Object, a.SourceHash = assertion.Text(text), assertion.Hash{byte(i), 7}
		}), "y"))
	}
	got := f.skeptic("")
	if got.Values != 4 || got.Claims[0].Object != assertion.Number(44.2) || got.Claims[0].Voices != 3 || len(got.Claims[0].Others) != 1 {
		t.Errorf("%+v", got.Claims)
	}
	other := read[v1.SkepticResponse](t, f.get("/v1/skeptic?subject=Semaglutide&predicate=nausea+incidence"), http.StatusOK)
	if other.Predicate != "nausea_rate" || other.Values != got.Values {
		t.Errorf("by its other name: %s, %d values", other.Predicate, other.Values)
	}
	named := read[v1.PredicatesResponse](t, f.get("/v1/predicates?names=unknown&names=nausea+incidence"), http.StatusOK).Predicates
	if len(named) != 2 || named[0].Description != nil || named[1].Description.Name != "nausea_rate" {
		t.Errorf("two predicates by their names: %+v", named)
	}
	refused(t, f.get("/v1/predicates?"+strings.Repeat("names=a&", v1.MaxNamedPredicates+1)), http.StatusBadRequest, v1.CodeInvalidParameter)
	list := read[v1.PredicatesResponse](t, f.get("/v1/predicates"), http.StatusOK)
	if len(list.Predicates) != 1 || list.Predicates[0].Subjects != 2 || len(list.Predicates[0].Misfits) != 1 || list.Predicates[0].Description.Unit != "%" {
		t.Errorf("%+v", list.Predicates)
	}
	refused(t, f.do(http.MethodPost, "/v1/predicates", `{"name":"price","type":"number","unit":"euros"}`, jsonType), http.StatusBadRequest, assertion.CodePredicateInvalid)
}

func TestSettledQuestion(t *testing.T) {
	f := newFixture(t)
	agreed(f)
	f.put(signed(claim(func(a *assertion.Assertion) { a.Object, a.SourceHash = assertion.Number(44.2), assertion.Hash{9} }), "late"))
	got := f.skeptic("")
	if s := got.Settled; s == nil || s.Value != assertion.Number(20.3) || s.By != "Ada" || s.Since != 1 || got.Claims[0].Object == s.Value {
		t.Errorf("%+v", got.Settled)
	}
	if len(got.Narrower) != 1 || got.Narrower[0].Subject != "Semaglutide:Type2Diabetes" {
		t.Errorf("narrower %+v", got.Narrower)
	}
	if list := read[v1.DecisionsResponse](t, f.get("/v1/decisions"), http.StatusOK); len(list.Decisions) != 1 || list.Decisions[0].Predicate != "nausea_rate" {
		t.Errorf("%+v", list)
	}
	f.post("/v1/decisions", map[string]any{"subject": "Semaglutide", "predicate": "nausea_rate", "reason": "a new trial"})
	if got := f.skeptic(""); got.Settled != nil {
		t.Errorf("reopened: %+v", got.Settled)
	}
}

// Who states another value than before is shown what still counts of that.
func TestOwnClaims(t *testing.T) {
	f := newFixture(t)
	state := func(source byte, value float64, signer string) v1.AssertResponse {
		a := signed(claim(func(a *assertion.Assertion) { a.Object, a.SourceHash = assertion.Number(value), assertion.Hash{source} }), signer)
		return read[v1.AssertResponse](t, f.do(http.MethodPost, "/v1/assert", text(t, a), jsonType), http.StatusCreated)
	}
	old := state(1, 10, "agent")
	state(2, 11, "another")
	if got := state(3, 10, "agent"); got.OwnClaims != nil {
		t.Errorf("the same value: %+v", got.OwnClaims)
	}
	if got := state(4, 12, "agent"); len(got.OwnClaims) != 2 || got.OwnClaims[0].Hash != old.Hash && got.OwnClaims[1].Hash != old.Hash {
		t.Errorf("another value: %+v", got.OwnClaims)
	}
}

func TestABackdatedClaimIsToldWhatOutweighsIt(t *testing.T) {
	f := newFixture(t)
	later := f.post("/v1/assert", restated(1, now-10))
	if got := f.post("/v1/assert", restated(2, now-20)).OwnClaims; len(got) != 1 || got[0].Hash != later.Hash {
		t.Errorf("an earlier date: %+v", got)
	}
	if got := f.post("/v1/assert", restated(3, now-10)).OwnClaims; got != nil || f.skeptic("").Claims[0].Object != assertion.Number(3) {
		t.Errorf("the same date, written later: %+v", got)
	}
}

// A claim that was restored is shown as it is, and clients that do not know of restorations
// read the rest.
func TestRestoredClaim(t *testing.T) {
	f := newFixture(t)
	a := signed(claim(), "agent")
	f.put(a)
	for i, kind := range []assertion.SupersessionType{assertion.Retracts, assertion.Restores} {
		s := &assertion.Supersession{Superseded: a.ContentHash(), Type: kind, Timestamp: now + uint64(i)}
		s.Sign(claimtest.Key("agent"))
		f.post("/v1/supersede", s)
		again := read[v1.AssertResponse](t, f.assert(text(t, a)), http.StatusOK)
		batch := read[v1.BatchResponse](t, f.do(http.MethodPost, "/v1/assert/batch", "["+text(t, a)+"]", jsonType), http.StatusOK)
		if again.Status != v1.StatusExists || strings.Contains(again.Hint, "--restore") != (kind == assertion.Retracts) || batch.Results[0].Hint != again.Hint {
			t.Errorf("sent again after %s: %+v, in a batch %+v", kind, again, batch.Results[0])
		}
	}
	got := read[v1.AssertionDetail](t, f.get("/v1/assertions/"+a.ContentHash().String()), http.StatusOK)
	if got.Superseded || len(got.Supersessions) != 1 || len(got.Restorations) != 1 {
		t.Errorf("superseded %v: %+v, %+v", got.Superseded, got.Supersessions, got.Restorations)
	}
	feed := read[v1.FeedResponse](t, f.get("/v1/feed"), http.StatusOK)
	last := feed.Events[len(feed.Events)-1]
	if last.Supersession != nil || last.Restoration == nil {
		t.Errorf("%+v", last)
	}
}

// One request states a claim and takes those out that it corrects, or does nothing.
func TestCorrection(t *testing.T) {
	f := newFixture(t)
	wrong := signed(claim(func(a *assertion.Assertion) { a.Object, a.SourceHash = assertion.Text("broken"), assertion.Hash{1} }), "agent")
	f.put(wrong)
	right := signed(claim(func(a *assertion.Assertion) { a.Object, a.SourceHash = assertion.Text("repaired"), assertion.Hash{2} }), "agent")
	by := right.ContentHash()
	correct := func(signer string) string {
		s := &assertion.Supersession{Superseded: wrong.ContentHash(), By: &by, Type: assertion.Replaces, Timestamp: now}
		s.Sign(claimtest.Key(signer))
		body, err := json.Marshal(struct {
			*assertion.Assertion
			Supersessions []*assertion.Supersession `json:"supersessions"`
		}{right, []*assertion.Supersession{s}})
		if err != nil {
			t.Fatal(err)
		}
		return string(body)
	}
	refused(t, f.do(http.MethodPost, "/v1/assert", correct("stranger"), jsonType), http.StatusForbidden, v1.CodeNotOwner)
	if got := f.skeptic(""); got.Values != 1 || got.Claims[0].Object != assertion.Text("broken") {
		t.Errorf("after a refusal: %+v", got.Claims)
	}
	read[v1.AssertResponse](t, f.do(http.MethodPost, "/v1/assert", correct("agent"), jsonType), http.StatusCreated)
	if got := f.skeptic(""); got.Values != 1 || got.Claims[0].Object != assertion.Text("repaired") {
		t.Errorf("corrected: %+v", got.Claims)
	}
}

func TestADecisionIsOneUnderEveryName(t *testing.T) {
	f := newFixture(t)
	f.put(valued("x", 1))
	f.post("/v1/concepts/aliases", assertion.Alias{Name: "Ozempic", Canonical: "Semaglutide"})
	standing := func() int { return len(read[v1.DecisionsResponse](t, f.get("/v1/decisions"), http.StatusOK).Decisions) }
	for i, subject := range []string{"Semaglutide", "Ozempic"} {
		value := assertion.Number(float64(i))
		f.post("/v1/decisions", map[string]any{"subject": subject, "predicate": "nausea_rate", "value": value, "reason": "checked"})
		if got := f.skeptic("").Settled; got == nil || got.Value != value || standing() != 1 {
			t.Errorf("settled as %s: %+v, %d decisions stand", subject, got, standing())
		}
	}
	answer := f.post("/v1/decisions", map[string]any{"subject": "Semaglutide", "predicate": "nausea_rate", "reason": "in doubt"})
	if got := f.skeptic("").Settled; got != nil || standing() != 0 || answer.Status != v1.StatusCreated {
		t.Errorf("reopened under the other name (%s): %+v", answer.Status, got)
	}
}
