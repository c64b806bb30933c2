package jobs

import (
	"fmt"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestOnlyALargeEditionMakesAModelDue(t *testing.T) {
	story := indextest.NewStory(t)
	var claims []assertion.Entry
	var hashes []assertion.Hash
	for i := range 2 * truthSmall {
		a := querytest.Rent(fmt.Sprint("flat ", i), 700, "list", querytest.Now-100)
		claims, hashes = append(claims, a), append(hashes, a.ContentHash())
	}
	story.Tell(claims...)
	l := learner{index: story.Entries, claims: 2 * truthSmall, at: time.Now()}
	const settled = int(truthSettled * 2 * truthSmall)
	for i, c := range []struct {
		withdrawn []assertion.Hash
		due       bool
	}{{hashes[:1], false}, {hashes[1:settled], false}, {hashes[settled : settled+1], true}} {
		date := querytest.Now + uint64(i)
		gone := querytest.Edition("list", date, func(e *assertion.ImportStep) { e.Action, e.Hashes = assertion.ImportGone, c.withdrawn })
		story.Tell(gone)
		story.Tell(querytest.Edition("list", date, func(e *assertion.ImportStep) { e.Hashes = []assertion.Hash{gone.Hash()} }))
		if due, err := l.due(story.Present(), true); err != nil || due != c.due {
			t.Errorf("after edition %d, a model is due: %t (%v)", i, due, err)
		}
	}
	l.index = story.Entries
	story.Tell(&assertion.SourceStatus{Source: querytest.Edition("list", 0).Source, Retracted: true, Reason: "made up"})
	if due, err := l.due(story.Present(), true); err != nil || !due {
		t.Errorf("no model is due after the source is retracted (%v)", err)
	}
}
