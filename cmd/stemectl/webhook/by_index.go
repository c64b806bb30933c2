package webhook

import (
	"context"
	"errors"
	"fmt"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// After a clock was ahead, all commits have one time until real time has caught up, and the cluster refuses a diff of
// that second. The relay then takes steps from one log index to another, and has the answers read at the time of its
// own clock. It goes back to seconds at the first new event whose second the cluster can compare.

const (
	// eventsPerStep is how many events share a step while the relay is further behind than that.
	eventsPerStep = 100
	// clockSlack is how many seconds sound clocks may differ by.
	clockSlack = 10
)

// indexStep leads to the state at a log index, read at a time. It is saved before its first post, so that a relay that
// starts again computes the same changes.
type indexStep struct {
	Index uint64 `json:"index"`
	At    uint64 `json:"at"`
	// Position is where it begins in the log.
	Position string `json:"position"`
}

func unixNow() uint64 { return uint64(time.Now().Unix()) }

// isTimeRefused reports whether the cluster cannot tell, or not yet, what was known at a time that the relay has given.
func isTimeRefused(err error) bool {
	refusal, ok := errors.AsType[*client.Error](err)
	if !ok {
		return false
	}

	inFuture := refusal.Code == v1.CodeInvalidParameter && (refusal.Field == "known_at" || refusal.Field == "from" || refusal.Field == "to")
	return inFuture || refusal.Code == v1.CodeLogAhead
}

// stepOver posts the changes up to an event, and those of some more events if many are waiting.
func (r *Relay) stepOver(ctx context.Context, e *v1.Event) error {
	position, err := v1.ParsePosition(e.Position)
	if err != nil {
		return err
	}

	page, err := r.Cluster.Feed(ctx, e.Position, eventsPerStep, r.sameCluster())
	if err != nil {
		return err
	}

	last := position
	if page.More {
		last, err = v1.ParsePosition(page.Next)
		if err != nil {
			return err
		}
	}
	return r.step(ctx, position.Index-1, indexStep{Index: last.Index, Position: e.Position})
}

// stepToNow posts what periods have changed, while there is no new event.
func (r *Relay) stepToNow(ctx context.Context) error {
	position, err := v1.ParsePosition(r.state.Position)
	if err != nil {
		return err
	}
	return r.step(ctx, position.Index, indexStep{Index: position.Index, Position: r.state.Position})
}

// step dates a step and takes it. All is posted up to the log index from, if the relay has gone by seconds so far.
func (r *Relay) step(ctx context.Context, from uint64, step indexStep) error {
	if r.state.Index == 0 {
		fmt.Fprintf(r.Log, "the log's time is ahead of the cluster's clock: going by log indexes from position %s on\n", step.Position)
		r.state.Index = from
	}

	step.Index = max(step.Index, r.state.Index)
	step.At = unixNow()
	if r.state.Through <= step.At+clockSlack {
		step.At = max(step.At, r.state.Through)
	}

	r.state.Step, r.state.Posted, r.state.LastKey = &step, 0, ""
	if err := r.state.save(r.StateFile); err != nil {
		return err
	}
	return r.finishStep(ctx)
}

// finishStep posts what is left of the saved step, if there is one.
func (r *Relay) finishStep(ctx context.Context) error {
	if r.state.Step == nil {
		return nil
	}
	return r.second(ctx, r.state.Step.At, r.state.Step.Position)
}
