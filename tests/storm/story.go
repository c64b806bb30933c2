package storm

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"
)

// Errors of the answers about signing keys.
var (
	// ErrHalfDone means that an answer shows a key change neither wholly nor not at all.
	ErrHalfDone = errors.New("HALF DONE")
	// ErrStale means that an answer lacks a key change that was acknowledged or shown before.
	// A write that a revoked key gets through is such an answer.
	ErrStale = errors.New("STALE")
	// ErrEarly means that an answer shows a key change that nobody has asked for yet.
	ErrEarly = errors.New("EARLY")
)

// stage is how many of its changes a pair of signing keys has behind it. No change undoes an
// earlier one, so a try that arrives late cannot take a pair back.
type stage int

const (
	// apart: both keys have claims, and are two agents.
	apart stage = iota
	// rotated: the old key has named the other as its successor.
	rotated
	// retired: the old key has revoked itself.
	retired
	// voided: an administrator has revoked the successor from its first claim on.
	voided
	lastStage = voided
)

func (s stage) String() string { return [...]string{"apart", "rotated", "retired", "voided"}[s] }

// story is what was asked and answered about one pair of keys.
type story struct {
	name    string
	changes []keyChange // the first leads to the stage rotated

	mu   sync.Mutex // guards seen while clients add to it
	seen []sighting
}

func (h *story) add(s sighting) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.seen = append(h.seen, s)
}

// keyChange lasts from its first try to its acknowledgement, which is zero if none came.
type keyChange struct {
	begun, acked time.Time
	tries        int
}

// The ways of learning about a key.
const (
	byLinearizableRead = "linearizable read"
	byLocalRead        = "local read"
	byWrite            = "write"
)

// sighting is an answer that depends on the stage.
type sighting struct {
	node, by, shows string
	begun, ended    time.Time
	// fits says at which stages this answer is right.
	fits [lastStage + 1]bool
}

func (s *sighting) String() string { return fmt.Sprintf("a %s at %s shows %s", s.by, s.node, s.shows) }

// first returns the first stage, from one on, that the answer fits.
func (s *sighting) first(from stage) (stage, bool) {
	for at := from; at <= lastStage; at++ {
		if s.fits[at] {
			return at, true
		}
	}
	return 0, false
}

// check finds the first answer that no moment of the changes explains. A local read may lag,
// and writes are refused before reads show the revocation. Nothing else may go back.
func (h *story) check() error {
	slices.SortFunc(h.seen, func(a, b sighting) int { return a.begun.Compare(b.begun) })
	proved := make([]stage, len(h.seen)) // the earliest stage that explains each sighting
	for i := range h.seen {
		s := &h.seen[i]
		least, asked := h.bounds(s)
		for j, at := range proved[:i] {
			if earlier := &h.seen[j]; at > least && earlier.ended.Before(s.begun) && (earlier.by != byWrite || s.by == byWrite) {
				least = at
			}
		}
		if s.by == byLocalRead {
			least = apart
		}
		_, whole := s.first(apart)
		at, fresh := s.first(least)
		switch {
		case !whole:
			return fmt.Errorf("%w: %s: %v, which is right at no stage", ErrHalfDone, h.name, s)
		case !fresh:
			return fmt.Errorf("%w: %s: %v, although the keys were %v before", ErrStale, h.name, s, least)
		case at > asked:
			return fmt.Errorf("%w: %s: %v, as if the keys were %v", ErrEarly, h.name, s, at)
		}
		proved[i] = at
	}
	return nil
}

// bounds returns the stage that was acknowledged when a sighting began, and the one that had
// been asked for when it ended.
func (h *story) bounds(s *sighting) (acked, asked stage) {
	for _, c := range h.changes {
		if !c.acked.IsZero() && c.acked.Before(s.begun) {
			acked++
		}
		if !c.begun.After(s.ended) {
			asked++
		}
	}
	return acked, asked
}

// write writes the story as text, with the seconds since a time.
func (h *story) write(w io.Writer, since time.Time) {
	line := func(begun, ended time.Time, what any) {
		end := "?"
		if !ended.IsZero() {
			end = fmt.Sprintf("%.3f", ended.Sub(since).Seconds())
		}
		fmt.Fprintf(w, "  %10.3f – %10s  %v\n", begun.Sub(since).Seconds(), end, what)
	}
	fmt.Fprintln(w, h.name)
	for i, c := range h.changes {
		line(c.begun, c.acked, fmt.Sprintf("the change to %v, in %d tries", stage(i+1), c.tries))
	}
	for i := range h.seen {
		line(h.seen[i].begun, h.seen[i].ended, &h.seen[i])
	}
}
