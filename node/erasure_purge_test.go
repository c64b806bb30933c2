package node

import (
	"encoding/hex"
	"errors"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// stateDisk is a disk of some size that holds only the state folder of a node.
type stateDisk struct {
	testDisk
	dir  string
	size atomic.Uint64
}

// Space implements disk.Disk.
func (d *stateDisk) Space() (free, size uint64, err error) {
	size = d.size.Load()
	return size - min(d.used(), size), size, nil
}

// used counts a file once, however many links it has.
func (d *stateDisk) used() (bytes uint64) {
	var seen []fs.FileInfo
	_ = filepath.Walk(d.dir, func(_ string, file fs.FileInfo, err error) error {
		if err == nil && !slices.ContainsFunc(seen, func(other fs.FileInfo) bool { return os.SameFile(file, other) }) {
			seen = append(seen, file)
			bytes += uint64(file.Size())
		}
		return nil // files come and go meanwhile
	})
	return bytes
}

func erase(t *testing.T, n *Node, claims ...assertion.Hash) {
	t.Helper()
	if _, err := n.Write(t.Context(), cluster.Caller{}, &assertion.Erasure{ID: claims[0].Short(), Reason: "asked", Claims: claims}); err != nil {
		t.Fatal(err)
	}
}

func waitPurged(t *testing.T, n *Node) {
	t.Helper()
	waitFor(t, func() bool { report := n.purger.purgeReport(); return report.Index > 0 && len(report.Remaining) == 0 })
}

func TestAnErasureGivesALowDiskItsSpaceBack(t *testing.T) {
	const claims, minimum = 200, 512 << 10
	sim.Run(t, func(t *testing.T) {
		disk := new(stateDisk)
		disk.size.Store(1 << 30)
		n := startCluster(t, 1, func(_ int, cfg *Config) {
			disk.dir = filepath.Join(cfg.DataDir, "state")
			cfg.disk, cfg.MinFreeDisk = disk, minimum
		}).nodes[0]

		var hashes []assertion.Hash
		random, noise := rand.NewChaCha8([32]byte{}), make([]byte, 8<<10)
		for i := range claims {
			_, _ = random.Read(noise) // it never fails
			claim := claimtest.Claim(i)
			claim.Object = assertion.Text(hex.EncodeToString(noise))
			hashes = append(hashes, claim.ContentHash())
			if _, err := n.Write(t.Context(), cluster.Caller{}, claim); err != nil {
				t.Fatal(err)
			}
		}
		if err := n.snapshots.reclaimSpace(t.Context()); err != nil {
			t.Fatal(err)
		}
		disk.size.Store(disk.used() + minimum*3/4)
		waitFor(t, func() bool { return n.space.refusesForSpace() != nil })

		// Writes resume, although what is left is too large for a copy.
		erase(t, n, hashes[:claims/5]...)
		waitFor(t, func() bool { return n.purger.purgeReport().Blocked && n.space.refusesForSpace() == nil })
		if left := strings.Join(n.purger.purgeReport().Remaining, "\n"); !strings.Contains(left, "a copy of the index needs") {
			t.Errorf("the purge is blocked by %q", left)
		}
		if gathered(t, n)["stemedb_purge_blocked"] != 1 {
			t.Error("the metrics show no blocked purge")
		}

		erase(t, n, hashes[claims/5:claims-1]...)
		waitPurged(t, n)
		write(t, n, claims, 1)
		mustHold(t, n, cluster.Consistency{}, hashes[claims-1:])
	})
}

func TestCompactingWaitsWhileABackupKeepsTheOldTables(t *testing.T) {
	const minimum = 1 << 20
	sim.Run(t, func(t *testing.T) {
		disk := new(stateDisk)
		disk.size.Store(1 << 30)
		n := startCluster(t, 1, func(_ int, cfg *Config) {
			disk.dir = filepath.Join(cfg.DataDir, "state")
			cfg.disk, cfg.MinFreeDisk = disk, minimum
		}).nodes[0]
		write(t, n, 0, 50)

		running, err := n.Backup(t.Context(), BackupRequest{Kind: backup.Full})
		if err != nil {
			t.Fatal(err)
		}
		used := disk.used()
		disk.size.Store(used + minimum/10)

		p := &purge{purger: &n.purger}
		if err := p.makeRoomForCopy(t.Context()); !errors.Is(err, cluster.ErrDiskSpace) || p.compacted || disk.used() > used {
			t.Errorf("beside a backup: %v, compacted: %v, and %d bytes grew to %d", err, p.compacted, used, disk.used())
		}

		if err := running.Close(); err != nil {
			t.Fatal(err)
		}
		if err := n.snapshots.reclaimSpace(t.Context()); err != nil {
			t.Errorf("after the backup, with a tenth of the minimum free: %v", err)
		}
	})
}
