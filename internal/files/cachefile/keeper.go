package cachefile

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
)

// A file is written whole, so it is saved when the work that a crash would lose is worth that.
const (
	// checkInterval is the shortest time between two saves.
	checkInterval = 5 * time.Second
	// A cache is saved once one in changedShare of its items has changed, or longestUnsaved after the last save.
	changedShare   = 200
	longestUnsaved = 10 * time.Minute
	// After a save comes a rest that is restFactor times as long. It ends after longestRest, because a save
	// that took longer has mostly been waiting for a read that works on the cache.
	restFactor  = 20
	longestRest = time.Minute
)

// Cache is something that is kept in a File.
type Cache interface {
	// Unsaved returns how many items have changed since the last save, and how many there are.
	Unsaved() (changed, total uint64)
	// Save writes the file. It may be called while the cache is in use.
	Save(ctx context.Context) error
}

// Keeper decides when a Cache is saved. Its methods must not be called at the same time.
type Keeper struct {
	Cache Cache
	// Path is that of the cache's File.
	Path string
	// Writable reports whether the disk may be written to now.
	Writable func() bool
	Logger   *slog.Logger

	// ended and took describe the last attempt to save.
	ended   time.Time
	took    time.Duration
	failing bool
}

// Run saves the cache whenever that is due, until ctx ends.
func (k *Keeper) Run(ctx context.Context) {
	k.removePartial()
	k.ended = time.Now()
	for timing.Sleep(ctx, checkInterval) == nil {
		changed, total := k.Cache.Unsaved()
		if due(changed, total, time.Since(k.ended), k.took) {
			k.Save(ctx)
		}
	}
}

// due says whether to save, given how long ago the last attempt ended and how long it took.
func due(changed, total uint64, since, took time.Duration) bool {
	if since >= longestUnsaved {
		return changed > 0
	}
	return changed > total/changedShare && since >= min(restFactor*took, longestRest)
}

// Save saves the cache now, if it has changed and the disk allows it. It logs the first failure in a row.
func (k *Keeper) Save(ctx context.Context) {
	changed, _ := k.Cache.Unsaved()
	if changed == 0 || !k.Writable() {
		return
	}
	began := time.Now()
	err := k.Cache.Save(ctx)
	k.ended = time.Now()
	k.took = k.ended.Sub(began)
	if err != nil && !k.failing && ctx.Err() == nil {
		k.Logger.Warn("a cache could not be saved, so the next start has more to do; the node keeps trying", "file", k.Path, "error", err.Error())
	}
	k.failing = err != nil
}

var partialSuffix = regexp.MustCompile(`\.partial-\d+$`)

// removePartial removes what saves have left that a crash interrupted.
func (k *Keeper) removePartial() {
	dir, name := filepath.Split(k.Path)
	entries, _ := os.ReadDir(filepath.Clean(dir)) // the next save reports what is wrong with the folder
	for _, e := range entries {
		if e.Name() == name+partialSuffix.FindString(e.Name()) && e.Name() != name {
			os.Remove(filepath.Join(dir, e.Name()))
		}
	}
}
