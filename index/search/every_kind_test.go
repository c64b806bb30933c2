package search

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

func TestFollowingEveryKindEqualsBuilding(t *testing.T) {
	for _, c := range []struct {
		seed         uint64
		batch, every int
	}{{0, 0, 1}, {0, 1, 7}, {1, 2, 7}, {2, 1, 25}} {
		story := indextest.NewStory(t, kindtest.Examples()[:2]...)
		s := &store{t: t, db: story.DB}
		s.applied.Store(story.Entries)
		r, erased := s.start(Config{smallBatch: c.batch}), false
		r.current()
		history := kindtest.Shuffled(c.seed)
		for i, e := range history[2:] {
			story.Tell(e.Entry)
			story.Recount(1)
			erased = erased || e.Kind == assertion.KindErasure
			if (i%c.every == 0 && i > 15 || i == len(history)-3) && !erased {
				s.applied.Store(story.Entries)
				r.mustEqualFresh()
				if r.failures.Load() > 0 {
					t.Fatalf("%+v: the index started over after %s", c, e.Name)
				}
			}
		}
		r.Stop(t.Context())
	}
}
