package query_test

import (
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestOnlyAskingWhatSomebodySaidSetsDecisionsAndRulesAside(t *testing.T) {
	f, advert := querytest.Empty(t), querytest.Rent("loft", 900, "advert", now)
	f.Write(&assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Prefer: []string{"lease"}})
	for _, flat := range []string{"loft", "attic"} {
		f.Write(querytest.Rent(flat, 700, "lease", now), querytest.Rent(flat, 900, "advert", now), querytest.Rent(flat, 900, "portal", now))
	}
	f.Write(&assertion.Settlement{Subject: "attic", Predicate: "rent", Value: new(assertion.Number(800)), Reason: "asked the owner"})
	for name, c := range map[string]struct {
		filter assertion.Filter
		aside  bool
	}{
		"confidence":  {filter: assertion.Filter{MinConfidence: 0.1}},
		"lifecycles":  {filter: assertion.Filter{Lifecycles: assertion.Lifecycles()}},
		"superseded":  {filter: assertion.Filter{Superseded: true}},
		"retracted":   {filter: assertion.Filter{Retracted: true}},
		"quarantined": {filter: assertion.Filter{Quarantined: true}},
		"source":      {assertion.Filter{Source: &advert.SourceHash}, true},
		"class":       {assertion.Filter{SourceClass: &advert.SourceClass}, true},
		"agent":       {assertion.Filter{Agent: &advert.Signatures[0].AgentID}, true},
	} {
		for flat, want := range map[string]string{"loft": "700", "attic": "800"} {
			if c.aside {
				want = "900"
			}
			a := query.Ask{Filter: c.filter, Receipt: true}.About(flat, "rent")
			got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens})
			if _, err := receipt.Verify(got.Receipt); err != nil || got.Text != want {
				t.Errorf("filtered by %s, the %s costs %s, want %s (%v)", name, flat, got.Text, want, err)
			}
		}
	}
}
