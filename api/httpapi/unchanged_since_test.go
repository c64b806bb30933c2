package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestADecisionWithAnIndexRestsOnTheAnswerAtThatIndex(t *testing.T) {
	claim := func(subject string, value float64, source string) *assertion.Assertion {
		a, err := client.NewClaim(subject, "nausea_rate", assertion.Number(value)).Source(source, assertion.Clinical).At(1_700_000_000).Sign(claimtest.Key(source))
		if err != nil {
			t.Fatal(err)
		}
		return a
	}

	for name, c := range map[string]struct {
		meanwhile func(*fixture)
		refusal   string
	}{
		"nothing":          {func(*fixture) {}, ""},
		"another question": {func(f *fixture) { f.record(claim("Oven", 3, "c")) }, ""},
		"one more source":  {func(f *fixture) { f.record(claim("Kiln", 1, "d")) }, ""},
		"a new value":      {func(f *fixture) { f.record(claim("Kiln", 3, "d")) }, "other values, or another verdict"},
		"another verdict":  {func(f *fixture) { f.record(claim("Kiln", 2, "d")) }, "other values, or another verdict"},
		"a colleague":      {func(f *fixture) { f.decideIf(settlingOn("Kiln", 2, "first"), 0) }, `settled on "2"`},
		"a joined question": {func(f *fixture) {
			f.record(claim("Oven", 3, "d"))
			f.record(&assertion.Alias{Name: "Oven", Canonical: "Kiln"})
		}, "other values, or another verdict"},
	} {
		t.Run(name, func(t *testing.T) {
			f := waryNode(t, true)
			f.record(claim("Kiln", 1, "a"), claim("Kiln", 1, "b"), claim("Kiln", 2, "c"))
			condition := fmt.Sprint("?unchanged_since=", f.answerOn("Kiln").Index)
			c.meanwhile(f)

			decision := settlingOn("Kiln", 1, "mine")
			got := f.do(http.MethodPost, "/v1/decisions"+condition, text(t, decision), jsonType, asRoot)
			batch := read[v1.DecidedResponse](t, f.do(http.MethodPost, "/v1/decisions/batch"+condition, text(t, decision.If(0)), jsonType, asRoot), http.StatusOK)
			if c.refusal != "" {
				problem := read[v1.Problem](t, got, http.StatusConflict)
				if problem.Code != v1.CodeChangedSince || !strings.Contains(problem.Detail, c.refusal) || batch.Results[0].Status != v1.StatusRefused {
					t.Errorf("got %s, and in a batch %+v", got.Body, batch.Results)
				}
				return
			}

			first := read[v1.AssertResponse](t, got, http.StatusCreated)
			again := read[v1.AssertResponse](t, f.do(http.MethodPost, "/v1/decisions"+condition, text(t, decision), jsonType, asRoot), http.StatusOK)
			if again.Hash != first.Hash || batch.Results[0].Status != v1.StatusExists || f.answerOn("Kiln").LastDecision != first.Index {
				t.Errorf("the repeats of %+v give %+v and %+v", first, again, batch.Results)
			}
		})
	}
}

func TestAConditionBeyondTheLogIsRefused(t *testing.T) {
	got := guarded(t).do(http.MethodPost, "/v1/decisions?unchanged_since=999999", text(t, settlingOn("Kiln", 1, "mine")), jsonType, asRoot)
	if !strings.Contains(got.Body.String(), v1.CodeHistoryMismatch) {
		t.Errorf("status %d: %s", got.Code, got.Body)
	}
}
