package query_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// shortDiff says how an answer with OmitPrevious differs from the full one, apart from what it may leave out.
func shortDiff(full, short v1.Answer) string {
	if len(full.Previously) == 10 && short.Unlisted <= full.Unlisted { // the others are earlier values
		full.Unlisted = short.Unlisted
	}
	full.Previously, full.UnlistedAtLeast, full.Findings = nil, false, nil
	for _, v := range slices.Concat(full.Shown, full.Against, full.Compatible) {
		full.Findings = query.WithFindings(full.Findings, v.Findings)
	}
	return cmp.Diff(full, short, cmpopts.EquateApprox(1e-9, 1e-12))
}

func TestAShortAnswerNeitherListsNorCountsEarlierValues(t *testing.T) {
	for _, updates := range []int{15, 300} {
		f := querytest.Empty(t)
		for n := range uint64(updates) {
			f.Write(querytest.Rent("loft", float64(n), "meter", now-1000+n))
		}

		for _, signed := range []bool{false, true} {
			a := querytest.Ask("loft", "rent")
			a.OmitPrevious, a.Receipt = true, signed
			got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens})
			if got.Text != fmt.Sprint(updates-1) || got.Previously != nil || got.Unlisted != 0 || got.UnlistedAtLeast {
				t.Errorf("after %d updates: %+v", updates, got.Answer)
			}
			if !signed {
				continue
			}
			if _, err := receipt.Verify(got.Receipt); err != nil {
				t.Error(err)
			}
		}
	}
}

func TestAShortAnswerMakesNoSuggestions(t *testing.T) {
	f := querytest.New(t)
	for _, short := range []bool{false, true} {
		a := querytest.Ask("Semaglutid", "dose")
		a.OmitPrevious = short
		got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens})
		if (len(got.DidYouMean) == 0) != short {
			t.Errorf("short is %t, and the suggestions are %v", short, got.DidYouMean)
		}
	}
}

// The agent's 500 is overtaken only by the tenant's 600, which is not shown, so it stays a rival. The portal gave it too.
func TestAShortAnswerKeepsTheSourcesOfAnOvertakenRival(t *testing.T) {
	const day = 86400
	f := querytest.Empty(t)
	f.Write(&assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Changes: true})
	for n := range uint64(40) {
		f.Write(querytest.Rent("loft", float64(n), "tenant", now-100*day+n))
	}
	regulatory := func(a *assertion.Assertion) { a.SourceClass = assertion.Regulatory }
	f.Write(querytest.Rent("loft", 700, "court", now-20*day, regulatory), querytest.Rent("loft", 500, "portal", now-11*day),
		querytest.Rent("loft", 500, "agent", now-10*day), querytest.Rent("loft", 600, "portal", now-2*day), querytest.Rent("loft", 600, "tenant", now-day))

	a := querytest.Ask("loft", "rent")
	answer := func() v1.Answer {
		return querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: f.Lens("layered")}).Answer
	}
	full := answer()
	a.OmitPrevious = true
	if diff := shortDiff(full, answer()); diff != "" || len(full.Against) != 2 || len(full.Against[1].Sources) != 2 {
		t.Errorf("of %s (-full +short):\n%s", querytest.AsJSON(full), diff)
	}
}
