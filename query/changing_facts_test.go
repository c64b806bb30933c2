package query_test

import (
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAReceiptCarriesWhatDecidesAChangingFact(t *testing.T) {
	f := querytest.Empty(t)
	earlier := querytest.Rent("loft", 900, "register", now-7200)
	later := querytest.Rent("loft", 950, "agency", now, func(a *assertion.Assertion) { a.Confidence = 0.6 })
	edition := &assertion.ImportStep{Source: earlier.SourceHash, Action: assertion.ImportEdition, Timestamp: earlier.Timestamp, Last: true}
	edition.Sign(claimtest.Key("owner"))
	f.Write(earlier, later)
	for _, step := range []struct {
		entry assertion.Entry
		want  string
	}{
		{&assertion.Schema{Name: "rent", Changes: true}, "900 disputed"},
		{&assertion.Schema{Name: "rent", Changes: true, RivalsWithin: "1h"}, "950 leading"},
		{edition, "900 disputed"},
	} {
		f.Write(step.entry)
		a := querytest.Ask("loft", "rent")
		for _, a.Receipt = range []bool{false, true} {
			got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: f.Lens("skeptic")})
			if text := got.Text + " " + got.Verdict; text != step.want {
				t.Errorf("after %+v, the answer is %s, want %s", step.entry, text, step.want)
			}
			if !a.Receipt {
				continue
			}
			if _, err := receipt.Verify(got.Receipt); err != nil {
				t.Errorf("after %+v: %v", step.entry, err)
			}
		}
	}
}
