package node

import (
	"errors"
	"time"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// Writes bring about the compactions and snapshots that give the space of expired claims back. A node does that by
// itself where there are no writes: on a low disk, and in an idle cluster, whose backups would otherwise not shrink.

const (
	// expiredInterval is how often a node looks at its disk while it has expired claims in its files.
	expiredInterval = 500 * time.Millisecond
	// idleLooks is for how many looks nothing must have been stored or removed until a cluster counts as idle.
	idleLooks = 10
	// Compacting is worth its cost once a claim has expired for every leftPerExpired that are left. leavesPerClaim
	// leaves of the tree take about as much space as a claim, and fewer than leastExpired claims are not worth it.
	leftPerExpired = 4
	leavesPerClaim = 15
	leastExpired   = 1024
	// restPerReclaim is how many times as long as it took a node waits before it reclaims space again. Otherwise one
	// whose disk stays low beside a steady expiry would do nothing but compact.
	restPerReclaim = 3
	// restAfterFailure is the pause after an attempt that has failed, as it does while a backup holds the tables.
	restAfterFailure = 5 * time.Second
)

// expiryCounts are the claims that have expired and that are left, and all records that were ever stored.
type expiryCounts struct{ expired, left, leaves uint64 }

// expiredSpace is what a node remembers of giving back the space of expired claims.
type expiredSpace struct {
	// seen are the counts at the last look, and unchanged is for how many looks they have been the same.
	seen      expiryCounts
	unchanged int
	// atStart is how many claims had expired at the first look, and reclaimed how many when the node last compacted.
	atStart, reclaimed uint64
	restUntil          time.Time
}

// look takes in the present counts. It reports whether to compact now, and whether expiry is at work.
func (e *expiredSpace) look(now expiryCounts, low bool) (compact, expiring bool) {
	if e.seen == (expiryCounts{}) {
		e.atStart = now.expired
	}
	expiring = now.expired != e.seen.expired

	e.unchanged++
	if now != e.seen {
		e.seen, e.unchanged = now, 0
	}

	worthIt := func(since uint64) bool {
		fresh := now.expired - min(now.expired, since)
		return fresh >= leastExpired && fresh*leftPerExpired >= now.left+now.leaves/leavesPerClaim
	}
	if low {
		return now.expired > e.reclaimed && !expiring || worthIt(e.reclaimed), expiring
	}
	return e.unchanged >= idleLooks && worthIt(max(e.reclaimed, e.atStart)), expiring
}

// keepReclaimingExpired gives the space of expired claims back, until the node stops.
func (s *snapshotter) keepReclaimingExpired() {
	var space expiredSpace
	failing := false
	for timing.Sleep(s.ctx, expiredInterval) == nil {
		if s.disk.Err() != nil { // a look at the files may hang like the disk
			continue
		}

		applied := s.fsm.AppliedIndex()
		err := s.reclaimExpired(&space)
		if err != nil && !failing && s.ctx.Err() == nil && space.seen.expired > 0 && !errors.Is(err, fsm.ErrReplaying) {
			s.log.Warn("the space of expired claims was not given back; it is tried again", "error", err)
		}
		failing = err != nil

		if space.seen.expired == space.reclaimed { // so that an idle node does not wake up
			_ = s.fsm.WaitApplied(s.ctx, applied+1) // the loop looks at the context
		}
	}
}

func (s *snapshotter) reclaimExpired(space *expiredSpace) error {
	view, err := s.fsm.View()
	if err != nil {
		return err
	}
	counts := expiryCounts{view.Expiry().Expired, view.Count(), view.TreeSize()}
	if err := view.Close(); err != nil {
		return err
	}

	disk, began := s.disk.View(), time.Now()
	compact, expiring := space.look(counts, disk.Low)
	switch {
	case compact && !began.Before(space.restUntil):
		if err := s.reclaimSpace(s.ctx); err != nil {
			space.restUntil = time.Now().Add(restAfterFailure)
			return err
		}
		space.reclaimed, space.restUntil = counts.expired, time.Now().Add(restPerReclaim*time.Since(began))
	case expiring && s.nearlyFull():
		return s.releaseOldTables(s.ctx) // Pebble compacts by itself meanwhile, and the snapshots keep what it replaces
	}
	return nil
}
