package search

import (
	"net/http/httptest"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search/embedding"
	"github.com/stemedb/stemedb/tests/testkit/remnants"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestErasureRebuildsAndKeepsOtherEmbeddings(t *testing.T) {
	mock := new(service)
	server := httptest.NewServer(mock)
	t.Cleanup(server.Close)
	// A value is in no stored field, only in the dictionary.
	secret := claim("Ann", "owns", "poodle zyxwquorv")
	s := newStore(t, secret, claim("Ann", "owns", "house"), claim("Bob", "owns", "sedan"))
	var erased atomic.Uint64
	r := s.start(Config{Embedder: embedding.Service{URL: server.URL, Model: "m", APIKey: "token"}, PurgeIndex: erased.Load})
	filesWithSecret := func() []string {
		wait.For(t, "everything is embedded", func() bool { return r.current().with(flagUnembedded).IsEmpty() })
		r.saveAndStop()
		return remnants.Find(t, filepath.Dir(r.config.Dir), "zyxwquorv")
	}
	if filesWithSecret() == nil {
		t.Fatal("the value is not found before the erasure")
	}

	r = s.start(r.config)
	r.mustFind(Query{Text: "poodle"}, "Ann/owns")
	sent := mock.texts.Load()
	erased.Store(s.applied.Load() + 1)
	if snapshot, err := r.Snapshot(); err != nil || !snapshot.Outdated() || snapshot.Close() != nil {
		t.Fatalf("an index from before the erasure is not marked as outdated: %v", err)
	}
	s.write(&assertion.Erasure{ID: "e", Reason: "r", Claims: []assertion.Hash{secret.ContentHash()}})
	r.mustFind(Query{Text: "poodle"})
	check(t, r.AwaitPurged(t.Context()))
	r.mustFind(Query{Text: "house"}, "Ann/owns")
	if files := filesWithSecret(); files != nil {
		t.Errorf("the value is still in %v", files)
	}
	if again := mock.texts.Load() - sent; again != 1 {
		t.Errorf("%d texts were embedded again, want only the one that changed", again)
	}
}

func TestThePartsOfAnErasureShareOneRebuild(t *testing.T) {
	claims := []assertion.Entry{claim("Ann", "owns", "poodle"), claim("Bob", "owns", "sedan"), claim("Cy", "owns", "yacht")}
	s := newStore(t, append(claims, claim("Di", "owns", "house"))...)
	var erased, asked atomic.Uint64
	var erasing atomic.Bool
	r := s.start(Config{PurgeIndex: erased.Load, Erasing: func() bool { asked.Add(1); return erasing.Load() }})
	r.mustFind(Query{Text: "poodle"}, "Ann/owns")
	erasing.Store(true)
	for i, c := range claims {
		erased.Store(s.applied.Load() + 1)
		s.write(&assertion.Erasure{ID: "e", Part: uint32(i), Reason: "r", Claims: []assertion.Hash{c.(*assertion.Assertion).ContentHash()}})
		before := asked.Load()
		wait.For(t, "the rebuild waits for the next part", func() bool { return asked.Load() > before })
		r.mustFind(Query{Text: "house"}, "Di/owns")
	}
	erasing.Store(false)
	check(t, r.AwaitPurged(t.Context()))
	r.mustFind(Query{Text: "yacht"})
	if r.rebuilds.Load() != 2 {
		t.Errorf("%d builds, want the first and one more", r.rebuilds.Load())
	}
}

func TestAnIndexHasNotReachedWhatItHasNotIndexed(t *testing.T) {
	s := newStore(t, claim("Ann", "owns", "poodle"))
	s.diskFull.Store(true)
	r := s.start(Config{})
	if r.Reached(0) {
		t.Error("it is ready before it is built")
	}
	s.diskFull.Store(false)
	wait.For(t, "it is built", func() bool { return r.Reached(1) })
	if r.Reached(2) {
		t.Error("it has reached an entry that is not in the log")
	}
}
