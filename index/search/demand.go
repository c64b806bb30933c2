package search

import (
	"context"
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
)

// An index that is started with Config.OnDemand is dormant: it opens no file and reads nothing
// until somebody needs it. From then on it follows the store like any other.

// failuresToGiveUp is how often the index may start over while Complete waits for it.
const failuresToGiveUp = 3

// Need makes a dormant index follow the store, and returns at once. Waiting for the index does that too.
func (x *Index) Need() {
	if x.Dormant() {
		x.waking.Lock()
		defer x.waking.Unlock()
		if x.Dormant() {
			close(x.needed)
		}
	}
}

// Dormant reports whether the index is still waiting for somebody to need it.
func (x *Index) Dormant() bool {
	if x == nil || x.needed == nil {
		return false
	}
	select {
	case <-x.needed:
		return false
	default:
		return true
	}
}

// Complete waits until the index is built and has reached a log index that the store has applied.
// It returns ErrUnavailable if the index keeps failing, cluster.ErrDiskSpace if it is waiting for space,
// and nil at once if it is switched off.
func (x *Index) Complete(ctx context.Context, logIndex uint64) error {
	if x == nil {
		return nil
	}
	for before := x.failures.Load(); x.failures.Load() < before+failuresToGiveUp; {
		briefly, cancel := context.WithTimeout(ctx, lookEvery)
		reached := x.await(briefly, logIndex, false)
		cancel()
		if reached {
			return nil
		}
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := x.store.DiskTrouble(); errors.Is(err, cluster.ErrDiskSpace) {
			return err
		}
	}
	return fmt.Errorf("%w: it fails again and again, and the node's log says why", ErrUnavailable)
}

// Progress says how many of the store's claims were indexed since the start; total is 0 until the first
// batch begins. An index that only has to catch up is complete before done reaches total.
func (x *Index) Progress() (done, total uint64) {
	if x == nil {
		return 0, 0
	}
	total = x.claimsStored.Load()
	return min(x.claimsRead.Load(), total), total
}

// purgeDormant frees the files that an earlier run has left from erased content, and reports whether
// it has. It deletes an outdated index, but wakes one whose embeddings a rebuild would keep.
func (x *Index) purgeDormant(ctx context.Context) (purged bool, err error) {
	x.waking.Lock()
	defer x.waking.Unlock()
	if interrupted, _ := ownfiles.Exists(x.config.Dir + retiredSuffix); interrupted || !x.Dormant() || x.lost() {
		return false, nil
	}
	if there, err := ownfiles.Exists(x.config.Dir); !there {
		return true, err
	}
	f := &follower{Index: x}
	if f.open, err = x.openEngine(x.config.Dir); err == nil {
		if err = f.open.inspect(f.readCheckpoint); err == nil {
			err = f.viewing(ctx, func(*index.View) error { return nil }) // which holds the checkpoint against the store
		}
		err = errors.Join(err, f.open.health(), f.open.Close()) // only health tells what inspect found unusable
	}
	switch erased := errors.Is(err, errErased); {
	case erased && len(f.at.Fingerprint) > 0:
		return false, nil
	case erased, errors.Is(err, errUnusable):
		return true, discard(x.config.Dir)
	}
	return true, err
}
