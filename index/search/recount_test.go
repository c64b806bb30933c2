package search

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

func (s *store) apply(do func(*index.Batch) error) {
	batch, err := s.db.NewBatch()
	check(s.t, err)
	defer batch.Close()
	n := s.applied.Load() + 1
	batch.SetApplied(cluster.Applied{Index: n, Term: 1, CommittedAt: epoch + n})
	check(s.t, errors.Join(do(batch), batch.Commit()))
	s.applied.Store(n)
}

// The follower reads past the slices for the sake of other writes, and must come back to them.
func TestAPublicationIsFoundOnceItHasEnded(t *testing.T) {
	s, stage := newStore(t), assertion.Hash{1}
	s.write(indextest.Staged(stage, claim("a", "note", "staged"), claim("b", "note", "staged"))...)
	s.write(indextest.Publishing(stage))
	r := s.start(Config{})
	s.apply(func(b *index.Batch) error { return b.Slice(8) })
	s.write(claim("c", "note", "direct"))
	r.mustFind(Query{Text: "direct"}, "c/note")
	r.mustFind(Query{Text: "staged"})
	s.apply(func(b *index.Batch) error { return b.Slice(index.SliceSteps) })
	r.mustFind(Query{Text: "staged"}, "a/note", "b/note")
	r.mustEqualFresh()
}

// A document that was written during a publication has not seen it, however late that was.
func TestAWriteDuringAPublicationDoesNotHideIt(t *testing.T) {
	s, stage := newStore(t), assertion.Hash{1}
	var staged, others []assertion.Entry
	for i := range 3 * maxEvents {
		staged = append(staged, claim(fmt.Sprint("s", i), "note", "staged"))
		others = append(others, claim(fmt.Sprint("other", i), "note", "filling a stretch of the feed"))
	}
	s.write(indextest.Staged(stage, staged...)...)
	s.write(indextest.Publishing(stage))
	r := s.start(Config{smallBatch: 1})
	s.apply(func(b *index.Batch) error { return b.Slice(8 * 2 * maxEvents) })
	s.write(claim("s0", "note", "direct"))
	s.write(others...)
	r.mustFind(Query{Text: "direct"}, "s0/note")
	r.mustFind(Query{Text: "staged"})
	s.apply(func(b *index.Batch) error { return b.Slice(index.SliceSteps) })
	r.mustEqualFresh()
}

// Without sums, the document of a large question is made in another way. It must not stay so.
func TestDocumentsMadeDuringARecountAreMadeAgain(t *testing.T) {
	s := newStore(t)
	apply := s.apply
	succession := &assertion.Succession{Timestamp: epoch}
	succession.Sign(claimtest.Key("old"), claimtest.Key("new"))
	entries := []assertion.Entry{succession}
	for i := range newestClaims + 10 {
		entries = append(entries, claim("a", "note", fmt.Sprint(i)))
	}
	s.write(entries...)
	r := s.start(Config{})
	r.mustFind(Query{Text: "0"}, "a/note")
	apply(func(b *index.Batch) error { return b.Slice(index.SliceSteps) })
	r.mustEqualFresh()
}
