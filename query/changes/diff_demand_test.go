package changes_test

import (
	"context"
	"errors"
	"testing"

	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestADiffUpToThePresentLearnsNoModel(t *testing.T) {
	f, private := querytest.Empty(t), demand.New()
	defer private.Stop()
	f.Gates()
	private.Offer(demand.Truth, demand.Work{
		Build:    func(context.Context, uint64) error { return errors.New("a model is learnt") },
		Progress: func() string { return "" },
	})
	d := changes.DiffRequest{Ask: querytest.Ask("flight:00", "gate"), Lens: f.Lens("truth"), Axis: changes.AxisKnown,
		From: f.Store.Clock - 1, To: f.Store.Clock, ToPresent: true, Limit: 10}
	got, err := changes.Diff(private.Serve(t.Context()), f.Engine, f.Options, d)
	if err != nil || got.Response.Unchanged != 1 {
		t.Errorf("got %s: %v", querytest.AsJSON(got.Response), err)
	}
}
