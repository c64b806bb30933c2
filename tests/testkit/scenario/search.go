package scenario

import (
	"context"
	"log/slog"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/index/search/embedding"
	"github.com/stemedb/stemedb/internal/cluster"
)

// StartSearch gives later Engines a search index, with the embedding service at a URL if that is not empty.
func (w *World) StartSearch(embeddingURL string) {
	w.search = search.Start(followed{w}, search.Config{Dir: w.t.TempDir(), Tail: &w.tail, Embedder: embedding.Service{URL: embeddingURL}, Logger: slog.New(slog.DiscardHandler)})
	w.t.Cleanup(func() { w.search.Stop(context.Background()) })
	w.awaitSearch()
}

// PauseSearch keeps the search index from seeing any later write.
func (w *World) PauseSearch() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.paused = true
}

func (w *World) awaitSearch() {
	if w.search != nil && !w.paused {
		snapshot, err := w.search.Await(w.t.Context(), w.Log.Entries)
		w.must(err)
		w.must(snapshot.Close())
	}
}

// followed is the log as the search index sees it.
type followed struct{ w *World }

func (f followed) Read(ctx context.Context, _ cluster.Consistency) (*index.View, error) {
	f.w.mu.Lock()
	if !f.w.paused {
		defer f.w.mu.Unlock()
		return f.w.Log.DB.View()
	}
	f.w.mu.Unlock()
	<-ctx.Done()
	return nil, ctx.Err()
}

func (f followed) WaitApplied(ctx context.Context, logIndex uint64) error {
	for ctx.Err() == nil {
		f.w.mu.Lock()
		applied, written := f.w.Log.Entries, f.w.written
		f.w.mu.Unlock()
		if applied >= logIndex {
			return nil
		}
		select {
		case <-written:
		case <-ctx.Done():
		}
	}
	return ctx.Err()
}

func (followed) DiskTrouble() error { return nil }
