package contention

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/stemedb/stemedb/tests/testkit/history"
)

// state is that of a counter or a device.
type state struct {
	number int
	holder string
}

// outcome is what became of an operation.
type outcome string

const (
	read       outcome = "read"
	stored     outcome = "stored"
	conflicted outcome = "conflicted"
	unknown    outcome = "unknown"
)

// operation is a read that has shown seen, or a write from seen to next.
type operation struct {
	outcome    outcome
	seen, next state
	// since is the log index in a write's condition.
	since uint64
	ended time.Time
}

// String implements fmt.Stringer.
func (op operation) String() string {
	if op.outcome == read {
		return fmt.Sprintf("read %+v", op.seen)
	}
	return fmt.Sprintf("%s: %+v at log index %d to %+v", op.outcome, op.seen, op.since, op.next)
}

// Erasure is the log entry of an erasure, or of one of its parts.
type Erasure struct {
	Index uint64
	// NotBefore is the earliest time at which it can have been committed, by the clients' clock.
	NotBefore time.Time
}

// mayConflictWith tells whether the erasure can have come between a write's condition and its answer.
func (e Erasure) mayConflictWith(write operation) bool {
	return e.Index > write.since && !e.NotBefore.After(write.ended)
}

// History is what the clients asked and were told. It is safe for concurrent use.
type History struct {
	began time.Time

	mu       sync.Mutex
	objects  map[string][]porcupine.Operation
	outcomes map[outcome]int
}

// NewHistory begins a history.
func NewHistory() *History {
	return &History{began: time.Now(), objects: map[string][]porcupine.Operation{}, outcomes: map[outcome]int{}}
}

// record adds an operation that began at a time and has ended now.
func (h *History) record(subject string, begun time.Time, op operation) {
	op.ended = time.Now()
	timed := porcupine.Operation{Input: op, Call: begun.Sub(h.began).Nanoseconds(), Return: op.ended.Sub(h.began).Nanoseconds()}
	if op.outcome == unknown {
		timed.Return = math.MaxInt64
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	h.objects[subject] = append(h.objects[subject], timed)
	h.outcomes[op.outcome]++
}

// Counts returns how many writes were stored, have conflicted, and have an unknown outcome.
func (h *History) Counts() (writes, conflicts, unknowns int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.outcomes[stored], h.outcomes[conflicted], h.outcomes[unknown]
}

func step(current state, op operation, erasures []Erasure) (possible bool, after state) {
	unchanged := current == op.seen
	switch {
	case op.outcome == read:
		return unchanged, current
	case op.outcome == conflicted:
		erased := slices.ContainsFunc(erasures, func(e Erasure) bool { return e.mayConflictWith(op) })
		return !unchanged || erased, current
	case unchanged:
		return true, op.next
	default:
		return op.outcome == unknown, current
	}
}

// Check judges the history, in at most a time for each object. It needs all erasures that the cluster has
// committed meanwhile. Its errors are those of package history.
func (h *History) Check(within time.Duration, erasures ...Erasure) error {
	h.mu.Lock()
	defer h.mu.Unlock()

	var errs []error
	model := porcupine.Model{
		Init: func() any { return state{} },
		Step: func(current, input, _ any) (bool, any) { return step(current.(state), input.(operation), erasures) },
	}
	for _, subject := range slices.Sorted(maps.Keys(h.objects)) {
		switch porcupine.CheckOperationsTimeout(model, h.objects[subject], within) {
		case porcupine.Illegal:
			errs = append(errs, fmt.Errorf("%w: %s", history.ErrNotLinear, subject))
		case porcupine.Unknown:
			errs = append(errs, fmt.Errorf("%w: %s", history.ErrUndecided, subject))
		}
	}
	return errors.Join(errs...)
}

// Write writes the history as text, one object after the other.
func (h *History) Write(w io.Writer) error {
	h.mu.Lock()
	defer h.mu.Unlock()

	byCall := func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) }
	for _, subject := range slices.Sorted(maps.Keys(h.objects)) {
		for _, op := range slices.SortedFunc(slices.Values(h.objects[subject]), byCall) {
			if _, err := fmt.Fprintf(w, "%s %v – %v %v\n", subject, time.Duration(op.Call), time.Duration(op.Return), op.Input); err != nil {
				return err
			}
		}
	}
	return nil
}
