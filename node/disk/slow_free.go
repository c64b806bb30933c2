package disk

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
)

const (
	// Removed files are freed at freedPerSecond, unless that would take longer than longestFreeing.
	freedPerSecond = 32 << 20
	longestFreeing = 20 * time.Second
	freeEvery      = 250 * time.Millisecond
	// leastKept is the size below which a file is not worth keeping open.
	leastKept = 1 << 20
)

// Freer spreads out the freeing of removed files. The zero value is ready.
//
// Freeing hundreds of megabytes at once can hold up the log's syncs, because the disk discards their
// blocks, or a virtual machine returns their cached pages to its host. A removed file is only freed when
// it is closed. A Freer therefore opens files before they are removed, and closes them one by one.
type Freer struct {
	mu sync.Mutex
	// opened are the files that the removal under way may hit, and removed are those that wait to be closed.
	opened, removed []keptFile
	perTick         int64 // how many bytes are freed in each freeEvery
	ahead           int64 // how many more were freed than was due
}

// Remove calls remove, and leaves it to Run to free the large files that disappear from some folders meanwhile.
// It keeps up to limit files open, and any others are freed at once. It is for one goroutine at a time.
func (f *Freer) Remove(folders []string, limit int, remove func() error) error {
	f.mu.Lock()
	f.opened = openLargeFiles(folders, limit-len(f.removed))
	f.mu.Unlock()
	err := remove()
	f.mu.Lock()
	defer f.mu.Unlock()
	f.opened, f.removed = nil, append(f.removed, closeUnlessRemoved(f.opened)...)
	var total int64
	for _, file := range f.removed {
		total += file.size
	}
	f.perTick, f.ahead = max(freedPerSecond/int64(time.Second/freeEvery), total/int64(longestFreeing/freeEvery)), 0
	return err
}

// Run frees removed files until ctx ends. Whenever urgent reports true, it frees all of them.
func (f *Freer) Run(ctx context.Context, urgent func() bool) {
	for range timing.Ticks(ctx, freeEvery) {
		if urgent() {
			f.FreeAll()
		} else {
			f.freeDue()
		}
	}
}

func (f *Freer) freeDue() {
	f.mu.Lock()
	defer f.mu.Unlock()
	for len(f.removed) > 0 && f.ahead < f.perTick {
		f.removed[0].close()
		f.ahead, f.removed = f.ahead+f.removed[0].size, f.removed[1:]
	}
	f.ahead = max(f.ahead-f.perTick, 0)
}

// FreeAll closes every file, also those of a removal that is under way. Once it has returned, the Freer
// has no file open that was removed before the call.
func (f *Freer) FreeAll() {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, file := range slices.Concat(f.opened, f.removed) {
		file.close()
	}
	f.opened, f.removed = nil, nil
}

type keptFile struct {
	file *os.File
	size int64
}

func (f keptFile) close() { _ = f.file.Close() } // it was never written to

// openLargeFiles skips files with several names, which the removal of one would not free, and what it cannot read.
func openLargeFiles(folders []string, limit int) (kept []keptFile) {
	visit := func(path string, entry fs.DirEntry, err error) error {
		if len(kept) >= limit {
			return fs.SkipAll
		}
		if err == nil && entry.Type().IsRegular() {
			if f, ok := openIfLarge(path, entry); ok {
				kept = append(kept, f)
			}
		}
		return nil
	}
	for _, folder := range folders {
		_ = filepath.WalkDir(folder, visit) // which returns no error
	}
	return kept
}

func openIfLarge(path string, entry fs.DirEntry) (keptFile, bool) {
	info, err := entry.Info()
	if err != nil || info.Size() < leastKept || !hasNames(info, 1) {
		return keptFile{}, false
	}
	file, err := os.Open(path)
	return keptFile{file, info.Size()}, err == nil
}

// closeUnlessRemoved returns the files that have lost their names.
func closeUnlessRemoved(kept []keptFile) (removed []keptFile) {
	for _, f := range kept {
		if info, err := f.file.Stat(); err == nil && hasNames(info, 0) {
			removed = append(removed, f)
		} else {
			f.close()
		}
	}
	return removed
}
