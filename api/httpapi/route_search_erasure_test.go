package httpapi_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/index/search"
)

// buildGate holds up a build of the search index, when that announces itself, for as long as it is locked.
type buildGate struct {
	slog.Handler
	sync.Mutex
	arrived chan struct{}
}

func (*buildGate) Enabled(context.Context, slog.Level) bool { return true }

func (g *buildGate) Handle(_ context.Context, r slog.Record) error {
	if r.Message == "building the search index" {
		g.arrived <- struct{}{}
		g.Lock()
		defer g.Unlock()
	}
	return nil
}

func TestSearchesGoOnDuringAnErasure(t *testing.T) {
	f := newFixture(t)
	f.record(note("Zelda Quimby", "keeps bees"), note("Bob", "keeps goats"), note("Bob", "owes Zelda Quimby a marmoset"))
	gate := &buildGate{Handler: slog.DiscardHandler, arrived: make(chan struct{}, 10)}
	dir := filepath.Join(t.TempDir(), "search")
	x := search.Start(&followed{store: f.store}, search.Config{Dir: dir, Logger: slog.New(gate), PurgeIndex: func() uint64 {
		view, err := f.store.DB.View()
		if err != nil {
			t.Error(err)
			return 0
		}
		defer view.Close()
		at, _ := view.PurgeIndex()
		return at
	}})
	t.Cleanup(func() { x.Stop(context.Background()) })
	f.server.UseSearch(x)
	purged := func() {
		if err := x.AwaitPurged(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	purged()
	<-gate.arrived
	finds := func(query, want string) {
		t.Helper()
		snapshot, err := x.Await(t.Context(), f.search("limit=1&consistency=local").Index)
		if err != nil {
			t.Fatal(err)
		}
		snapshot.Close()
		found := f.search(query)
		var subjects []string
		for _, hit := range found.Hits {
			subjects = append(subjects, hit.Subject)
		}
		prints(t, query, fmt.Sprint(subjects, found.Total, found.Truncated, found.NextCursor != ""), want)
	}
	finds("q=marmoset", "[Bob] 1 false false")

	gate.Lock()
	release := sync.OnceFunc(gate.Unlock)
	defer release()
	read[v1.EraseResponse](t, f.erase(erasePerson), http.StatusOK)
	<-gate.arrived
	if snapshot, err := x.Await(t.Context(), 0); err != nil || !snapshot.Outdated() || snapshot.Close() != nil {
		t.Fatalf("the old index does not stand in: %v", err)
	}
	f.record(note("Carol", "keeps ducks"))
	check := func() {
		t.Helper()
		for _, query := range []string{"q=Quimby", "q=Quimbi", "q=marmoset", "q=marmoset&by=value", "q=bees", "subject=Zelda*&q=keeps"} {
			finds(query, "[] 0 false false")
		}
		finds("q=goats", "[Bob] 1 false false")
		finds("q=ducks", "[Carol] 1 false false")
		finds("q=keeps&limit=2", "[Bob Carol] 2 false false")
	}
	check()
	if erased, unknown := f.search("q=marmoset").Unmatched, f.search("q=xylophone").Unmatched; len(erased) != len(unknown) {
		t.Errorf("an erased word is unmatched %v, and one that was never stored %v", erased, unknown)
	}

	release()
	purged()
	check()
	if _, err := os.Stat(dir + ".old"); err == nil {
		t.Error("the old index is still there")
	}
}
