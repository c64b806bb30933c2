package query_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAReasonNamesASourceAsItsReaderKnowsIt(t *testing.T) {
	f := querytest.Empty(t)
	described := &assertion.Source{Hash: query.SourceHash("codes"), Title: "codes of the merger", SourceClass: assertion.Expert}
	f.Write(&assertion.APIKey{ID: "b", Revision: 1, Name: "b", Role: assertion.RoleWrite, SubjectPrefix: "b/"})
	f.Write(querytest.Offer("b/Croatia", "currency", assertion.Text("HRK"), "codes", `{"source":"codes"}`))
	f.Write(&assertion.Admitted{Entry: described, Admission: assertion.Admission{Authority: "b"}})
	f.Write(querytest.Offer("a/Croatia", "currency", assertion.Text("HRK"), "codes", `{"source":"codes"}`))
	for scope, name := range map[string]string{"a/": "codes", "b/": "codes of the merger"} {
		f.Options.Scope = scope
		got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask(scope+"Croatia", "currency"), Lens: query.ParsedDefaultLens})
		if want := name + ` says "HRK", and nothing contradicts that.`; got.Reason != want {
			t.Errorf("a key for %s is told: %s", scope, got.Reason)
		}
	}
}

func TestABindingDenialNamesSourcesThatAreGivenByHash(t *testing.T) {
	f := querytest.Empty(t)
	lease, advert := query.SourceHash("lease"), query.SourceHash("advert")
	f.Write(&assertion.Source{Hash: lease, Title: "lease"}, &assertion.Source{Hash: advert, Title: "advert"})
	f.Write(&assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Prefer: []string{lease.String(), advert.String()}})
	denial := querytest.Rent("loft", 700, "lease", querytest.Now, func(a *assertion.Assertion) { a.SourceMetadata = []byte(`{"denies":true}`) })
	f.Write(denial, querytest.Rent("loft", 700, "advert", querytest.Now))
	got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask("loft", "rent"), Lens: query.ParsedDefaultLens})
	if want := `The preferred source "lease" denies "700", so a standing rule does not take it from "advert".`; !strings.HasSuffix(got.Reason, want) {
		t.Errorf("the reason is %s", got.Reason)
	}
}
