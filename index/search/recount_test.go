package search

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// Without sums, the document of a large question is made in another way. It must not stay so.
func TestDocumentsMadeDuringARecountAreMadeAgain(t *testing.T) {
	s := newStore(t)
	apply := func(do func(*index.Batch) error) {
		batch, err := s.db.NewBatch()
		check(t, err)
		defer batch.Close()
		check(t, do(batch))
		n := s.applied.Load() + 1
		batch.SetApplied(cluster.Applied{Index: n, Term: 1, CommittedAt: epoch + n})
		check(t, batch.Commit())
		s.applied.Store(n)
	}
	apply(func(b *index.Batch) error { return b.RaiseFormat(index.SliceFormat) })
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
