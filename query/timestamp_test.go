package query_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

func TestATimestampIsRefusedOnlyIfItIsAheadOfBothClocks(t *testing.T) {
	const earliest = 10_000 // the first time at which the claim is accepted
	claim := &assertion.Assertion{Timestamp: earliest + assertion.MaxFutureSeconds}
	for _, tc := range []struct {
		node, cluster uint64
		refused       bool
	}{
		{earliest - 3600, earliest, false},
		{earliest, earliest - 3600, false},
		{earliest - 1, earliest - 1, true},
	} {
		engine := query.New(nil, nil, nil)
		engine.ClusterTime = func() uint64 { return tc.cluster }
		if err := engine.CheckTimestamp(claim, tc.node); (err != nil) != tc.refused {
			t.Errorf("%+v: %v", tc, err)
		}
	}
}
