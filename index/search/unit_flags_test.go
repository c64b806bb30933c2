package search

import (
	"math"
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/index/search/segments"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestAnIndexWithoutUnitFlagsHidesNoAmountAndGetsThem(t *testing.T) {
	s := newStore(t, claim("bolt", "weight", "2"), claim("crate", "weight", "40"), claim("truck", "weight", "5 g"))
	config := Config{Dir: filepath.Join(t.TempDir(), "search"), smallBatch: 1}
	s.start(config).saveAndStop()

	mustOffer := func(snapshot *Snapshot, want int) {
		t.Helper()
		questions, _, err := snapshot.ByValue(ValueQuery{Predicates: []string{"weight"}, Range: &Range{30, math.Inf(1)}, Amounts: true}, 10)
		check(t, err)
		if len(questions) != want {
			t.Errorf("the candidates are %v, want %d", questions, want)
		}
	}

	f := &follower{Index: &Index{}}
	e, err := f.openEngine(config.Dir)
	check(t, err)
	check(t, e.inspect(f.readCheckpoint))

	unflagged := &pendingBatch{batch: new(segments.Batch)}
	unflagged.batch.Add(termPredicate + "weight")
	check(t, unflagged.put("truck\x00weight", &record{}))
	f.at.HasUnitFlags = false
	check(t, e.write(t.Context(), f.at, unflagged.batch))

	before := e.snapshot()
	mustOffer(before, 3)
	check(t, before.Close())
	check(t, e.Flush(t.Context()))
	check(t, e.Close())

	r := s.start(config)
	wait.For(t, "the flags", func() bool { return r.current().hasUnitFlags() })
	mustOffer(r.current(), 2)
	r.mustEqualFresh()
	if n := r.rebuilds.Load(); n != 0 {
		t.Errorf("the index was rebuilt %d times", n)
	}
}
