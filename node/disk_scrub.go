package node

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/raftlog"
)

// A disk also damages what nobody reads, and a second damage may hit the copy that the
// first one is to be repaired with. So each node reads everything now and then.

const (
	// scrubInterval is how often, scrubRest for how many times as long as it reads a
	// node rests in between.
	scrubInterval = 24 * time.Hour
	scrubRest     = 19
	// scrubbedAtOnce is how many entries of the log are read without a rest.
	scrubbedAtOnce = 1024
)

// scrubber reads all of the node's data about once a day, to find damage early.
type scrubber struct {
	*nodeInfo
	logs *raftlog.Store
	fsm  *fsm.FSM

	snapshots interface {
		takeSnapshot(ctx context.Context) error
	}
	storage interface {
		damagedSnapshots() <-chan struct{}
		restartIfEntryNeeded(entry uint64, damage error) bool
	}
}

// scrub is the loop behind that. It begins at once, and does not rest, where damage was
// met in a snapshot: somebody waits for that.
func (s *scrubber) scrub() {
	for {
		rest := scrubRest
		select {
		case <-time.After(scrubInterval/2 + rand.N(scrubInterval)):
		case <-s.storage.damagedSnapshots():
			rest = 0
		case <-s.ctx.Done():
			return
		}
		began := time.Now()
		if err := s.scrubOnce(s.ctx, rest); err != nil && s.ctx.Err() == nil {
			s.log.Warn("the data was not read to its end", "error", err)
			continue
		}
		s.log.Info("all data was read", "took", time.Since(began).Round(time.Second).String())
	}
}

// scrubOnce reads the state, the newest snapshot and the log. Damage in the state or the
// log makes the node start over, which repairs them; a damaged snapshot is replaced.
func (s *scrubber) scrubOnce(ctx context.Context, rest int) error {
	err := s.fsm.Verify(ctx, rest)
	if errors.Is(err, fsm.ErrDamagedSnapshot) {
		err = s.snapshots.takeSnapshot(ctx)
	}
	if err != nil {
		return err
	}
	first, last, err := s.logs.Bounds()
	if err != nil {
		return fmt.Errorf("read the raft log: %w", err)
	}
	began := time.Now()
	for at := first; at <= last && at > 0; at++ {
		err := s.logs.GetLog(at, new(raft.Log))
		if first, _, gone := s.logs.Bounds(); err != nil && gone == nil && at < first { // a snapshot let it go
			continue
		}
		if err != nil && (!errors.Is(err, raftlog.ErrDamaged) || s.storage.restartIfEntryNeeded(at, err)) {
			return err
		}
		if at%scrubbedAtOnce != 0 {
			continue
		}
		if err := timing.Sleep(ctx, time.Duration(rest)*time.Since(began)); err != nil {
			return err
		}
		began = time.Now()
	}
	return nil
}
