package disputes_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// The rule chooses the value that nobody has decided on, which leaves the challenge of the other one open.
func TestTheCountsOfAPrefixNameAChallengeBesideAPreferredValue(t *testing.T) {
	f := tracking(querytest.Empty(t))
	f.Write(&assertion.Schema{Name: "view", Values: assertion.ValuesMany, Prefer: []string{"owner"}})
	f.Write(querytest.Says("north/1", "view", "lake", "owner"), querytest.Says("north/1", "view", "park", "advert"))
	f.Write(f.WithBasis(&assertion.Settlement{Subject: "north/1", Predicate: "view", Value: new(assertion.Text("park")), Reason: "a visit"}))
	f.Write(querytest.Offer("north/1", "view", assertion.Text("park"), "tenant", `{"denies":true}`))
	f.Options.At = f.Store.Clock

	for _, prefix := range []string{"", "north/"} {
		if got := f.verdicts(prefix); got["view challenged"] != 1 || got["north/1 view is open"] != 1 {
			t.Errorf("the counts of the prefix %q are %v", prefix, got)
		}
	}
}
