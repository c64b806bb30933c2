package pass

import (
	"slices"
	"strings"
	"sync"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

const (
	maxListingStarts = 256
	// A start is remembered if it saves looking up leastSavedNames, and has at most maxOutsideNames.
	leastSavedNames = 32
	maxOutsideNames = 1024
)

// listingStart is what a listing has to find out before it knows its first entity.
type listingStart struct {
	// outside are the main names that lack the prefix, sorted.
	outside []string
	// after is a name up to which no main name has the prefix, or "".
	after string
	// saved is how many names were looked up for all this.
	saved int
	// index is the log index of the state that it is true of.
	index uint64
	// final says that this state is one of the past, which later entries do not change.
	final bool
}

// pass moves the start past those of some sorted names that come before all the main names among them.
func (s *listingStart) pass(names, main []string) {
	if len(main) > 0 {
		names = names[:slices.Index(names, main[0])]
	}
	if len(names) > 0 {
		s.after = names[len(names)-1]
		s.saved += len(names)
	}
}

// changedBy reports whether an event may have made a start untrue. So may any kind that is not named here.
func (s *listingStart) changedBy(e *assertion.Event, prefix string) bool {
	passed := func(subject string) bool { return strings.HasPrefix(subject, prefix) && subject <= s.after }
	if claim := e.Stated(); claim != nil {
		return passed(claim.Subject)
	}
	switch entry := e.Entry.(type) {
	case *assertion.Settlement:
		return passed(entry.Subject)
	case *assertion.Vote, *assertion.Source, *assertion.Computed, *assertion.Schema, *assertion.Clock:
		return false
	}
	return true
}

// listingKey has everything that a start depends on, apart from the log index.
type listingKey struct {
	cluster, scope, prefix string
	aliases, pairs         bool
	known, until, purged   uint64
}

// Starts remembers the starts of recent listings, so that each page of a table need not find its start again.
// It changes no result. A nil one remembers nothing.
type Starts struct {
	mu   sync.Mutex
	held map[listingKey]listingStart
}

// keyOf returns false while a publication is under way, because the feed then lacks its records.
func keyOf(l *listing) (_ listingKey, usable bool, _ error) {
	r := l.r
	purged, err := r.View.PurgeIndex()
	key := listingKey{cluster: r.View.ClusterID(), scope: r.Scope, prefix: l.a.Filter.Subject, aliases: l.a.Aliases, pairs: l.pairs,
		known: query.Until(r.KnownAt), until: query.Until(l.a.Filter.AsOf), purged: purged}
	return key, err == nil && !r.Publishing(), err
}

// get returns a start that is true of a listing's state, or nil. To see whether an earlier one still is, it reads
// no more events than that has saved names.
func (all *Starts) get(l *listing) (*listingStart, error) {
	if all == nil {
		return nil, nil
	}
	key, usable, err := keyOf(l)
	if !usable {
		return nil, err
	}
	all.mu.Lock()
	start, found := all.held[key]
	all.mu.Unlock()
	if !found || start.index > l.r.Index() {
		return nil, nil
	}
	at := assertion.EndOf(start.index)
	left := start.saved
	for more := !start.final && start.index < l.r.Index(); more; {
		if left <= 0 {
			return nil, nil
		}
		var events []assertion.Event
		events, more, err = l.r.Whole.Feed(at, min(left, l.r.Engine.Limits.Events))
		if err != nil || more && len(events) == 0 {
			return nil, err
		}
		for i := range events {
			if start.changedBy(&events[i], key.prefix) {
				return nil, nil
			}
			at = events[i].Commit.Position
		}
		left -= len(events)
	}
	return &start, nil
}

// put remembers the start of a listing, if that is worth it.
func (all *Starts) put(l *listing) error {
	start := *l.start
	if all == nil || start.saved < leastSavedNames || len(start.outside) > maxOutsideNames {
		return nil
	}
	key, usable, err := keyOf(l)
	if !usable {
		return err
	}
	start.index = l.r.Index()
	start.final = key.known < l.r.View.Applied().CommittedAt
	all.mu.Lock()
	defer all.mu.Unlock()
	for other := range all.held {
		if other.purged < key.purged { // it may have a name that is erased
			delete(all.held, other)
		}
	}
	if all.held == nil || len(all.held) == maxListingStarts {
		all.held = map[listingKey]listingStart{}
	}
	all.held[key] = start
	return nil
}
