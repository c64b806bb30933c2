package changes_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAWriteThatIsRefusedAsErasedLeavesAWatchItsEarlierAnswer(t *testing.T) {
	f := querytest.Empty(t)
	private := querytest.Says("barn", "street", "Hidden Lane", "letter")
	f.Write(querytest.Says("loft", "street", "High Street", "advert"), private)
	f.Write(&assertion.Erasure{ID: "request", Reason: "a test", Claims: []assertion.Hash{private.ContentHash()}})
	next := watching(f, "loft", "street")

	if historytest.Of(f).Write(private) {
		t.Fatal("the erased claim is stored again")
	}
	f.Write(&assertion.Settlement{Subject: "loft", Predicate: "street", Value: new(assertion.Text("Mill Road")), Reason: "a test"})

	if change := next(); change == nil || change.Before.Answer == nil || change.Before.Answer.Text != "High Street" {
		t.Errorf("the watch sends %s", querytest.AsJSON(change))
	}
}
