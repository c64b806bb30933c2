package httpapi

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/pace"
	"github.com/stemedb/stemedb/internal/load/timing"
)

const (
	// The list of disputes is held for disputesHeldFor at a time, unless a read waits for it. Each step opens a view
	// and reads ahead, so short ones cost several times as much for a question.
	disputesHeldFor = time.Second
	// The tree for proofs is held for proofsHeldFor, which is about as long as a read waits for it.
	proofsHeldFor = 25 * time.Millisecond
	// disputeInterval is the rest when no work remains, and after an error.
	disputeInterval = time.Second
)

// advanceFunc works on something that follows the log until enough is true, and reports whether work remains.
type advanceFunc func(ctx context.Context, enough func() bool) (index uint64, more bool, err error)

// followingWork is something that follows the log in the background.
type followingWork struct {
	name    string
	advance advanceFunc
	heldFor time.Duration
	// awaited, unless it is nil, reports whether a read is waiting for the work.
	awaited func() bool
}

// FollowDisputes keeps what /v1/conflicts, /v1/verdicts and the proofs read close to the log, from when begin is
// closed or nil until stop is called, which waits for the work to end. Without it, reads do all of that
// work. stop also ends the counts that reads with the parameter wait have left running.
func (s *Server) FollowDisputes(begin <-chan struct{}) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var following sync.WaitGroup
	for _, work := range []followingWork{
		{name: "the list of conflicts", advance: s.advanceDisputes, heldFor: disputesHeldFor, awaited: s.tracker.IsAwaited},
		{name: "the tree for proofs", advance: s.advanceProofs, heldFor: proofsHeldFor},
	} {
		following.Go(func() {
			if begin != nil {
				select {
				case <-begin:
				case <-ctx.Done():
				}
			}
			s.keepAdvancing(ctx, work)
		})
	}
	return func() {
		cancel()
		following.Wait()
		s.tracker.StopCounting()
	}
}

func (s *Server) keepAdvancing(ctx context.Context, work followingWork) {
	level := time.Now() // when the last round ended
	for failing := false; ctx.Err() == nil; {
		if s.budget.Postpones(pace.Disputes, level) {
			_ = timing.Sleep(ctx, pace.LookEvery) // the loop notices its end
			continue
		}
		more, err := s.advance(ctx, work)
		switch {
		case ctx.Err() != nil, errors.Is(err, cluster.ErrRecovering), errors.Is(err, cluster.ErrStopping):
		case err != nil:
			if !failing {
				s.config.Logger.Warn(work.name+" could not be updated; trying again", "error", err)
			}
			failing = true
		case more:
			continue
		default:
			failing = false
		}
		_ = timing.Sleep(ctx, disputeInterval) // the loop notices its end
		level = time.Now()
	}
}

// advance turns a panic into an error, as a request would: otherwise one stored question
// could end every node at each start.
func (s *Server) advance(ctx context.Context, work followingWork) (more bool, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
		}
	}()
	until, worker := time.Now().Add(work.heldFor), s.budget.Worker(pace.Disputes, work.awaited)
	_, more, err = work.advance(ctx, func() bool { return !worker.StepUntil(ctx, until) })
	worker.Rest()
	return more, err
}

func (s *Server) advanceDisputes(ctx context.Context, enough func() bool) (index uint64, more bool, err error) {
	return s.tracker.AdvanceDisputes(ctx, s.now(), enough)
}

func (s *Server) advanceProofs(ctx context.Context, enough func() bool) (index uint64, more bool, err error) {
	err = s.withView(ctx, cluster.Consistency{Level: cluster.Local}, func(v View) (err error) {
		index, more, err = s.prover.Advance(ctx, v, enough)
		return err
	})
	return index, more, err
}
