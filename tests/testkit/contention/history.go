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
}

// History is what the clients asked and were told. It is safe for concurrent use.
type History struct {
	// erasures says that anything may be erased meanwhile, which can make any write conflict.
	erasures bool
	began    time.Time

	mu       sync.Mutex
	objects  map[string][]porcupine.Operation
	outcomes map[outcome]int
}

// NewHistory begins a history. With erasures, a write may conflict although its object has not changed.
func NewHistory(erasures bool) *History {
	return &History{erasures: erasures, began: time.Now(), objects: map[string][]porcupine.Operation{}, outcomes: map[outcome]int{}}
}

// record adds an operation that began at a time and has ended now.
func (h *History) record(subject string, begun time.Time, op operation) {
	timed := porcupine.Operation{Input: op, Call: begun.Sub(h.began).Nanoseconds(), Return: time.Since(h.began).Nanoseconds()}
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

func (h *History) step(current, input, _ any) (possible bool, after any) {
	op := input.(operation)
	unchanged := current == op.seen
	switch {
	case op.outcome == read:
		return unchanged, current
	case op.outcome == conflicted:
		return !unchanged || h.erasures, current
	case unchanged:
		return true, op.next
	default:
		return op.outcome == unknown, current
	}
}

// Check judges the history, in at most a time for each object. Its errors are those of package history.
func (h *History) Check(within time.Duration) error {
	h.mu.Lock()
	defer h.mu.Unlock()

	var errs []error
	model := porcupine.Model{Init: func() any { return state{} }, Step: h.step}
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
			if _, err := fmt.Fprintf(w, "%s %v – %v %+v\n", subject, time.Duration(op.Call), time.Duration(op.Return), op.Input); err != nil {
				return err
			}
		}
	}
	return nil
}
