package api

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/pace"
	"github.com/stemedb/stemedb/internal/timing"
)

const (
	// The list of disputes is worked on for disputeSlice at a time, which is about as long as a read
	// waits for it. A rest follows that is restForWrites times as long if the log has grown meanwhile or
	// readers keep the processors busy. It is restWhileBusy times as long if writes keep them busy, or if
	// the node is Occupied. During a load, nothing is done at all.
	disputeSlice  = 25 * time.Millisecond
	restForWrites = 19
	restWhileBusy = 79
	// disputeInterval is the least rest when no work remains, and after an error.
	disputeInterval    = time.Second
	longestDisputeRest = 10 * time.Second
)

// FollowDisputes keeps what /v1/conflicts and /v1/verdicts read close to the log, from when begin is
// closed or nil until stop is called, which waits for the work to end. Without it, reads do all of that
// work. stop also ends the counts that reads with the parameter wait have left running.
func (s *Server) FollowDisputes(begin <-chan struct{}) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var following sync.WaitGroup
	following.Go(func() {
		if begin != nil {
			select {
			case <-begin:
			case <-ctx.Done():
			}
		}
		s.followDisputes(ctx)
	})
	return func() {
		cancel()
		following.Wait()
		s.tracker.StopCounting()
	}
}

func (s *Server) followDisputes(ctx context.Context) {
	var seen uint64
	gauge, readers := pace.NewGauge(), pace.Throttle{Activity: s.Reads}
	for failing := false; ctx.Err() == nil; {
		if loading, _ := s.loading(ctx); loading {
			_ = timing.Sleep(ctx, disputeInterval) // the loop notices its end
			continue
		}
		began := time.Now()
		index, more, err := s.advanceDisputes(ctx, began.Add(disputeSlice))
		rest := time.Since(began)
		rest *= time.Duration(disputeRest(index != seen, gauge.Busy(), readers.GivesWay(), more && s.Occupied(ctx)))
		seen = index
		switch {
		case ctx.Err() != nil, errors.Is(err, cluster.ErrRecovering), errors.Is(err, cluster.ErrStopping):
			rest = disputeInterval
		case err != nil:
			if !failing {
				s.config.Logger.Warn("the list of conflicts could not be updated; trying again", "error", err)
			}
			failing, rest = true, max(rest, disputeInterval)
		case !more:
			failing, rest = false, max(rest, disputeInterval)
		}
		select {
		case <-ctx.Done():
		case <-time.After(min(rest, longestDisputeRest)):
		}
	}
}

// disputeRest is how many times as long as its work the list of disputes rests. Any growth of the log
// counts as writing, because one entry may hold hundreds of claims.
func disputeRest(grown, busy, readers, occupied bool) int {
	switch {
	case grown && busy, occupied:
		return restWhileBusy
	case grown, readers:
		return restForWrites
	}
	return 0
}

// advanceDisputes turns a panic into an error, as a request would: otherwise one stored question
// could end every node at each start.
func (s *Server) advanceDisputes(ctx context.Context, until time.Time) (index uint64, more bool, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
		}
	}()
	return s.tracker.AdvanceDisputes(ctx, s.now(), func() bool { return time.Now().After(until) })
}
