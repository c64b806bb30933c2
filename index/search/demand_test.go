package search

import (
	"errors"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search/embedding"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/remnants"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestADormantIndexWaitsUntilItIsNeeded(t *testing.T) {
	s := newStore(t, claim("Ann", "owns", "poodle"), claim("Bob", "owns", "sedan"))
	r := s.start(Config{OnDemand: true})
	check(t, r.AwaitPurged(t.Context()))
	if _, err := r.Snapshot(); !errors.Is(err, ErrUnavailable) || !r.Reached(1) || !r.Dormant() {
		t.Errorf("it is not dormant: %v", err)
	}
	r.Stop(t.Context())
	if _, err := os.Stat(r.config.Dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the folder was made: %v", err)
	}

	for run, want := range []struct{ done, total, builds uint64 }{{2, 2, 1}, {1, 3, 0}} {
		r = s.start(r.config)
		check(t, r.Complete(t.Context(), s.applied.Load()))
		if done, total := r.Progress(); done != want.done || total != want.total || r.rebuilds.Load() != want.builds {
			t.Errorf("run %d: %d of %d claims in %d builds, want %+v", run, done, total, r.rebuilds.Load(), want)
		}
		r.mustEqualFresh()
		r.Stop(t.Context()) // which saves it for the next run
		s.write(claim("Cy", "owns", "yacht"))
	}
}

func TestAnIndexThatWakesDoesNotMakeADeletedFolderAgain(t *testing.T) {
	deleted := filepath.Join(t.TempDir(), "memory")
	r := newStore(t, claim("Ann", "owns", "poodle")).start(Config{Dir: filepath.Join(deleted, "search"), OnDemand: true, Lost: func() bool { return true }})
	r.Need()
	<-r.done
	if _, err := os.Stat(deleted); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the folder was made: %v", err)
	}
}

func TestCompleteGivesUpOnAnIndexThatKeepsFailing(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	check(t, os.WriteFile(file, nil, 0o600))
	r := newStore(t, claim("Ann", "owns", "poodle")).start(Config{Dir: filepath.Join(file, "search"), OnDemand: true})
	if err := r.Complete(t.Context(), 1); !errors.Is(err, ErrUnavailable) {
		t.Errorf("got %v", err)
	}
}

func TestCompleteDoesNotWaitForDiskSpace(t *testing.T) {
	s := newStore(t, claim("Ann", "owns", "poodle"))
	s.diskFull.Store(true)
	r := s.start(Config{OnDemand: true})
	if err := r.Complete(t.Context(), 1); !errors.Is(err, cluster.ErrDiskSpace) {
		t.Errorf("got %v", err)
	}
	if _, err := r.Snapshot(); !errors.Is(err, ErrUnavailable) || !strings.Contains(err.Error(), "space") {
		t.Errorf("a search gets %v", err)
	}
	s.diskFull.Store(false)
	check(t, r.Complete(t.Context(), 1))
}

func TestADormantIndexIsPurged(t *testing.T) {
	server := httptest.NewServer(new(service))
	t.Cleanup(server.Close)
	for name, embedder := range map[string]embedding.Service{"words": {}, "embeddings": {URL: server.URL, Model: "m", APIKey: "token"}} {
		t.Run(name, func(t *testing.T) {
			secret := claim("Ann", "owns", "zyxwquorv")
			s := newStore(t, secret, claim("Bob", "owns", "sedan"))
			var erased atomic.Uint64
			r := s.start(Config{OnDemand: true, Embedder: embedder, PurgeIndex: erased.Load})
			wait.For(t, "everything is indexed", func() bool {
				return r.current().with(flagUnembedded).IsEmpty() && r.Embeds() == (len(r.storedModel()) > 0)
			})
			r.saveAndStop()
			erased.Store(s.applied.Load() + 1)
			s.write(&assertion.Erasure{ID: "e", Reason: "r", Claims: []assertion.Hash{secret.ContentHash()}})

			r = s.start(r.config)
			check(t, r.AwaitPurged(t.Context()))
			if r.Dormant() == r.Embeds() {
				t.Errorf("dormant: %t, but only embeddings are worth a rebuild", r.Dormant())
			}
			r.Stop(t.Context())
			if files := remnants.Find(t, filepath.Dir(r.config.Dir), "zyxwquorv"); files != nil {
				t.Errorf("the value is still in %v", files)
			}

			s.start(r.config).saveAndStop()
			r = s.start(r.config)
			check(t, r.AwaitPurged(t.Context()))
			if !r.Dormant() {
				t.Error("an index from after the erasure was woken")
			}
			r.mustFind(Query{Text: "sedan"}, "Bob/owns")
			if r.rebuilds.Load() > 0 {
				t.Error("an index from after the erasure was deleted")
			}
		})
	}
}

func TestADormantIndexOfAnotherModelIsPurged(t *testing.T) {
	server := httptest.NewServer(new(service))
	t.Cleanup(server.Close)
	secret := claim("Ann", "owns", "zyxwquorv")
	s := newStore(t, secret)
	r := s.start(Config{Embedder: embedding.Service{URL: server.URL, Model: "m", APIKey: "token"}})
	r.saveAndStop()
	s.write(&assertion.Erasure{ID: "e", Reason: "r", Claims: []assertion.Hash{secret.ContentHash()}})

	config := r.config
	config.OnDemand, config.Embedder.Model = true, "another"
	check(t, s.start(config).AwaitPurged(t.Context()))
	if files := remnants.Find(t, filepath.Dir(config.Dir), "zyxwquorv"); files != nil {
		t.Errorf("the value is still in %v", files)
	}
}
