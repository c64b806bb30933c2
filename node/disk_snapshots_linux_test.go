package node

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// keepsRemoved reports whether this process has a file open that was removed from a folder.
func keepsRemoved(folder string) bool {
	handles, _ := filepath.Glob("/proc/self/fd/*")
	for _, handle := range handles {
		if path, _ := os.Readlink(handle); strings.Contains(path, folder) && strings.HasSuffix(path, "(deleted)") {
			return true
		}
	}
	return false
}

// nodeWithLargeSnapshot returns a node whose next snapshot replaces one that takes long to free, and the folder of that one.
func nodeWithLargeSnapshot(t *testing.T, free uint64) (*Node, string) {
	t.Helper()
	disk := new(testDisk)
	disk.free.Store(free)
	n := startCluster(t, 1, func(_ int, cfg *Config) {
		cfg.SnapshotInterval, cfg.disk, cfg.MinFreeDisk = time.Hour, disk, minFree
	}).nodes[0]
	writeAndSnapshot(t, n, 0)
	writeAndSnapshot(t, n, 10)
	write(t, n, 20, 1)
	taken, err := n.fsm.SnapshotStore().List()
	if err != nil || len(taken) != 2 {
		t.Fatalf("%d snapshots, %v", len(taken), err)
	}
	oldest := filepath.Join(n.fsm.SnapshotFolder(), taken[1].ID)
	for _, name := range []string{"900001.sst", "900002.sst"} {
		path := filepath.Join(oldest, name)
		if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, 1<<30)); err != nil {
			t.Fatal(err)
		}
	}
	return n, oldest
}

func TestARoutineSnapshotFreesSpaceSlowly(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		free   uint64
		slowly bool
	}{
		"with room":                {2 * minFree, true},
		"unless the disk runs low": {2*minFree - 1, false},
	} {
		t.Run(name, func(t *testing.T) {
			n, oldest := nodeWithLargeSnapshot(t, tc.free)
			done := make(chan error, 1)
			go func() { done <- n.takeRoutineSnapshot() }()
			waitFor(t, func() bool {
				_, err := os.Stat(oldest)
				return errors.Is(err, os.ErrNotExist)
			})
			if kept := keepsRemoved(oldest); kept != tc.slowly {
				t.Errorf("removed files are kept open: %t", kept)
			}
			write(t, n, 30, 1)
			if tc.slowly {
				n.cancel()
			}
			if err := <-done; err != nil && !tc.slowly || keepsRemoved(oldest) {
				t.Errorf("%v; removed files are still open: %t", err, keepsRemoved(oldest))
			}
		})
	}
}
