package node

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/jobs"
	"github.com/stemedb/stemedb/tests/testkit/logtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// waitBackedUp waits until the last backup in a store has so many claims, and returns all backups.
func waitBackedUp(t *testing.T, store backup.Store, claims uint64) (all []backup.Found) {
	t.Helper()
	waitFor(t, func() bool {
		all, _ = backup.List(t.Context(), store)
		return len(all) > 0 && all[len(all)-1].Err == nil && all[len(all)-1].Metadata.AssertionCount == claims
	})
	return all
}

func TestLogBackupsOutlastAnOutageAndTheirLeader(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		dir := filepath.Join(t.TempDir(), "backups")
		store := backup.Folder(dir)
		c := startCluster(t, 3, func(_ int, cfg *Config) {
			cfg.TrailingLogs = 1
			cfg.MinFreeDisk = 0
			cfg.Backups = jobs.BackupSchedule{Store: store, Interval: time.Hour, LogInterval: time.Second, Keep: 2}
		})
		write(t, c.leader(), 0, 1)
		waitBackedUp(t, store, 1)

		if err := errors.Join(os.Rename(dir, dir+".away"), os.WriteFile(dir, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
		waitFor(t, func() bool { return c.leader().backups.Status().LastError != "" })
		for i, n := range c.nodes {
			writeAndSnapshot(t, n, 10*(i+1))
		}
		c.halt(c.number(c.leader()))
		if err := errors.Join(os.Remove(dir), os.Rename(dir+".away", dir)); err != nil {
			t.Fatal(err)
		}

		all := waitBackedUp(t, store, 16)
		if newest := backup.NewestFull(all, all[0].Metadata.ClusterID); newest.Name != all[0].Name {
			t.Errorf("%s stands in for a log backup", newest.Name)
		}
		waitFor(t, func() bool { return c.leader().backups.Status().LastError == "" })
		writeAndSnapshot(t, c.leader(), 100)
		if first := firstEntry(t, c.leader()); first <= all[0].Metadata.Index {
			t.Errorf("the log still begins with entry %d", first)
		}
	})
}

func TestOnlyACutLogLeavesAGapBetweenScheduledBackups(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		store := backup.Folder(t.TempDir())
		disk := new(testDisk)
		disk.free.Store(2*minFree - 1)
		n := startCluster(t, 1, func(_ int, cfg *Config) {
			cfg.TrailingLogs, cfg.disk, cfg.MinFreeDisk = 1, disk, minFree
			cfg.Backups = jobs.BackupSchedule{Store: store, Interval: 9 * time.Second, LogInterval: 2 * time.Second, Keep: 5}
		}).nodes[0]
		write(t, n, 0, 1)
		waitBackedUp(t, store, 1)

		writeAndSnapshot(t, n, 1)
		all := waitBackedUp(t, store, 6)
		if last := all[len(all)-1]; !last.Extra {
			t.Fatalf("after the log was cut came %+v", last.Metadata)
		}

		for claims := 6; backup.NewestFull(all, n.ClusterID()).Extra || all[len(all)-1].Metadata.Kind == backup.Full; claims++ {
			write(t, n, claims, 1)
			all = waitBackedUp(t, store, uint64(claims+1))
		}
		if windows := backup.Windows(all); len(windows) != 2 {
			t.Errorf("the windows are %+v, want one on each side of the cut", windows)
		}
	})
}

func TestTheLogIsKeptOnceALogBackupWasAskedFor(t *testing.T) {
	const limit = 512 << 10
	for name, end := range map[string]func(*testing.T, *Node, *testDisk){
		"until the disk is about to run low": func(_ *testing.T, _ *Node, d *testDisk) { d.free.Store(2*minFree - 1) },
		"until it exceeds its bytes": func(t *testing.T, n *Node, _ *testDisk) {
			kept := firstEntry(t, n)
			for i := 100; logBytes(t, n) < limit*5/4 && firstEntry(t, n) == kept; i += 50 {
				write(t, n, i, 50)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			logtest.EachKind(t, func(t *testing.T, kind string) {
				sim.Run(t, func(t *testing.T) {
					disk := new(testDisk)
					disk.free.Store(10 * minFree)
					n := startCluster(t, 1, func(_ int, cfg *Config) {
						cfg.LogStore, cfg.LogSegmentBytes, cfg.LogBytes = kind, 32<<10, limit
						cfg.TrailingLogs, cfg.SnapshotInterval, cfg.disk, cfg.MinFreeDisk = 1, time.Second, disk, minFree
					}).nodes[0]
					writeAndSnapshot(t, n, 0)
					if _, err := n.Backup(t.Context(), BackupRequest{Kind: backup.Log, After: 1}); !errors.Is(err, cluster.ErrLogGap) {
						t.Fatalf("the first log backup: %v", err)
					}

					kept := firstEntry(t, n)
					writeAndSnapshot(t, n, 10)
					for i := 10_000; logBytes(t, n) < limit*3/4; i += 20 {
						write(t, n, i, 20)
					}
					writeAndSnapshot(t, n, 20)
					if first := firstEntry(t, n); first != kept {
						t.Fatalf("the log begins with entry %d, want %d", first, kept)
					}

					end(t, n, disk)
					waitFor(t, func() bool { return firstEntry(t, n) > kept })
					if left := n.storage.logs.BytesAfter(0); left > limit/2 {
						t.Errorf("%d bytes of entries are left", left)
					}
				})
			})
		})
	}
}

func TestWhatTheActOfALogBackupVouchesFor(t *testing.T) {
	for detail, want := range map[string]uint64{
		"at log index 20, scheduled": 20, "at log index 20, continuing 10": 10, "at log index 20": 20, "for the next log backup": 0, "": 0,
	} {
		if got := storedThrough(&assertion.Act{Detail: detail}); got != want {
			t.Errorf("%q: %d, want %d", detail, got, want)
		}
	}
}
