package disputes_test

import (
	"testing"

	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestVerdictsNoticeThatAClaimIsImported(t *testing.T) {
	f := tracking(querytest.Empty(t))
	claims, steps := querytest.ImportChanges()
	f.Write(claims...)
	tied := func() int {
		return querytest.Run(f.Fixture, f.tracker.Verdicts, disputes.VerdictsRequest{Window: paging.Window{Limit: 1}}).Counts.Tied
	}
	for i, step := range steps {
		before := tied()
		f.Write(step)
		if before != i%2 || tied() != 1-before {
			t.Errorf("turn %d: %d questions were tied, and %d are", i, before, tied())
		}
	}
}
