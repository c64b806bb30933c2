package changes_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestDiffsAndWatchesNoticeThatASourceIsImported(t *testing.T) {
	f := querytest.Empty(t)
	claims, turns := querytest.ImportTurns()
	f.Write(claims...)
	w := &changes.Watch{Lens: f.Lens("skeptic"), Ask: querytest.Ask("loft", "rent")}
	querytest.Run(f, changes.WatchAnswer, w)
	for i, turn := range turns {
		w.After = querytest.Run(f, func(r query.Reader, _ int) (assertion.Position, error) { return assertion.EndOf(r.Index()), nil }, 0)
		d := changes.DiffRequest{Lens: f.Lens("skeptic"), Axis: changes.AxisKnown, From: f.Store.Clock - 1, Limit: 10}
		f.Write(turn)
		d.To = f.Store.Clock - 1
		touched := querytest.Run(f, func(r query.Reader, w *changes.Watch) (touched bool, err error) {
			_, touched, err = changes.WatchEvents(r, w, nil)
			return touched, err
		}, w)
		if change := querytest.Run(f, changes.WatchAnswer, w); change == nil || !touched {
			t.Errorf("turn %d: the watch is touched: %t, and reports %+v", i, touched, change)
		}
		if all, one := diffed(f, d, ""), diffed(f, d, "loft"); len(all) != len(one) || i < 3 && len(all) != 1 {
			t.Errorf("turn %d: the diff of everything is %v, and that of the subject %v", i, all, one)
		}
	}
}
