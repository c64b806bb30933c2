package history

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/anishathalye/porcupine"
)

// Acknowledged is a claim that a client was told is stored.
type Acknowledged struct {
	Subject string
	Bit     int
	Index   uint64    // of the log, as the answer said
	At      time.Time // when the answer came
}

// History is what clients asked and were told. Its clock starts with it. It is
// safe for concurrent use.
type History struct {
	began time.Time

	mu    sync.Mutex
	ops   []porcupine.Operation
	acked []Acknowledged
}

// New begins a history.
func New() *History { return &History{began: time.Now()} }

func (h *History) clock(t time.Time) int64 { return t.Sub(h.began).Nanoseconds() }

// Wrote records a write that began at a time and has ended now. index is that of
// the answer, if one came.
func (h *History) Wrote(client int, subject string, bit int, begun time.Time, told Outcome, index uint64) {
	now := time.Now()
	h.mu.Lock()
	defer h.mu.Unlock()
	op := porcupine.Operation{ClientId: client, Input: input{subject: subject, bit: bit}, Output: output{outcome: told}, Call: h.clock(begun), Return: h.clock(now)}
	if told == Unknown {
		op.Return = never
	} else {
		h.acked = append(h.acked, Acknowledged{subject, bit, index, now})
	}
	h.ops = append(h.ops, op)
}

// Read records a linearizable read that began at a time and has ended now.
func (h *History) Read(client int, subject string, begun time.Time, seen Set) {
	now := time.Now()
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ops = append(h.ops, porcupine.Operation{
		ClientId: client, Input: input{subject: subject, read: true}, Output: output{seen: seen}, Call: h.clock(begun), Return: h.clock(now),
	})
}

// Acks are the writes that were acknowledged, in the order of their answers.
func (h *History) Acks() []Acknowledged {
	h.mu.Lock()
	defer h.mu.Unlock()
	return slices.Clone(h.acked)
}

// Last is the write that was acknowledged last, if any was.
func (h *History) Last() (last Acknowledged, ok bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.acked) == 0 {
		return last, false
	}
	return h.acked[len(h.acked)-1], true
}

// Since counts the acknowledged writes that began after a moment.
func (h *History) Since(moment time.Time) (count int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	after := h.clock(moment)
	for _, op := range slices.Backward(h.ops) {
		if !op.Input.(input).read && op.Return < never && op.Call > after {
			count++
		}
	}
	return count
}

// Due is what a read of a subject must show that began at a time and may be stale
// by an age.
func (h *History) Due(subject string, begun time.Time, stale time.Duration) (due Set) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, a := range h.acked {
		if a.Subject == subject && a.At.Before(begun.Add(-stale)) {
			due |= 1 << a.Bit
		}
	}
	return due
}

// Counts are the operations on record.
func (h *History) Counts() (writes, reads int) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, op := range h.ops {
		if op.Input.(input).read {
			reads++
		} else {
			writes++
		}
	}
	return writes, reads
}

// Errors of Check.
var (
	// ErrNotLinear means that no order of the operations explains the answers.
	ErrNotLinear = errors.New("no order of the operations explains what the clients were told")
	// ErrUndecided means that the time did not suffice to find out.
	ErrUndecided = errors.New("the history could not be judged in time")
)

// Check judges the history, in at most a time.
func (h *History) Check(within time.Duration) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	deadline := time.Now().Add(within)
	var errs []error
	for _, part := range claims.Partition(h.ops) {
		left := max(time.Until(deadline), time.Millisecond) // 0 would be no bound
		switch porcupine.CheckOperationsTimeout(claims, onceUnknown(part), left) {
		case porcupine.Illegal:
			errs = append(errs, fmt.Errorf("%w: %s", ErrNotLinear, part[0].Input.(input).subject))
		case porcupine.Unknown:
			errs = append(errs, fmt.Errorf("%w: %s", ErrUndecided, part[0].Input.(input).subject))
		}
	}
	return errors.Join(errs...)
}

// onceUnknown leaves one of the writes of a claim whose outcomes are unknown, the
// first: it can take effect whenever a later one could, and a claim that is there
// stays. Each one more would double the orders to look at.
func onceUnknown(part []porcupine.Operation) []porcupine.Operation {
	first := map[int]porcupine.Operation{}
	for _, op := range part {
		if op.Return == never {
			if known, ok := first[op.Input.(input).bit]; !ok || op.Call < known.Call {
				first[op.Input.(input).bit] = op
			}
		}
	}
	kept := slices.DeleteFunc(slices.Clone(part), func(op porcupine.Operation) bool { return op.Return == never })
	for _, op := range first {
		kept = append(kept, op)
	}
	return kept
}

// Write writes the history as text, one subject after the other, each operation
// with the times of its beginning and end in milliseconds since the history began.
func (h *History) Write(w io.Writer) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, part := range claims.Partition(h.ops) {
		if _, err := fmt.Fprintln(w, part[0].Input.(input).subject); err != nil {
			return err
		}
		slices.SortFunc(part, func(a, b porcupine.Operation) int { return int(a.Call - b.Call) })
		for _, op := range part {
			end := "?"
			if op.Return < never {
				end = fmt.Sprintf("%.1f", float64(op.Return)/1e6)
			}
			if _, err := fmt.Fprintf(w, "  %10.1f – %10s  client %-3d %s\n", float64(op.Call)/1e6, end, op.ClientId, describe(op.Input.(input), op.Output.(output))); err != nil {
				return err
			}
		}
	}
	return nil
}
