package heavyread

import (
	"context"
	"fmt"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
)

const (
	// freeBytes is how much a Small read may decode before it counts as heavy. Memory is reserved in multiples of it.
	freeBytes = 2 << 20
	// Heavy reads together may hold one part in memoryParts of a node's memory, and at least minBudget. The part is
	// small because comparing and encoding values takes several times their size.
	memoryParts, minBudget = 8, 32 << 20
)

// TooLargeError refuses a read that needs more than the whole budget, so that it cannot succeed later either.
type TooLargeError struct{ refusal *fault.Error }

func (e TooLargeError) Error() string { return e.refusal.Error() }
func (e TooLargeError) Unwrap() error { return e.refusal }

// CrowdedError refuses a read because other reads hold the memory that it needs, so it may succeed later.
type CrowdedError struct{ refusal *fault.Error }

func (e CrowdedError) Error() string { return e.refusal.Error() }
func (e CrowdedError) Unwrap() error { return e.refusal }

// Meter counts the decoded bytes that one goroutine of a read holds. A nil Meter counts nothing.
//
// A heavy read is taken to drop what it has decoded at each step, as a table does after each cell. So it may go
// through any amount of data, as long as no single piece is too large.
type Meter struct {
	read *Read
	ctx  context.Context
	// bytes is what it holds. Of that, kept outlasts a step, and reported is known to the Pool.
	bytes, kept, reported int64
	// exempt says that it counts only steps.
	exempt bool
}

// Meter returns the Meter of the goroutine that owns the read. ctx only limits the wait to become a heavy read,
// so a download may outlast it.
func (r *Read) Meter(ctx context.Context) *Meter {
	if r == nil {
		return nil
	}
	r.meter.read = r
	r.meter.ctx = ctx //nolint:fatcontext // it replaces the context, and nests none
	return &r.meter
}

// Fork returns a Meter for another goroutine of the same read.
func (m *Meter) Fork() *Meter {
	if m == nil {
		return nil
	}
	return &Meter{read: m.read, ctx: m.ctx, exempt: m.exempt}
}

// Exempt returns a Meter that shares the processors but counts no bytes. It is for work that the node would
// otherwise do in the background, and that only one read does at a time.
func (m *Meter) Exempt() *Meter {
	if m == nil {
		return nil
	}
	return &Meter{read: m.read, ctx: m.ctx, exempt: true}
}

// Add counts bytes that the read holds until its next step. It may wait for a slot. If it fails, the read must end,
// or call Drop and do without them.
func (m *Meter) Add(bytes int) error {
	if m == nil || m.exempt {
		return nil
	}
	m.bytes += int64(bytes)
	if m.bytes-m.reported < freeBytes {
		return nil
	}

	if m.read.Light() {
		if err := m.read.Admit(m.ctx); err != nil {
			return err
		}
	}
	return m.report()
}

// Keep is Add for bytes that the read holds until it ends, such as a part of its response.
func (m *Meter) Keep(bytes int) error {
	if m != nil && !m.exempt {
		m.kept += int64(bytes)
	}
	return m.Add(bytes)
}

// Drop says that the read no longer holds what it has added. A read without a slot counts on.
func (m *Meter) Drop() error {
	if m == nil || m.read.Light() {
		return nil
	}
	m.bytes = m.kept
	return m.report()
}

// Step is Drop followed by Read.Step.
func (m *Meter) Step(ctx context.Context) error {
	if m == nil {
		return nil
	}
	if err := m.Drop(); err != nil {
		return err
	}
	return m.read.Step(ctx)
}

// report tells the Pool what the Meter holds, rounded down to a multiple of freeBytes.
func (m *Meter) report() error {
	change := m.bytes/freeBytes*freeBytes - m.reported
	if change == 0 {
		return nil
	}
	m.reported += change
	return m.read.Pool.reserve(m.read.slot, change)
}

// reserve changes the bytes that a read holds. A read with a time limit keeps the most that it has held, since its
// response may still refer to that.
//
// Nobody waits for memory, because two reads that each hold half would wait for each other. A read that is refused
// gives up its share at once, so the last of several competing reads always gets what it needs.
func (p *Pool) reserve(x *slot, change int64) error {
	p.mu.Lock()
	defer p.mu.Unlock()

	x.held += change
	wanted := x.held
	if x.timed {
		wanted = max(wanted, x.reserved)
	}

	p.release(x)
	if wanted > p.budget {
		return TooLargeError{&fault.Error{Code: v1.CodeInvalidParameter,
			Detail: fmt.Sprintf("this read needs more than the %d MiB of memory that this node allows for the data of heavy reads", p.budget>>20),
			Fix:    "narrow the read by a filter or a limit, ask for the current answer without a receipt, or give the node more memory"}}
	}
	if p.reserved+wanted > p.budget {
		detail := fmt.Sprintf("other heavy reads hold %d of the %d MiB of memory that this node allows for their data", p.reserved>>20, p.budget>>20)
		return CrowdedError{refusal(detail, "wait for Retry-After, send fewer heavy reads at once, or ask another node")}
	}

	x.reserved = wanted
	p.reserved += wanted
	return nil
}

func (p *Pool) release(x *slot) {
	p.reserved -= x.reserved
	x.reserved = 0
}
