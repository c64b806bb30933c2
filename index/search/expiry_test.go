package search

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/expiry"
)

// expire removes all replaced claims on a question in one step, as if a long time had passed.
func (s *store) expire(q assertion.Question) {
	s.t.Helper()
	for range expiry.MinSeconds {
		s.write(&assertion.Clock{})
	}
	s.write(&assertion.Expiry{Seconds: expiry.MinSeconds})

	view, err := s.db.View()
	check(s.t, err)
	defer view.Close()
	state := view.Expiry()
	horizon, err := view.HorizonOf(state.Target(view.Applied().CommittedAt))
	check(s.t, err)
	plan, err := view.PlanExpiry(q, horizon, s.t.Context().Err)
	check(s.t, err)

	var queue expiry.Queue
	queue.Add(plan)
	claims := queue.Len()
	if claims == 0 {
		s.t.Fatal("no claim expires")
	}
	s.apply(func(b *index.Batch) error {
		return b.Expire(&expiry.Step{Setting: state.Setting, Horizon: horizon, Groups: queue.Take(claims)})
	})
}

func TestADocumentLosesTheValuesThatHaveExpired(t *testing.T) {
	reading := func(value string, at uint64) *assertion.Assertion {
		a := claim("meter", "note", value)
		a.SourceHash, a.Timestamp, a.SourceMetadata = sourceOf("sensor"), at, []byte(`{"stemedb:complete":true}`)
		return a
	}
	q := assertion.Question{Subject: "meter", Predicate: "note"}
	s := newStore(t)
	s.apply(func(b *index.Batch) error { return b.RaiseFormat(9) })
	dir := t.TempDir()
	r := s.start(Config{Dir: dir})
	for i := range uint64(40) {
		r.write(reading(fmt.Sprint("value", i), epoch-1000+10*i))
	}
	r.write(reading("zebra", epoch-985))
	r.mustFind(Query{Text: "zebra"}, "meter/note")

	// The last claim that the index has read expires while it is stopped.
	r.saveAndStop()
	s.expire(q)
	r = s.start(Config{Dir: dir})
	r.mustEqualFresh()
	r.mustFind(Query{Text: "zebra"})
	r.mustFind(Query{Text: "value39"}, "meter/note")
	if n := r.rebuilds.Load(); n > 0 {
		t.Errorf("the index was built again %d times", n)
	}
}
