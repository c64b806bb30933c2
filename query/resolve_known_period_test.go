package query_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// A claim with a period counts whenever it was made. Only such a claim makes a read with as_of look at later ones.
func TestAPeriodThatWasKnownOutlastsTheRetractionOfItsClaim(t *testing.T) {
	f := querytest.Empty(t)
	claim := querytest.Rent("loft", 700, "lease", now, func(a *assertion.Assertion) { a.SourceMetadata = []byte(`{"valid_from":"2020"}`) })
	f.Write(claim)
	f.Options.Consistency.KnownAt = new(f.Store.Clock - 1)
	f.Write(querytest.Supersede(claim, assertion.Retracts, f.Store.Clock))

	ask := querytest.Ask("loft", "rent")
	ask.Filter.AsOf = new(now - 1000)
	f.Options.At = *ask.Filter.AsOf
	if got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: ask, Lens: query.ParsedDefaultLens}); got.Text != "700" {
		t.Errorf("the rent was known as %q (%s)", got.Text, got.Verdict)
	}
}
