package changes_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/costs"
)

func TestCostOfAPageOfChangedAnswers(t *testing.T) {
	const few, chunk = 60, 2000 // a part has 100 records
	shapes := map[string]func(n int) loadShape{
		"an answer in pages of 10, of a load's changed values": func(n int) loadShape { return loadShape{changed: 2 * n} },
		"an answer in pages of 10, of a load's removed values": func(n int) loadShape { return loadShape{removed: 2 * n} },
		"an answer in pages of 10, of a load's joined rows":    func(n int) loadShape { return loadShape{joined: n} },
	}
	for _, name := range slices.Sorted(maps.Keys(shapes)) {
		var first [2]costs.Work
		var l *loaded
		for i, n := range []int{few, 10 * few} {
			l = newLoaded(t, shapes[name](n))
			l.Engine.Limits.ChunkSize, l.Engine.Limits.Events = chunk, 50
			first[i] = costs.Work{costs.KeysRead: costs.Measure(&l.keys, func() { l.page("") })[costs.KeysRead]}
		}
		costs.CheckGrowth(t, "the first page, for "+name, first[0], first[1])

		l.request.Lists = new(changes.ListCache)
		costs.Check(t, name, costs.KeysRead, l.keysPerAnswer())
	}
}

func TestCostOfThePagesOfADiffBetweenTwoTimes(t *testing.T) {
	l := newLoaded(t, loadShape{changed: 500})
	l.request = l.betweenTimes()
	l.request.Lists = new(changes.ListCache)
	costs.Check(t, "an answer in pages of 10, between two times", costs.KeysRead, l.keysPerAnswer())
}

// keysPerAnswer reads all pages, and returns how many keys that takes for each answer on them.
func (l *loaded) keysPerAnswer() float64 {
	l.keys.Store(0)
	answers := len(l.rest(""))
	return float64(l.keys.Load()) / float64(answers)
}
