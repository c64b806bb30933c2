package assertion

import "sync"

// maxEarlierHistories bounds the earlier states that a KeyHistory keeps, each of which may be as large as itself.
const maxEarlierHistories = 16

// earlierHistories caches the earlier states of one KeyHistory. Every read of the past needs one, and building it
// costs as much as there are changes.
type earlierHistories struct {
	mu sync.Mutex
	// byChanges has, for a number of changes, a function that builds their history once.
	byChanges map[int]func() *KeyHistory
}

// of returns the history of the first changes.
func (e *earlierHistories) of(changes []Recorded[Entry]) *KeyHistory {
	if len(changes) == 0 {
		return nil
	}
	return e.builder(changes)()
}

func (e *earlierHistories) builder(changes []Recorded[Entry]) func() *KeyHistory {
	e.mu.Lock()
	defer e.mu.Unlock()
	if build := e.byChanges[len(changes)]; build != nil {
		return build
	}

	if e.byChanges == nil {
		e.byChanges = map[int]func() *KeyHistory{}
	}

	// An arbitrary one makes room. If it were the oldest, reads that go round one time too many would never find theirs.
	for n := range e.byChanges {
		if len(e.byChanges) < maxEarlierHistories {
			break
		}
		delete(e.byChanges, n)
	}

	build := sync.OnceValue(func() *KeyHistory {
		h := NewKeyHistory(changes)
		h.earlier = e
		return h
	})
	e.byChanges[len(changes)] = build
	return build
}
