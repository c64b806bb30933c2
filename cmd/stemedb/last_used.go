package main

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/node/disk"
)

const (
	// lastUsedFile is in the data directory. It holds the uses on every node, as this one knows them.
	lastUsedFile = "last-used"
	// lastUsedInterval is how much of that a node forgets if it crashes. The others then tell it again.
	lastUsedInterval = 10 * time.Second
	// maxLastUsedBytes has room for every key that limits.LastUsed remembers.
	maxLastUsedBytes = 1 << 20
)

// keepLastUsed reads when the API keys were last used from the data directory, and saves that
// whenever it has changed. Nothing else depends on the file, so a failure is only logged. stop saves
// it once more.
func keepLastUsed(used *limits.LastUsed, dataDir string, files *disk.Files, log *slog.Logger) (stop func()) {
	path := filepath.Join(dataDir, lastUsedFile)
	stored, err := os.ReadFile(path)
	if err == nil {
		err = used.Merge(time.Now(), stored)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		log.Warn("some last uses of API keys could not be read; the other nodes may still know them", "file", path, "error", err)
	}
	var saved uint64
	save := func() {
		revision := used.Revision()
		if revision == saved || files.Check() != nil {
			return
		}
		err := atomicfile.WriteBytes(path, used.State(time.Now(), maxLastUsedBytes))
		if err != nil {
			log.Warn("the last uses of API keys could not be saved", "file", path, "error", err)
			return
		}
		saved = revision
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for tick := time.Tick(lastUsedInterval); ; {
			select {
			case <-tick:
				save()
			case <-ctx.Done():
				save()
				return
			}
		}
	}()
	return func() { cancel(); <-done }
}
