package node

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
)

const (
	// slicePause is how long a leader waits after a slice that it could not write.
	slicePause = 250 * time.Millisecond
	// jobPatience is how long a write waits for the job that it has left. Most jobs need a single
	// slice, and their callers then never see the cluster at work.
	jobPatience = time.Second
)

// keepFinishingJobs finishes the jobs that records have left, until ctx ends. The leader runs it, and one
// that is new carries on where the state says. Only one slice is under way at a time, so other
// writes never wait for more than one.
func (w *writer) keepFinishingJobs(ctx context.Context) {
	var failing bool
	for w.fsm.WaitJob(ctx) == nil {
		err := w.proposeSlice(ctx)
		if err != nil && !failing && ctx.Err() == nil && !errors.Is(err, cluster.ErrNoLeader) && !errors.Is(err, cluster.ErrStopping) {
			w.log.Warn("the work that a record has left is held up; it is tried again", "jobs", w.fsm.Jobs(), "error", err)
		}
		failing = err != nil
		if failing {
			_ = timing.Sleep(ctx, slicePause) // the loop looks at the context
		}
	}
}

func (w *writer) proposeSlice(ctx context.Context) error {
	if w.life.isStopping() {
		return cluster.ErrStopping
	}
	if err := errors.Join(w.consensus.checkServing(), w.disk.Err(), w.spaceForSlice()); err != nil {
		return err
	}
	// Without a deadline, slices cannot pile up behind a quorum that is slow.
	_, err := w.proposer.propose(ctx, fsm.EncodeSlice(w.clock.unixNow(), cmp.Or(w.cfg.SliceSteps, index.SliceSteps)))
	return err
}

// spaceForSlice returns ErrDiskSpace if the unfinished jobs have to wait for space.
func (w *writer) spaceForSlice() error {
	refusal := w.space.refusesForSpace()
	if refusal == nil {
		return nil
	}

	view, err := w.fsm.View()
	if err != nil {
		return err
	}
	defer view.Close()

	waits, err := jobsOnlyAddData(view)
	if err != nil {
		return err
	}
	if waits {
		return refusal
	}
	return nil
}

// awaitJobs waits a moment for the background jobs that the entries of a write may have started.
func (w *writer) awaitJobs(ctx context.Context, entries []assertion.Entry, written uint64) {
	if !slices.ContainsFunc(entries, index.LeavesJob) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, jobPatience)
	defer cancel()
	for w.fsm.WaitApplied(ctx, written) == nil {
		written = w.fsm.AppliedIndex() + 1
		if w.fsm.Jobs() == 0 {
			return
		}
	}
}
