package node

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/timing"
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

// scrub is the loop behind that. It begins at once, and does not rest, where damage was
// met in a snapshot: somebody waits for that.
func (n *Node) scrub() {
	for {
		rest := scrubRest
		select {
		case <-time.After(scrubInterval/2 + rand.N(scrubInterval)):
		case <-n.scrubNow:
			rest = 0
		case <-n.ctx.Done():
			return
		}
		began := time.Now()
		if err := n.scrubOnce(n.ctx, rest); err != nil && n.ctx.Err() == nil {
			n.log.Warn("the data was not read to its end", "error", err)
			continue
		}
		n.log.Info("all data was read", "took", time.Since(began).Round(time.Second).String())
	}
}

// snapshotDamaged notes that a snapshot is damaged. It returns at once.
func (n *Node) snapshotDamaged(err error) {
	n.countDamage(damagedSnapshot)
	n.log.Error("the disk has damaged a snapshot: the node takes another one if its state is whole", "error", err)
	select {
	case n.scrubNow <- struct{}{}:
	default:
	}
}

// scrubOnce reads the state, the newest snapshot and the log. Damage in the state or the
// log makes the node start over, which repairs them; a damaged snapshot is replaced.
func (n *Node) scrubOnce(ctx context.Context, rest int) error {
	err := n.fsm.Verify(ctx, rest)
	if errors.Is(err, fsm.ErrDamagedSnapshot) {
		err = n.takeSnapshot(ctx)
	}
	if err != nil {
		return err
	}
	first, last, err := n.logs.Bounds()
	if err != nil {
		return fmt.Errorf("read the raft log: %w", err)
	}
	began := time.Now()
	for at := first; at <= last && at > 0; at++ {
		err := n.logs.GetLog(at, new(raft.Log))
		if first, _, gone := n.logs.Bounds(); err != nil && gone == nil && at < first { // a snapshot let it go
			continue
		}
		if err != nil && (!errors.Is(err, raftlog.ErrDamaged) || n.restartIfEntryNeeded(at, err)) {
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
