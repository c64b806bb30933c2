package changes_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestADiffBetweenLogIndexesOfOneSecond(t *testing.T) {
	f := querytest.Empty(t)
	at := max(f.Store.Clock, now)
	f.Store.Clock = at + 1_000_000
	write := func(entries ...assertion.Entry) uint64 {
		written, err := f.Store.Write(f.Context(), cluster.Caller{}, entries...)
		if err != nil {
			t.Fatal(err)
		}
		return written.Index
	}
	dose := func(subject string) assertion.Entry { return querytest.Dose(subject, 1, assertion.Regulatory) }

	first := write(dose("a"), timed("sale", "valid_until", at+50))
	second := write(dose("b"), dose("c"), dose("d"))
	third := write(dose("e"))

	stage := assertion.Hash{1}
	write(indextest.Staged(stage, dose("p"), dose("q"), dose("r"))...)
	write(indextest.Publishing(stage))
	var slices []uint64
	for left := (cluster.Work{Stages: 1}); left.Stages > 0; {
		var err error
		left, err = f.Store.Slice(24)
		if err != nil || len(slices) > 100 {
			t.Fatalf("after %d slices: %v", len(slices), err)
		}
		slices = append(slices, f.Store.Entries)
	}
	unpublished, published := slices[len(slices)-2], slices[len(slices)-1]
	f.Store.Clock++

	lists := new(changes.ListCache)
	for _, tc := range []struct {
		fromIndex, toIndex, from, to uint64
		want                         string
	}{
		{first, second, at, at, "[b c d]"},
		{first, third, at, at, "[b c d e]"},
		{second, third, at, at, "[e]"},
		{third, third, at, at + 49, "[]"},
		{third, third, at, at + 50, "[sale]"},
		{second, third, at + 50, at, "[e sale]"},
		{third, unpublished, at, at, "[]"},
		{unpublished, published, at, at, "[p q r]"},
		{second, 0, at, f.Store.Clock - 1, "[e p q r sale]"},
	} {
		d := changes.DiffRequest{Axis: changes.AxisKnown, FromIndex: tc.fromIndex, ToIndex: tc.toIndex, From: tc.from, To: tc.to, Lists: lists}
		if got := changedIn(f, d); got != tc.want {
			t.Errorf("%s changed in %+v", got, tc)
		}
	}
}
