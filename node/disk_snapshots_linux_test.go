package node

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/sim"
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

// enlargeOldestSnapshot adds two files that take no space, and returns its folder. The first is so large
// that the second is freed only at the very end.
func enlargeOldestSnapshot(t *testing.T, n *Node) string {
	t.Helper()
	taken, err := n.storage.fsm.SnapshotStore().List()
	if err != nil || len(taken) != 2 {
		t.Fatalf("%d snapshots, %v", len(taken), err)
	}
	oldest := filepath.Join(n.storage.fsm.SnapshotFolder(), taken[1].ID)
	for name, size := range map[string]int64{"900001.sst": 100 << 30, "900002.sst": 1 << 20} {
		path := filepath.Join(oldest, name)
		if err := errors.Join(os.WriteFile(path, nil, 0o600), os.Truncate(path, size)); err != nil {
			t.Fatal(err)
		}
	}
	return oldest
}

func TestWhatARoutineSnapshotReplacesStaysOpenUntil(t *testing.T) {
	for name, end := range map[string]func(*testing.T, *Node, *testDisk, string){
		"the disk runs low": func(t *testing.T, _ *Node, d *testDisk, oldest string) {
			d.free.Store(2*minFree - 1)
			waitFor(t, func() bool { return !keepsRemoved(oldest) })
		},
		"erased content is purged": func(t *testing.T, n *Node, _ *testDisk, _ string) {
			erasure := &assertion.Erasure{ID: "erasure", Reason: "on request", Claims: write(t, n, 100, 1)}
			result, err := n.Write(t.Context(), cluster.Caller{}, erasure)
			if err != nil {
				t.Fatal(err)
			}
			waitFor(t, func() bool { return n.storage.fsm.Purged() && firstEntry(t, n) > result.Index })
		},
		"the node stops": func(_ *testing.T, n *Node, _ *testDisk, _ string) {
			n.cancel()
			n.loops.Wait()
		},
	} {
		t.Run(name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				disk := new(testDisk)
				disk.free.Store(100 * minFree)
				n := startCluster(t, 1, func(_ int, cfg *Config) {
					cfg.SnapshotInterval, cfg.disk, cfg.MinFreeDisk = time.Hour, disk, minFree
				}).nodes[0]
				writeAndSnapshot(t, n, 0)
				writeAndSnapshot(t, n, 10)
				write(t, n, 20, 1)
				oldest := enlargeOldestSnapshot(t, n)
				if err := n.snapshots.takeRoutineSnapshot(); err != nil || !keepsRemoved(oldest) {
					t.Fatalf("%v; removed files are open: %t", err, keepsRemoved(oldest))
				}
				end(t, n, disk, oldest)
				if keepsRemoved(oldest) {
					t.Error("removed files are still open")
				}
			})
		})
	}
}
