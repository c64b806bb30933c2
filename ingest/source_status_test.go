package ingest_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestANameThatHasOnlyPassagesCanBeRetracted(t *testing.T) {
	f := newFixture(t).holds(querytest.Passages("ann/", "chat", "one")[0], querytest.Passages("ann/", "chat", "two")[0],
		querytest.Passages("bob/", "chat", "three")[0], querytest.Passages("eve/", "mail", "four")[0])
	status := &assertion.SourceStatus{Source: query.SourceHash("chat"), Retracted: true, Reason: "made up"}
	visible := func() int {
		v, err := f.DB.View()
		f.must(err)
		defer v.Close()
		claims, _, _, err := v.Claims(assertion.Filter{}, 10, 10)
		f.must(err)
		return len(claims)
	}
	// By itself the log refuses that, as it does on the nodes of version 0.3.
	if written, err := f.Log.Write(t.Context(), cluster.Caller{}, status); err != nil || written.Results[0].Outcome != cluster.TargetNotFound {
		t.Fatal(written, err)
	}
	answer, err := f.Put(t.Context(), ingest.Request{}, status)
	f.must(err)
	f.holds(querytest.Passages("joe/", "chat", "later")[0], querytest.Says("https://pier.example/a", "length", "90 m", "chat"), querytest.Says("pier", "length", "90 m", "chat"))
	if answer.Scopes != 2 || answer.MoreScopes || visible() != 1 {
		t.Errorf("the retraction gives %+v, and leaves %d claims", answer, visible())
	}
	answer, err = f.Put(t.Context(), ingest.Request{}, &assertion.SourceStatus{Source: status.Source, Reason: "genuine"})
	if f.must(err); answer.Scopes != 4 || visible() != 7 {
		t.Errorf("reinstating gives %+v, and %d claims", answer, visible())
	}
	if _, err := f.Put(t.Context(), ingest.Request{}, &assertion.SourceStatus{Source: query.SourceHash("nothing"), Retracted: true, Reason: "made up"}); err == nil {
		t.Error("an unknown name was retracted")
	}
}
