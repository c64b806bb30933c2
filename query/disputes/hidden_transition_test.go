package disputes_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestTheCountsFollowAQuarantinedTransition(t *testing.T) {
	f := tracking(querytest.Empty(t))
	rent := querytest.Rent("loft", 700, "lease", now-100)
	f.Write(rent)
	if got := f.verdicts(""); got["rent total"] != 1 {
		t.Fatalf("at first, the counts are %v", got)
	}

	deprecation := querytest.Rent("loft", 700, "lease", now, func(a *assertion.Assertion) {
		a.ParentHash, a.Lifecycle = new(rent.ContentHash()), assertion.Deprecated
	})
	f.Write(&assertion.Admitted{Entry: deprecation, Admission: assertion.Admission{Quarantine: true, Findings: []assertion.Finding{{Code: "pattern"}}}})
	if got := f.verdicts(""); len(got) > 0 {
		t.Errorf("the only claim is deprecated, but the counts are %v", got)
	}
}
