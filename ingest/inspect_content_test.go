package ingest_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens/trust"
)

func TestARequestReadsTheDescriptionOfAPredicateOnce(t *testing.T) {
	i, views := new(inspector), 0
	f := newFixture(t, func(c *ingest.Config) {
		open := c.Open
		c.Inspector, c.Trust = i, func(context.Context) (*trust.Scores, error) { return trust.Compute(trust.Input{}) }
		c.Open = func(ctx context.Context, want cluster.Consistency) (ingest.View, error) {
			views++
			return open(ctx, want)
		}
	})
	_, err := f.AssertBatch(t.Context(), ingest.Request{}, lines(t, says("ann", "sky", "blue"), says("ann", "sea", "green")))
	f.must(err)
	views = 0
	for _, by := range i.asked {
		if !by.Predicates.HasManyValues(assertion.Requires) || by.Predicates.HasManyValues("colour") {
			t.Error("only requires has many values")
		}
	}
	if len(i.asked) != 2 || views != 2 {
		t.Errorf("%d claims opened %d views for two predicates", len(i.asked), views)
	}
	for n := range 20 { // more than it keeps
		if by := i.asked[0]; by.Predicates.HasManyValues(fmt.Sprint("p", n)) || !by.Predicates.HasManyValues(assertion.Requires) {
			t.Errorf("wrong after %d other predicates", n)
		}
	}
}
