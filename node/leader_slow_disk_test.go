package node

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// slowDisk delays probes and appends by a time that a test sets.
type slowDisk struct {
	testDisk

	delay atomic.Int64
}

func (d *slowDisk) sync() error {
	time.Sleep(time.Duration(d.delay.Load()))
	return nil
}

// Probe implements disk.Disk.
func (d *slowDisk) Probe(int) error { return d.sync() }

func TestALeaderWithSlowSyncsHandsOverOnce(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		disks := make([]slowDisk, 3)
		c := startCluster(t, 3, func(i int, cfg *Config) {
			cfg.disk, cfg.beforeAppend, cfg.slowSyncPatience = &disks[i], disks[i].sync, time.Millisecond
			cfg.NoFsync, cfg.MinFreeDisk = true, 0
		})
		slow := c.leader()
		disks[c.number(slow)].delay.Store(int64(500 * time.Millisecond))
		hashes := write(t, slow, 0, 1)
		// The leader's main loop is in a sync for most of the time.
		waitFor(t, func() bool {
			hashes = append(hashes, write(t, slow, len(hashes), 1)...)
			return slow.syncs.report().SinceHandover > 0
		})
		c.waitReady()
		successor := c.leader()
		if successor == slow {
			t.Fatal("the node with the slow disk leads again")
		}
		mustHold(t, successor, cluster.Consistency{}, hashes)

		// The successor has heard of the handover, which keeps it from making the next one.
		waitFor(t, func() bool { return successor.syncs.report().SinceHandover > 0 })
		// If it stops, it passes over the slow voter.
		waitFor(t, func() bool {
			next, found := successor.handover.bestSuccessor()
			return found && string(next.ID) != slow.member && successor.syncs.voters.Slow(time.Now(), slow.member, otherVoters(successor.consensus.servers(), successor.member))
		})
	})
}

func TestElectionsWaitForSlowDisks(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		disks := make([]slowDisk, 3)
		c := startCluster(t, 3, func(i int, cfg *Config) {
			cfg.disk, cfg.NoFsync, cfg.MinFreeDisk = &disks[i], true, 0
			disks[i].delay.Store(int64(400 * time.Millisecond))
		})
		for _, n := range c.nodes {
			waitFor(t, func() bool { return n.raft.ReloadableConfig().ElectionTimeout >= syncsPerVote*400*time.Millisecond })
		}
	})
}
