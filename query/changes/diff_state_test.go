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
	write(indextest.Staged(stage, dose("p"), dose("q"), dose("r"), dose("s"), dose("t"), dose("u"))...)
	write(indextest.Publishing(stage))
	var hidden []uint64
	for left := (cluster.Work{Stages: 1}); left.Stages > 0; {
		var err error
		left, err = f.Store.Slice(24)
		if err != nil || len(hidden) > 100 {
			t.Fatalf("after %d slices: %v", len(hidden), err)
		}

		d := changes.DiffRequest{Axis: changes.AxisKnown, FromIndex: third, ToIndex: f.Store.Entries, From: at, To: at}
		if changedIn(f, d) == "[]" {
			hidden = append(hidden, f.Store.Entries)
		}
	}
	last := write(&assertion.Clock{})
	f.Store.Clock++

	if len(hidden) < 2 {
		t.Fatalf("only the slices %v hide the publication", hidden)
	}
	unpublished := hidden[len(hidden)-1]
	published := unpublished + 1

	for _, index := range append(hidden, third, published, last) {
		want := index
		if third < index && index < published {
			want = published
		}

		d := changes.DiffRequest{Axis: changes.AxisKnown, Lens: f.Lens("skeptic"), Limit: 1, FromIndex: first, ToIndex: index, From: at, To: at}
		diff, err := changes.Diff(f.Context(), f.Engine, f.Options, d)
		if err != nil {
			t.Fatal(err)
		}
		if diff.Response.Index != want {
			t.Errorf("a diff to %d ends at %d, want %d", index, diff.Response.Index, want)
		}
	}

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
		{third, unpublished, at, at, "[p q r s t u]"},
		{published, published, at, at, "[]"},
		{unpublished, published, at, at, "[p q r s t u]"},
		{second, 0, at, f.Store.Clock - 1, "[e p q r s sale t u]"},
	} {
		d := changes.DiffRequest{Axis: changes.AxisKnown, FromIndex: tc.fromIndex, ToIndex: tc.toIndex, From: tc.from, To: tc.to, Lists: lists}
		if got := changedIn(f, d); got != tc.want {
			t.Errorf("%s changed in %+v", got, tc)
		}
	}
}
