package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/jobs"
	"github.com/stemedb/stemedb/tests/testkit/logtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/suite"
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

// hangingStore takes no further backups once it is told to hang.
type hangingStore struct {
	backup.Store
	hangs   atomic.Bool
	release chan struct{}
}

func (s *hangingStore) Create(ctx context.Context, at time.Time) (backup.Destination, error) {
	if s.hangs.Load() {
		<-s.release
	}
	return s.Store.Create(ctx, at)
}

// backedUpCluster has three claims in a full backup, and takes a log backup only once an hour.
func backedUpCluster(t *testing.T, store backup.Store) (leader *Node, claims []assertion.Hash) {
	c := startCluster(t, 3, func(_ int, cfg *Config) {
		cfg.MinFreeDisk = 0
		cfg.Backups = jobs.BackupSchedule{Store: store, Interval: 24 * time.Hour, LogInterval: time.Hour, Keep: 2}
	})
	leader = c.leader()
	waitBackedUp(t, store, 0)
	claims = write(t, leader, 0, 3)
	if err := leader.backups.SaveLog(t.Context()); err != nil {
		t.Fatal(err)
	}
	return leader, claims
}

// waitExtraBackup waits until the purge is over, and the only extra backup in the store is one that follows it.
func waitExtraBackup(t *testing.T, n *Node, store backup.Store) {
	t.Helper()
	waitPurged(t, n)
	waitFor(t, func() bool {
		all, _ := backup.List(t.Context(), store)
		extras := slices.DeleteFunc(all, func(f backup.Found) bool { return !f.Extra })
		return len(extras) == 1 && extras[0].Metadata.PurgedIndex == n.storage.PurgeIndex()
	})
}

func TestAnErasureLeavesAGapOnlyIfTheLogHoldsWhatItErases(t *testing.T) {
	for name, test := range map[string]struct {
		erasesRecent bool
		windows      int
	}{"backed-up claims": {false, 1}, "a claim since the last backup": {true, 2}} {
		t.Run(name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				store := backup.Folder(t.TempDir())
				n, claims := backedUpCluster(t, store)
				for i, claim := range claims {
					recent := write(t, n, 10+i, 1)
					if test.erasesRecent && i == len(claims)-1 {
						claim = recent[0]
					}
					erase(t, n, claim)
					waitExtraBackup(t, n, store)
				}

				write(t, n, 20, 1)
				if err := n.backups.SaveLog(t.Context()); err != nil {
					t.Fatal(err)
				}
				if windows := backup.Windows(waitBackedUp(t, store, 4)); len(windows) != test.windows {
					t.Errorf("the windows are %+v, want %d", windows, test.windows)
				}
			})
		})
	}
}

func TestAPurgeDoesNotWaitForAStoreThatHangs(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		store := &hangingStore{Store: backup.Folder(t.TempDir()), release: make(chan struct{})}
		defer close(store.release)
		n, claims := backedUpCluster(t, store)

		store.hangs.Store(true)
		erase(t, n, claims[0])
		waitPurged(t, n)
	})
}

func TestTheLogIsKeptOnceALogBackupWasAskedFor(t *testing.T) {
	suite.SlowRace(t)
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
		"at log index 20, continuing 99999999999999999999": 0, "at log index 2x": 0,
	} {
		if got := storedThrough(&assertion.AuditEvent{Detail: detail}); got != want {
			t.Errorf("%q: %d, want %d", detail, got, want)
		}
	}
}

func TestASlowLogBackupGoesOnUntilThePurgeCutsTheLog(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		store := &hangingStore{Store: backup.Folder(t.TempDir()), release: make(chan struct{})}
		n, _ := backedUpCluster(t, store)
		before, err := backup.List(t.Context(), store)
		if err != nil {
			t.Fatal(err)
		}

		write(t, n, 10, 1)
		store.hangs.Store(true)
		p := &purge{purger: &n.purger, index: n.purger.fsm.AppliedIndex()}
		p.backUpLog(t.Context())
		close(store.release)
		p.logBackups.Wait()

		if after, err := backup.List(t.Context(), store); err != nil || len(after) != len(before)+1 {
			t.Errorf("%d backups (%v), want %d", len(after), err, len(before)+1)
		}
	})
}
