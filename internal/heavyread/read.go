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
	// Small needs no place, unless it turns out to be heavy.
	Small Weight = iota
	// Heavy goes through many records, within a time limit.
	Heavy
	// Endless is heavy and has no time limit, like the download of a table.
	Endless
)

// Sender is on whose behalf a read is made.
type Sender interface {
	// SenderName is asked for only if the read is heavy.
	SenderName() string
}

// Read is one read of a client. Its owner sets the fields, and calls End. A nil Read is work that takes
// no turns. Once it has a place, it may be used by several goroutines.
type Read struct {
	Pool   *Pool
	From   Sender
	Weight Weight

	steps int32
	place *place
}

// Begin waits for a place and a turn, unless the read is Small.
func (r *Read) Begin(ctx context.Context) error {
	if r == nil || r.Weight == Small {
		return nil
	}
	return r.Admit(ctx)
}

// Admit makes a read a heavy one, and waits for its place and its turn.
func (r *Read) Admit(ctx context.Context) (err error) {
	if r.place == nil {
		if r.place, err = r.Pool.enter(ctx, r.From.SenderName(), r.Weight != Endless); err != nil {
			return err
		}
	}
	return r.Pool.await(ctx, r.place)
}

// Light reports whether a read could take a place, and has not needed one so far.
func (r *Read) Light() bool { return r != nil && r.place == nil }

// Step is called before each small piece of work, such as resolving a question. It waits if the turn is over.
func (r *Read) Step(ctx context.Context) error {
	if r == nil || r.place != nil && r.place.turn.Load() != 0 {
		return nil
	}
	if r.place == nil && r.steps < freeSteps {
		r.steps++
		return nil
	}
	return r.Admit(ctx)
}

// Rest ends the turn early, for a read that is about to wait.
func (r *Read) Rest() {
	if r != nil && r.place != nil {
		r.Pool.giveUp(r.place, r.place.turn.Load())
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
	if r.place == nil && r.Pool.taken == 0 || r.place != nil && r.Pool.taken == 1 && !r.place.crowded {
		return nil
	}
	return &fault.Error{Code: v1.CodeOverloaded, Detail: "the read had to share this node with other heavy reads, and its time ran out before it had found anything",
		Fix: "wait for Retry-After, narrow the read, or ask another node"}
}

// Beside returns another Read of the same sender, for work that may outlive the request.
func (r *Read) Beside() *Read {
	if r == nil {
		return nil
	}
	return &Read{Pool: r.Pool, From: Name(r.From.SenderName()), Weight: Endless}
}

// End gives up the place, if the read has one.
func (r *Read) End() {
	if r != nil && r.place != nil {
		r.Pool.leave(r.place)
		r.place = nil
	}
}

// Name is a Sender that is known already.
type Name string

// SenderName implements Sender.
func (n Name) SenderName() string { return string(n) }
