package containers

import (
	"slices"
	"sync"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/history"
)

// record is what the clients of one run asked and were told, and how long they
// waited.
type record struct {
	*history.History

	mu      sync.Mutex
	longest time.Duration // between two acknowledgements
	last    time.Time
	errs    []error
	reads   map[string]int // answered, by kind and node
}

func newRecord() *record {
	return &record{History: history.New(), last: time.Now(), reads: map[string]int{}}
}

// acknowledged notes the time of an acknowledgement.
func (r *record) acknowledged() {
	now := time.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.longest, r.last = max(r.longest, now.Sub(r.last)), now
}

// answered counts a read of a kind that a node answered.
func (r *record) answered(kind, node string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.reads[kind+" at "+node]++
}

// answers is how many reads of a kind a node has answered.
func (r *record) answers(kind, node string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.reads[kind+" at "+node]
}

func (r *record) fail(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.errs = append(r.errs, err)
}

// failures are what clients were not told, or told wrongly.
func (r *record) failures() []error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.errs)
}

// gap is the longest time between two acknowledgements, that since the last one
// included.
func (r *record) gap() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return max(r.longest, time.Since(r.last))
}

// restartGap forgets the gaps so far.
func (r *record) restartGap() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.longest, r.last = 0, time.Now()
}
