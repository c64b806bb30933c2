package disputes_test

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestTheListIsBuiltAgainOnceWhenMostOfItsClaimsHaveExpired(t *testing.T) {
	f := tracking(querytest.Empty(t))
	f.Engine.Limits.Backlog = 20
	var log bytes.Buffer
	f.Engine.UseLogger(slog.New(slog.NewTextHandler(&log, nil)))

	verdicts := func() string {
		counts, _, _ := strings.Cut(f.allVerdicts(), `"index"`)
		return counts
	}

	f.Write(querytest.Rent("flat", 900, "listing", f.Store.Clock))
	for round, want := range []int{1, 2} {
		for i := range 120 {
			f.Write(expirytest.Update("flat", float64(1000*round+i), f.Store.Clock, func(a *assertion.Assertion) { a.Predicate = "rent" }))
			f.Options.At = f.Store.Clock
			f.advance()
		}
		before := verdicts()

		f.Store.Clock += 100
		expirytest.Set(t, f.Store, 10)
		expirytest.Sweep(t, f.Store)
		for range 3 {
			f.Write(&assertion.Clock{})
			if after := verdicts(); after != before {
				t.Errorf("the verdicts are %s, and were %s", after, before)
			}
		}
		if got := strings.Count(log.String(), "have expired"); got != want {
			t.Errorf("after round %d the list was built again %d times:\n%s", round, got, &log)
		}
	}
}
