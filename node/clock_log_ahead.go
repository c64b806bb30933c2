package node

import (
	"fmt"
	"time"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/raftlog"
)

// If the cluster's clock was ahead and has been corrected, the log's time stands still until real time has caught up.
// Say that a write at 10:00 was dated 12:00. A write at 10:05 is then committed "at 12:00" too, and the state that was
// known at 10:10 would lack both. So a commit is sound only if its time had come when the log was found to be ahead,
// and no read goes by a later commit time.

// logAhead returns by how many seconds the log's time is ahead of the cluster's clock, or 0. While that is more
// than clockBound, soundUntil is the latest time that a sound commit can have, and otherwise it is 0.
func (c *clusterClock) logAhead(logTime uint64) (seconds, soundUntil uint64) {
	// The leader's clock may be clockBound ahead of the cluster's time, so this node's own error must not be added.
	own := c.cfg.Now()
	now := uint64(max(own.Add(-c.judgeClock(own).ahead).Unix(), 1))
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
	logTime := c.committedAt()
	seconds, soundUntil := c.logAhead(logTime)
	isAhead := soundUntil != 0

	// After a restart, the state may still lack the entries that were found to be ahead.
	hasThoseEntries := logTime > c.logAheadSince.Load()+uint64(clockBound/time.Second)
	if !isAhead && hasThoseEntries {
		c.logAheadSince.Store(0)
	}
	c.saveLogAhead()

	if c.toldLogAhead.Swap(isAhead) == isAhead {
		return
	}

	if isAhead {
		c.log.Warn("the log's time is ahead of the clock, so recent commit times cannot be asked for: see docs/runbooks/clock.md", "seconds", seconds)
	} else {
		c.log.Info("the log's time is no longer ahead of the clock")
	}
}

// loadLogAhead reads when an earlier process found the log's time to be ahead. Otherwise the commits whose wrong
// dates have come since then would count as sound.
func (c *clusterClock) loadLogAhead() {
	since, err := c.logs.GetUint64([]byte(raftlog.KeyLogAhead))
	if err != nil {
		c.log.Warn("cannot read since when the log's time is ahead of the clock", "error", err)
		return
	}

	c.logAheadSince.Store(since)
	c.savedLogAheadSince.Store(since)
}

// saveLogAhead stores logAheadSince if it has changed. If that fails, the next call tries again.
func (c *clusterClock) saveLogAhead() {
	since := c.logAheadSince.Load()
	if since == c.savedLogAheadSince.Load() {
		return
	}

	if err := c.logs.SetUint64([]byte(raftlog.KeyLogAhead), since); err != nil {
		c.log.Warn("cannot store since when the log's time is ahead of the clock", "error", err)
		return
	}
	c.savedLogAheadSince.Store(since)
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
