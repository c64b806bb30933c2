package httpapi_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/costs"
)

// accessCountingStore counts the keys of the index that authentication reads.
type accessCountingStore struct{ countingStore }

func (s accessCountingStore) ReadAccess(ctx context.Context) (httpapi.View, error) {
	return s.Read(ctx, cluster.Consistency{Level: cluster.Local})
}

func TestCostOfOtherAPIKeys(t *testing.T) {
	if costs.Race {
		t.Skip("the race detector allocates too")
	}

	measure := func(others int) costs.Work {
		f := guarded(t)
		secret := f.newKey(v1.KeyRequest{Role: assertion.RoleWrite}).Secret
		var keys []assertion.Entry
		for i := range others {
			keys = append(keys, &assertion.APIKey{ID: fmt.Sprint("k", i), Revision: 1, Role: assertion.RoleReadOnly})
		}
		f.record(keys...)

		var read atomic.Int64
		f.server.Attach("n1", accessCountingStore{countingStore{f.store, &read}})
		return costs.Measure(&read, func() {
			f.server.ForgetAccessState()
			if _, err := f.server.Identify(t.Context(), secret); err != nil {
				t.Fatal(err)
			}
		})
	}
	costs.CheckGrowth(t, "checking whether an API key has changed", measure(50), measure(500))
}
