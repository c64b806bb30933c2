package node

import (
	"errors"
	"time"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/timing"
)

const (
	// expiredInterval is how often a node with a low disk looks whether claims have expired.
	expiredInterval = 500 * time.Millisecond
	// While expiry is behind, space is reclaimed each time that one claim has expired for so many that are left.
	leftPerExpired = 4
	// restPerReclaim is how many times as long as it took a node waits before it reclaims space again. Otherwise one
	// whose disk stays low beside a steady expiry would do nothing but compact.
	restPerReclaim = 3
)

// expiredSpace is what a node remembers of giving back the space of expired claims.
type expiredSpace struct {
	// seen is how many claims had expired at the last look, and reclaimed how many when it last compacted.
	seen, reclaimed uint64
	restUntil       time.Time
}

// keepReclaimingExpired gives the space of expired claims back while the disk is low. At other times, the compactions
// and snapshots that writes bring about do that.
func (s *snapshotter) keepReclaimingExpired() {
	var space expiredSpace
	failing := false
	for range timing.Ticks(s.ctx, expiredInterval) {
		if !s.disk.View().Low {
			continue
		}

		err := s.reclaimExpired(&space)
		if err != nil && !failing && s.ctx.Err() == nil && !errors.Is(err, fsm.ErrReplaying) {
			s.log.Warn("the space of expired claims was not given back; it is tried again", "error", err)
		}
		failing = err != nil
	}
}

func (s *snapshotter) reclaimExpired(space *expiredSpace) error {
	view, err := s.fsm.View()
	if err != nil {
		return err
	}
	expired, left := view.Expiry().Expired, view.Count()
	if err := view.Close(); err != nil {
		return err
	}

	fresh, atRest := expired-min(expired, space.reclaimed), expired == space.seen
	space.seen = expired
	if fresh == 0 || s.disk.Err() != nil {
		return nil
	}

	began := time.Now()
	if began.Before(space.restUntil) || !atRest && fresh*leftPerExpired < left {
		// Pebble compacts by itself meanwhile, and the snapshots keep all the tables that it replaces.
		if !atRest && s.disk.View().Free < s.cfg.MinFreeDisk/2 {
			return s.releaseOldTables(s.ctx)
		}
		return nil
	}

	if err := s.reclaimSpace(s.ctx); err != nil {
		return err
	}
	space.reclaimed, space.restUntil = expired, time.Now().Add(restPerReclaim*time.Since(began))
	return nil
}
