package table_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// resolutionsView counts how often a question of each subject is resolved.
type resolutionsView struct {
	query.View
	times map[string]int
}

func (v resolutionsView) Outline(subject, predicate string) (values, qualified uint64, err error) {
	v.times[subject]++
	return v.View.Outline(subject, predicate)
}

// countResolutions counts from now on.
func (c *cached) countResolutions() map[string]int {
	times := map[string]int{}
	c.Wrap = func(view query.View) query.View { return resolutionsView{view, times} }
	return times
}

func (c *cached) catchUp() {
	c.Helper()
	if _, more, err := c.tracker.AdvanceDisputes(c.Context(), c.Options.At, func() bool { return false }); more || err != nil {
		c.Fatalf("the list has not caught up: %v", err)
	}
}

func rents(prefix, source string, count int) (claims []*assertion.Assertion) {
	for i := range count {
		claims = append(claims, querytest.Rent(fmt.Sprint(prefix, " ", i), float64(700+i%7/6*len(source)*100), source, now))
	}
	return claims
}

func (c *cached) writeInBatches(claims []*assertion.Assertion) {
	for batch := range slices.Chunk(claims, 500) {
		entries := make([]assertion.Entry, len(batch))
		for i, claim := range batch {
			entries[i] = claim
		}
		c.Write(entries...)
	}
}

// publish stores claims as the editions of one stage, and lets the list work while they are being published.
func (c *cached) publish(claims []*assertion.Assertion) {
	id := claims[0].SourceHash
	for added := range slices.Chunk(claims, 500) {
		c.put(indextest.Staged(id, indextest.Edition(id, added[0].ContentHash(), now, added, nil)...)...)
	}
	c.put(indextest.Publishing(id))
	for left := (cluster.Work{Jobs: 1}); left.Jobs > 0; {
		c.catchUp()
		var err error
		if left, err = c.Store.Slice(20_000); err != nil {
			c.Fatal(err)
		}
	}
}

func TestALargeLoadResolvesEachQuestionOnce(t *testing.T) {
	for name, store := range map[string]func(*cached, []*assertion.Assertion){"in batches": (*cached).writeInBatches, "as editions": (*cached).publish} {
		t.Run(name, func(t *testing.T) {
			c := newCached(t)
			c.writeInBatches(rents("flat", "one", 3))
			c.catchUp()
			c.Engine.Limits.Stale = 1000
			times := c.countResolutions()
			store(c, slices.Concat(rents("flat", "other", 10_001), rents("flat", "third one", 10)))
			c.Write(&assertion.Predicate{Name: "rent", Type: assertion.TypeNumber})
			clear(times)
			c.catchUp()
			if times["flat 6"] != 1 {
				t.Errorf("a question of the load was resolved %d times", times["flat 6"])
			}
			c.checkAgainstNew("after the load")
		})
	}
}

func TestALargeLoadIsFollowedByAListThatHasSeenMore(t *testing.T) {
	c := newCached(t)
	c.writeInBatches(slices.Concat(rents("house", "one", 10_100), rents("house", "other", 10)))
	c.catchUp()
	times := c.countResolutions()
	for _, prefix := range []string{"flat", "loft"} {
		c.writeInBatches(slices.Concat(rents(prefix, "one", 10_001), rents(prefix, "other", 10)))
		c.catchUp()
		if times["house 6"] != 0 || times[prefix+" 6"] != 1 {
			t.Errorf("after the load of %s, an old question was resolved %d times and a new one %d times", prefix, times["house 6"], times[prefix+" 6"])
		}
	}
}
