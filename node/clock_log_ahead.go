package node

import (
	"fmt"
	"time"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
)

// If the cluster's clock was ahead and has been corrected, the log's time stands still until real time has caught up.
// Say that a write at 10:00 was dated 12:00. A write at 10:05 is then committed "at 12:00" too, and the state that was
// known at 10:10 would lack both. So a commit is sound only if its time had come when the log was found to be ahead,
// and no read goes by a later commit time.

// logAhead returns by how many seconds the log's time is ahead of the cluster's clock, or 0. While that is more
// than clockBound, soundUntil is the latest time that a sound commit can have, and otherwise it is 0.
func (c *clusterClock) logAhead(logTime uint64) (seconds, soundUntil uint64) {
	now := uint64(max(c.correctedNow().Unix(), 1))
	seconds = logTime - min(logTime, now)
	if seconds <= uint64(clockBound/time.Second) {
		return seconds, 0
	}

	// A clock that was ahead for long has dated commits with the times that are passing now.
	c.logAheadSince.CompareAndSwap(0, now)
	if since := c.logAheadSince.Load(); since != 0 {
		return seconds, min(since, now)
	}
	return seconds, now
}

// watchLogTime notices when the log's time gets ahead of the clock, and when that ends.
func (c *clusterClock) watchLogTime() {
	seconds, soundUntil := c.logAhead(c.committedAt())
	isAhead := soundUntil != 0
	if !isAhead {
		c.logAheadSince.Store(0)
	}
	if c.toldLogAhead.Swap(isAhead) == isAhead {
		return
	}

	if isAhead {
		c.log.Warn("the log's time is ahead of the clock, so recent commit times cannot be asked for: see docs/runbooks/clock.md", "seconds", seconds)
	} else {
		c.log.Info("the log's time is no longer ahead of the clock")
	}
}

// checkCommitTime returns ErrLogAhead if the commit times in a view do not tell what was committed by a time.
func (c *clusterClock) checkCommitTime(view *index.View, at uint64) error {
	logTime := view.Applied().CommittedAt
	_, soundUntil := c.logAhead(logTime)
	if soundUntil == 0 {
		return nil
	}

	sound, err := view.LastCommitBy(soundUntil)
	if err != nil {
		return fmt.Errorf("%w: %w", cluster.ErrFailed, err)
	}
	if at <= sound {
		return nil
	}

	date := func(at uint64) string { return time.Unix(int64(at), 0).UTC().Format(time.RFC3339) }
	if sound == 0 {
		return fmt.Errorf("%w: it is %s, and no commit has a sound time", cluster.ErrLogAhead, date(logTime))
	}
	return fmt.Errorf("%w: it is %s, and the last commit with a sound time is that of %s (%d)", cluster.ErrLogAhead, date(logTime), date(sound), sound)
}
