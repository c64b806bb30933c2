package ingest_test

import (
	"context"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
)

func TestAnErasureFollowsASettingOfExpiryThatChanges(t *testing.T) {
	for _, changes := range []int{0, 1, 3, 5} { // the four rounds write the setting four times, and the erasure once
		f, store, _ := newHooked(t)
		set := func(ctx context.Context, n int) error {
			_, err := f.Log.Write(ctx, cluster.Caller{}, &assertion.Expiry{Seconds: uint64(100 + n), Prefixes: []string{"device/", "jane_doe/"}})
			return err
		}
		f.must(set(t.Context(), 0))
		store.before = func(ctx context.Context, write int) error {
			if write > changes {
				return nil
			}
			return set(ctx, write)
		}

		_, err := f.Erase(t.Context(), ingest.Request{}, erases("Jane Doe"))
		state := expirytest.State(t, f.Log)
		if state.Seconds != uint64(100+changes) || (err != nil) != (changes > 3) || slices.Contains(state.Prefixes, "jane_doe/") != (err != nil) {
			t.Errorf("after %d changes: %+v, %v", changes, state, err)
		}
	}
}
