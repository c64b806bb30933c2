package disk

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/stemedb/stemedb/internal/timing"
)

const (
	// Removed files are freed at freedPerSecond, unless that would take longer than longestFreeing.
	freedPerSecond = 32 << 20
	longestFreeing = 20 * time.Second
	// leastKept is the size below which a file is not worth keeping open.
	leastKept = 1 << 20
)

// FreeSlowly calls remove, and spreads out the freeing of the large files that it removes from some folders.
//
// Freeing hundreds of megabytes at once can hold up the log's syncs, because the disk discards their
// blocks, or a virtual machine returns their cached pages to its host. An open file is only freed when
// it is closed. FreeSlowly therefore keeps files open, no more than most of them, and closes those
// that were removed one by one. Their names are gone as soon as without it. Whatever it does not
// keep open is freed at once, and so is the rest when ctx ends.
func FreeSlowly(ctx context.Context, folders []string, most int, remove func() error) error {
	kept := openLargeFiles(folders, most)
	err := remove()
	removed, total := closeUnlessRemoved(kept)
	perSecond := max(freedPerSecond, float64(total)/longestFreeing.Seconds())
	for _, f := range removed {
		f.close()
		_ = timing.Sleep(ctx, time.Duration(float64(f.size)/perSecond*float64(time.Second))) // the rest is closed in any case
	}
	return err
}

type keptFile struct {
	file *os.File
	size int64
}

func (f keptFile) close() { _ = f.file.Close() } // it was never written to

// openLargeFiles skips files with several names, which the removal of one would not free, and what it cannot read.
func openLargeFiles(folders []string, most int) (kept []keptFile) {
	visit := func(path string, entry fs.DirEntry, err error) error {
		if len(kept) >= most {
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

// closeUnlessRemoved returns the files that have lost their names, and the sum of their sizes.
func closeUnlessRemoved(kept []keptFile) (removed []keptFile, total int64) {
	for _, f := range kept {
		if info, err := f.file.Stat(); err == nil && hasNames(info, 0) {
			removed, total = append(removed, f), total+f.size
		} else {
			f.close()
		}
	}
	return removed, total
}
