package query_test

import (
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
