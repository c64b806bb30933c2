package search

import (
	"errors"
	"net/http/httptest"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/index/search/embedding"
	"github.com/stemedb/stemedb/tests/testkit/remnants"
	"github.com/stemedb/stemedb/tests/testkit/wait"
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
	plan, err := view.PlanExpiry(q, horizon, nil, s.t.Context().Err)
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

var meterNote = assertion.Question{Subject: "meter", Predicate: "note"}

// reading is the nth claim of one source on meterNote.
func reading(n int, value assertion.ObjectValue) *assertion.Assertion {
	a := claim(meterNote.Subject, meterNote.Predicate, "")
	a.Object, a.SourceHash, a.Timestamp = value, sourceOf("sensor"), epoch-10_000+uint64(n)
	a.SourceMetadata = []byte(`{"stemedb:complete":true}`)
	return a
}

// newMeter returns a store with some readings. All are numbers but for the fifth, which is a text that can expire.
func newMeter(t *testing.T, readings int, text string) *store {
	s := newStore(t)

	var claims []assertion.Entry
	for n := range readings {
		claims = append(claims, reading(n, assertion.Number(float64(n))))
	}
	claims[4] = reading(4, assertion.Text(text))
	s.write(claims...)
	return s
}

func TestUpdatesDropExpiredValuesFromADocument(t *testing.T) {
	s := newMeter(t, 40, "first")
	r := s.start(Config{})
	r.write(reading(5, assertion.Text("zebra")))
	r.mustFind(Query{Text: "zebra"}, "meter/note")

	// The last claim that the index has read expires while it is stopped.
	r.saveAndStop()
	s.expire(meterNote)
	r = s.start(r.config)
	r.mustFind(Query{Text: "zebra"})

	for n := 40; n <= 40+41/readPerSupplement+1; n++ {
		r.write(reading(n, assertion.Number(float64(n))))
		r.current()
	}
	r.mustEqualFresh()
	if n := r.rebuilds.Load(); n > 0 {
		t.Errorf("the index was built again %d times", n)
	}
}

func TestAnErasureRemovesWordsThatAreOnlyLeftInADocument(t *testing.T) {
	const secret = "zyxwquorv"
	s := newMeter(t, 40, secret)
	var erased atomic.Uint64
	r := s.start(Config{PurgeIndex: erased.Load})
	filesWithSecret := func() []string {
		r.saveAndStop()
		return remnants.Find(t, filepath.Dir(r.config.Dir), secret)
	}

	r.mustFind(Query{Text: secret}, "meter/note")
	s.expire(meterNote)
	if filesWithSecret() == nil {
		t.Fatal("the word is not found before the erasure")
	}

	r = s.start(r.config)
	view, err := s.db.View()
	check(t, err)
	planner, err := erasure.NewPlanner(t.Context(), view, erasure.Request{Subjects: []string{secret}})
	check(t, err)
	plan, err := planner.Next(t.Context(), view)
	check(t, errors.Join(err, view.Close()))
	if len(plan.Claims) > 0 {
		t.Fatal("the claim has not expired")
	}

	for _, part := range plan.Parts("e", "asked for", 0) {
		s.write(part)
	}
	view, err = s.db.View()
	check(t, err)
	purgeIndex, err := view.PurgeIndex()
	check(t, errors.Join(err, view.Close()))
	erased.Store(purgeIndex)

	check(t, r.AwaitPurged(t.Context()))
	if files := filesWithSecret(); files != nil {
		t.Errorf("the word is still in %v", files)
	}
}

func TestAThinnedQuestionIsStillFoundByItsEmbedding(t *testing.T) {
	server := httptest.NewServer(new(service))
	t.Cleanup(server.Close)
	r := newMeter(t, 40, "poodle").start(Config{Embedder: embedding.Service{URL: server.URL, Model: "m", APIKey: "token"}})
	wait.For(t, "everything is embedded", func() bool { return r.current().with(flagUnembedded).IsEmpty() })

	r.expire(meterNote)
	query := Query{Vector: []float32{1, 0, 9}, MinSimilarity: 0.1}
	snapshot := r.current()
	hits, _ := r.hits(snapshot, query)
	if len(hits) != 1 || hits[0].reasons[0].Text != "meter note" {
		t.Errorf("found %+v, want the question without its expired value", hits)
	}

	snapshot.index--
	if hits, _ := r.hits(snapshot, query); hits != nil {
		t.Errorf("an embedding that may lack a change finds %+v", hits)
	}

	snapshot.index++
	snapshot.outdated = true
	if hits, _ := r.hits(snapshot, query); hits != nil {
		t.Errorf("an embedding from before an erasure finds %+v", hits)
	}
}
