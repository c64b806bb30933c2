package timeline

import (
	"slices"
	"sort"

	"github.com/stemedb/stemedb/assertion"
)

// queue holds entries with the newest one last.
type queue []*Entry

// push adds an entry, unless it is nil.
func (q *queue) push(e *Entry) {
	if e != nil {
		at := sort.Search(len(*q), func(i int) bool { return (*q)[i].newer(e) })
		*q = slices.Insert(*q, at, e)
	}
}

// peek returns the newest entry, or nil.
func (q queue) peek() *Entry {
	if len(q) == 0 {
		return nil
	}
	return q[len(q)-1]
}

// pop removes and returns the newest entry, or nil.
func (q *queue) pop() *Entry {
	e := q.peek()
	if e != nil {
		*q = (*q)[:len(*q)-1]
	}
	return e
}

// claimWalk goes through the claims of one speaker, newest first, by merging its statements with their repetitions.
type claimWalk struct {
	store   Store
	speaker int
	// skipRuns leaves out the middle of each run of claims for one value.
	skipRuns bool
	// others are claims of the speaker that the walk does not visit, but that interrupt a run.
	others []*assertion.Claim

	queue queue
	// last is the claim that was returned last. statement is the last one that was queued, of so many statements.
	last, statement *Entry
	statements      int
}

// next returns nil at the end.
func (w *claimWalk) next() (_ *Entry, err error) {
	if w.last == w.statement {
		w.statement, err = w.store.Statement(w.speaker, w.statements)
		if err != nil {
			return nil, err
		}
		w.statements++
		w.queue.push(w.statement)
	}

	if w.last != nil {
		repetition, err := w.nextRepetition()
		if err != nil {
			return nil, err
		}
		w.queue.push(repetition)
	}

	w.last = w.queue.pop()
	return w.last, nil
}

// atStatement reports whether the last claim was a statement, and no repetition.
func (w *claimWalk) atStatement() bool { return w.last == w.statement }

func (w *claimWalk) nextRepetition() (*Entry, error) {
	if !w.skipRuns {
		return w.store.Before(w.last)
	}

	var interrupted uint64
	if other := w.queue.peek(); other != nil {
		interrupted = other.Timestamp
	}
	for _, other := range w.others {
		if other.Timestamp <= w.last.Timestamp {
			interrupted = max(interrupted, other.Timestamp)
		}
	}

	first, err := w.store.OldestAfter(w.last, interrupted)
	if err != nil {
		return nil, err
	}
	if first != nil {
		return first, nil
	}
	return w.store.Before(w.last)
}

// walkStatements visits the statements of all speakers, newest first, until visit returns false. With each it passes
// the next older one of the same speaker, or nil.
func (h *History) walkStatements(visit func(e, older *Entry) (bool, error)) error {
	var next queue
	for speaker := range h.Speakers {
		e, err := h.Statement(speaker, 0)
		if err != nil {
			return err
		}
		next.push(e)
	}

	visited := make([]int, len(h.Speakers))
	for e := next.pop(); e != nil; e = next.pop() {
		visited[e.Speaker]++
		older, err := h.Statement(e.Speaker, visited[e.Speaker])
		if err != nil {
			return err
		}
		next.push(older)

		more, err := visit(e, older)
		if err != nil {
			return err
		}
		if !more {
			break
		}
	}
	return nil
}
