package heavyread

import (
	"context"
	"runtime"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
)

// freeSteps is how many steps a Small read may take before it counts as heavy.
const freeSteps = 500

// Weight says what is known of a read before it begins.
type Weight uint8

const (
	// Small needs no slot, unless it turns out to be heavy.
	Small Weight = iota
	// Heavy goes through many records, within a time limit.
	Heavy
	// Unlimited is heavy and has no time limit, like the download of a table.
	Unlimited
	// SmallUnlimited begins as Small, and is Unlimited if it turns out to be heavy.
	SmallUnlimited
)

// Sender is on whose behalf a read is made.
type Sender interface {
	// SenderName is asked for only if the read is heavy.
	SenderName() string
}

// Read is one read of a client. Its owner sets the fields, and calls End. A nil Read stands for work that is not
// limited. Once a Read has a slot, it may be used by several goroutines.
type Read struct {
	Pool   *Pool
	From   Sender
	Weight Weight
	// BeforeHeavy, if not nil, is called before the read waits for a slot, to give up what small reads need.
	BeforeHeavy func()

	steps int32
	slot  *slot
	meter Meter
}

// Begin waits for a slot and a time slice, unless the read begins as a small one.
func (r *Read) Begin(ctx context.Context) error {
	if r == nil || r.Weight == Small || r.Weight == SmallUnlimited {
		return nil
	}
	return r.Admit(ctx)
}

// Admit makes a read a heavy one, and waits for its slot and its time slice.
func (r *Read) Admit(ctx context.Context) (err error) {
	if r.slot == nil {
		if r.BeforeHeavy != nil {
			r.BeforeHeavy()
		}
		timed := r.Weight == Small || r.Weight == Heavy
		if r.slot, err = r.Pool.enter(ctx, r.From.SenderName(), timed); err != nil {
			return err
		}
	}
	return r.Pool.await(ctx, r.slot)
}

// Light reports whether a read could take a slot, and has not needed one so far.
func (r *Read) Light() bool { return r != nil && r.slot == nil }

// Step is called before each small piece of work, such as resolving a question. It waits if the time slice is over.
func (r *Read) Step(ctx context.Context) error {
	if r == nil || r.slot != nil && r.slot.timeSlice.Load() != 0 {
		return nil
	}
	if r.slot == nil && r.steps < freeSteps {
		r.steps++
		return nil
	}
	return r.Admit(ctx)
}

// Yield ends the time slice early, for a read that is about to wait.
func (r *Read) Yield() {
	if r != nil && r.slot != nil {
		r.Pool.giveUp(r.slot, r.slot.timeSlice.Load())
	}
}

// Processors is how many goroutines the read should keep busy.
func (r *Read) Processors() int {
	if r == nil {
		return runtime.GOMAXPROCS(0)
	}
	r.Pool.mu.Lock()
	defer r.Pool.mu.Unlock()
	return r.Pool.processors / max(r.Pool.running, 1)
}

// OutOfTime is for a read whose time ran out before it had found anything. It is an error if other heavy
// reads may have been the cause, because an empty answer would be taken for the truth.
func (r *Read) OutOfTime() error {
	if r == nil {
		return nil
	}
	r.Pool.mu.Lock()
	defer r.Pool.mu.Unlock()
	if r.slot == nil && r.Pool.taken == 0 || r.slot != nil && r.Pool.taken == 1 && !r.slot.crowded {
		return nil
	}
	return refusal("the read had to share this node with other heavy reads, and its time ran out before it had found anything",
		"wait for Retry-After, narrow the read, or ask another node")
}

// refusal says that the node has no room for a heavy read. Its detail must contain v1.HeavyReads.
func refusal(detail, fix string) *fault.Error {
	return &fault.Error{Code: v1.CodeOverloaded, HeavyRead: true, Detail: detail, Fix: fix}
}

// Detached returns another Read of the same sender, for work that may outlive the request.
func (r *Read) Detached() *Read {
	if r == nil {
		return nil
	}
	return &Read{Pool: r.Pool, From: Name(r.From.SenderName()), Weight: Unlimited}
}

// End gives up the slot and its memory, if the read has one.
func (r *Read) End() {
	if r != nil && r.slot != nil {
		r.Pool.leave(r.slot)
		r.slot = nil
		r.meter = Meter{read: r, ctx: r.meter.ctx}
	}
}

// Name is a Sender that is known already.
type Name string

// SenderName implements Sender.
func (n Name) SenderName() string { return string(n) }
