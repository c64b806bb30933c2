package changes_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// meterCopy follows the feed as a webhook does: it compares the states at the seconds of its events.
type meterCopy struct {
	f       *querytest.Fixture
	after   assertion.Position
	through uint64
	answers map[string]string
}

func (c *meterCopy) catchUp() {
	c.f.Helper()
	for _, e := range querytest.Run(c.f, changes.Feed, changes.FeedRequest{After: c.after, Limit: v1.MaxLimit}).Events {
		request := changes.DiffRequest{Ask: query.Ask{Filter: query.Under("meter/", ""), Aliases: true}, Lens: query.ParsedDefaultLens,
			From: c.through, To: e.CommittedAt, Axis: changes.AxisKnown, Limit: v1.MaxLimit, OnlyChanged: true}
		diff, err := changes.Diff(c.f.Context(), c.f.Engine, c.f.Options, request)
		if err != nil {
			c.f.Fatal(err)
		}

		for _, d := range diff.Response.Questions {
			if !d.SameAnswer() {
				c.answers[d.Subject] = d.After.Answer.Text
			}
		}
		c.through = e.CommittedAt
		if c.after, err = v1.ParsePosition(e.Position); err != nil {
			c.f.Fatal(err)
		}
	}
}

func TestACopyEndsWithTheRightAnswersFromAnyPositionBeforeAnExpiry(t *testing.T) {
	for seed := range uint64(8) {
		random := rand.New(rand.NewPCG(seed, 0))
		f := querytest.Empty(t)
		start := f.Store.Clock

		live := &meterCopy{f: f, answers: map[string]string{}}
		copies := []*meterCopy{{f: f, answers: map[string]string{}}}
		for i := range 100 {
			at := f.Store.Clock
			if i > 96 && seed%2 == 0 { // the last event is a late claim, which expires
				at = start + 41 + uint64(i)
			}
			f.Write(expirytest.Update(fmt.Sprint("meter/", random.IntN(2)), float64(i), at))

			if random.IntN(25) == 0 {
				live.catchUp()
				copies = append(copies, &meterCopy{f, live.after, live.through, maps.Clone(live.answers)})
			}
		}
		live.catchUp()

		f.Store.Clock += 100
		expirytest.Set(t, f.Store, 10)
		if expirytest.Sweep(t, f.Store).Expired == 0 {
			t.Fatal("nothing has expired")
		}
		for _, c := range copies {
			from := c.after
			c.catchUp()
			if !maps.Equal(c.answers, live.answers) {
				t.Errorf("seed %d: the copy from %v has %v, want %v", seed, from, c.answers, live.answers)
			}
		}
	}
}
