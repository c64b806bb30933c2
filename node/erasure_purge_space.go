package node

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/text/bytesize"
)

// reserveShare is the part of the minimum of free space that a purge leaves to the raft log: a quarter. It may
// use the rest for a moment, because on a low disk the purge is what brings space back.
const reserveShare = 4

// makeRoomForCopy compacts the index if a copy of it would make the disk low, and then asks for room for what
// is left. It compacts once for each purge, since that costs as much as the copy.
func (p *purge) makeRoomForCopy(ctx context.Context) error {
	free, known := p.disk.FreeNow()
	if !known || free >= p.cfg.MinFreeDisk && free-p.cfg.MinFreeDisk >= liveBytes(p.fsm) {
		return nil
	}

	release := p.snapshots.reclaimSpace
	if p.compacted {
		release = p.snapshots.releaseOldTables // a read or a transfer may have held some
	}
	err := release(ctx)
	if errors.Is(err, fsm.ErrReplaying) {
		return fmt.Errorf("%w for a leader", errPurgeWaits)
	}
	if errors.Is(err, cluster.ErrDiskSpace) && p.spaceForCopy(p.fsm) == nil {
		return nil // the copy fits without the compaction
	}
	if err != nil {
		return err
	}
	p.compacted = true

	return p.spaceForCopy(p.fsm)
}

// spaceForCopy keeps a purge from filling the disks of all nodes at once.
func (p *purge) spaceForCopy(state *fsm.FSM) error {
	return p.spaceFor("a copy of the index", liveBytes(state))
}

// spaceFor returns ErrDiskSpace unless so many bytes can be written without touching the reserve.
func (p *purge) spaceFor(what string, bytes uint64) error {
	needed := bytes + p.cfg.MinFreeDisk/reserveShare
	free, known := p.disk.FreeNow()
	if known && free < needed {
		return fmt.Errorf("%w: %s needs %s, and %s are free", cluster.ErrDiskSpace, what, bytesize.Text(int64(needed)), bytesize.Text(int64(free)))
	}
	return nil
}

func liveBytes(state *fsm.FSM) uint64 {
	metrics := state.Metrics()
	if metrics == nil {
		return 0
	}
	return index.LiveBytes(metrics)
}

// whileDiskIsFine ends a copy, and so frees its space, when the disk fails or only the reserve is left.
func (p *purge) whileDiskIsFine(ctx context.Context) (context.Context, func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	var watch sync.WaitGroup
	watch.Go(func() {
		var trouble error
		p.waitUntil(ctx, func() bool {
			trouble = p.disk.Err()
			if trouble == nil {
				trouble = p.spaceFor("the rest of the copy", 0)
			}
			return trouble != nil
		})
		cancel(trouble)
	})
	return ctx, func() {
		cancel(nil)
		watch.Wait()
	}
}
