package limits

import (
	"hash/maphash"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// breakerShards × shardBreakers principals with failures are remembered.
	breakerShards = 16
	shardBreakers = 1024
	// evictionTries is how many breakers are looked at for one that may be
	// forgotten.
	evictionTries = 64
)

// Breaker is the breaker of one principal at one time.
type Breaker struct {
	Principal Principal
	State     BreakerState
	// Failures of the last 60 s since the breaker was last closed, by reason.
	Failures map[Reason]int
	// OpenedAt and Until bound the time in which the breaker is, or if half-open
	// was, open. Zero if it is closed.
	OpenedAt, Until time.Time
}

// Breakers keeps out for a while who keeps failing: five failures within 60 s
// open a principal's breaker for 30 s. Then it is half-open: the next success
// closes it, the next failure opens it for another 30 s. Half-open for ten
// minutes, it is closed.
//
// Nodes report when a principal failed and when its breaker was last closed;
// the state follows from these alone. Sets of failures are united, of the
// closings the latest counts, so that nodes that know the same agree, however
// they came to know it: also that of five failures on several nodes the last
// opens. A failure at the very time of a closing is cleared by it.
//
// 16,384 principals are remembered. Beyond that one whose breaker is closed
// makes room for another; if none is found, the newcomer's failures do not
// count. An open breaker is never forgotten.
//
// A nil *Breakers knows of nobody and keeps out nobody; it can neither report nor
// be listed.
type Breakers struct {
	instance uint64 // this run of the node, a random number: marks its failures
	seed     maphash.Seed
	known    atomic.Int64 // principals remembered
	shards   [breakerShards]breakerShard

	reportMu sync.Mutex // one Changes at a time
	next     int        // the shard that Changes begins with
}

type breakerShard struct {
	mu      sync.RWMutex
	records map[Principal]*record
	changed map[Principal]struct{} // to be reported, all in records
	_       [64]byte               // keeps the locks of neighbours apart
}

// NewBreakers makes the breakers of one run of a node, all closed.
func NewBreakers() *Breakers {
	b := &Breakers{instance: rand.Uint64(), seed: maphash.MakeSeed()}
	for i := range b.shards {
		b.shards[i].records, b.shards[i].changed = map[Principal]*record{}, map[Principal]struct{}{}
	}
	return b
}

func (b *Breakers) shard(p Principal) *breakerShard {
	return &b.shards[maphash.Comparable(b.seed, p)%breakerShards]
}

// Closed reports, without waiting for anybody who changes one, whether a
// principal's breaker is closed.
func (b *Breakers) Closed(p Principal, now time.Time) bool {
	if b == nil || b.known.Load() == 0 {
		return true
	}
	s := b.shard(p)
	s.mu.RLock()
	defer s.mu.RUnlock()
	r := s.records[p]
	if r == nil {
		return true
	}
	state, _, _ := r.status(now.UnixNano())
	return state == Closed
}

// Allow reports whether a principal's request may be served, else how long it
// should wait. Half-open, it lets one through on this node; the next not until
// Success or Failure has said how it went, or a minute has passed.
func (b *Breakers) Allow(p Principal, now time.Time) (wait time.Duration, ok bool) {
	if b.Closed(p, now) {
		return 0, true
	}
	s := b.shard(p)
	s.mu.Lock()
	defer s.mu.Unlock()
	r, at := s.records[p], now.UnixNano()
	if r == nil {
		return 0, true
	}
	switch state, opened, until := r.status(at); {
	case state == Open:
		return time.Duration(until - at), false
	case state == HalfOpen && r.trying(opened, at):
		return trialWait, false
	case state == HalfOpen:
		r.trialAt, r.trialOf = at, opened
	}
	return 0, true
}

// Of is the state of a principal's breaker.
func (b *Breakers) Of(p Principal, now time.Time) (state BreakerState, wait time.Duration) {
	if b.Closed(p, now) {
		return Closed, 0
	}
	s := b.shard(p)
	s.mu.RLock()
	defer s.mu.RUnlock()
	r, at := s.records[p], now.UnixNano()
	if r == nil {
		return Closed, 0
	}
	state, _, until := r.status(at)
	return state, time.Duration(max(until-at, 0))
}

// Release ends a trial that Allow let through on this node and that was neither
// good nor bad: the next request is one.
func (b *Breakers) Release(p Principal) {
	if b == nil || b.known.Load() == 0 {
		return
	}
	s := b.shard(p)
	s.mu.Lock()
	defer s.mu.Unlock()
	if r := s.records[p]; r != nil {
		r.trialAt = 0
	}
}

// Success notes that a principal's request was good. It closes a half-open
// breaker that let a trial through on this node.
func (b *Breakers) Success(p Principal, now time.Time) {
	if b.Closed(p, now) {
		return
	}
	s := b.shard(p)
	s.mu.Lock()
	defer s.mu.Unlock()
	r, at := s.records[p], now.UnixNano()
	if r == nil {
		return
	}
	if state, opened, _ := r.status(at); state == HalfOpen && r.trying(opened, at) {
		s.close(p, r, at)
	}
}

// close closes a breaker, after everything that is known of it.
func (s *breakerShard) close(p Principal, r *record, now int64) {
	r.merge(max(now, r.newest()), nil)
	r.trialAt = 0
	s.changed[p] = struct{}{}
}

// Failure notes that a principal's request was bad. While the breaker is open
// that changes nothing: such requests were let through before.
func (b *Breakers) Failure(p Principal, reason Reason, now time.Time) {
	if b == nil {
		return
	}
	s, at := b.shard(p), now.UnixNano()
	s.mu.Lock()
	defer s.mu.Unlock()
	r := b.remember(s, p, at)
	if r == nil {
		return
	}
	state, _, _ := r.status(at)
	if state == Open {
		return
	}
	f := failure{at: max(at, r.newest()+1, r.closedAt+1), instance: b.instance, reason: reason, trial: state == HalfOpen}
	r.merge(0, []failure{f})
	r.trialAt = 0
	s.changed[p] = struct{}{}
}

// remember returns a principal's record, made if need be; nil if there is no
// room. The shard is locked.
func (b *Breakers) remember(s *breakerShard, p Principal, now int64) *record {
	if r := s.records[p]; r != nil {
		return r
	}
	if len(s.records) >= shardBreakers && !b.evict(s, now) {
		return nil
	}
	r := &record{}
	s.records[p] = r
	b.known.Add(1)
	return r
}

// evict forgets, of some breakers, the closed one of which nothing was heard
// for longest.
func (b *Breakers) evict(s *breakerShard, now int64) bool {
	var oldest Principal
	var since int64
	tries := 0
	for p, r := range s.records {
		if state, _, _ := r.status(now); state == Closed && (oldest.IsZero() || r.newest() < since) {
			oldest, since = p, r.newest()
		}
		tries++
		if tries == evictionTries {
			break
		}
	}
	if oldest.IsZero() {
		return false
	}
	b.forget(s, oldest)
	return true
}

func (b *Breakers) forget(s *breakerShard, p Principal) {
	delete(s.records, p)
	delete(s.changed, p)
	b.known.Add(-1)
}

// Reset closes a principal's breaker on all nodes and clears its failures. It
// reports whether there was anything to clear.
func (b *Breakers) Reset(p Principal, now time.Time) bool {
	s, at := b.shard(p), now.UnixNano()
	s.mu.Lock()
	defer s.mu.Unlock()
	r := s.records[p]
	if r == nil || !r.notable(at) {
		return false
	}
	s.close(p, r, at)
	return true
}

// List returns the breakers that are open, half-open, or closed with failures
// in the last 60 s, ordered by principal.
func (b *Breakers) List(now time.Time) []Breaker {
	list, at := []Breaker{}, now.UnixNano()
	for i := range b.shards {
		s := &b.shards[i]
		s.mu.RLock()
		for p, r := range s.records {
			if r.notable(at) {
				list = append(list, r.breaker(p, at))
			}
		}
		s.mu.RUnlock()
	}
	slices.SortFunc(list, func(x, y Breaker) int { return strings.Compare(x.Principal.String(), y.Principal.String()) })
	return list
}

// Open is the number of breakers that are open; half-open ones are not.
func (b *Breakers) Open(now time.Time) int {
	if b == nil {
		return 0
	}
	n := 0
	for i := range b.shards {
		s := &b.shards[i]
		s.mu.RLock()
		for _, r := range s.records {
			if state, _, _ := r.status(now.UnixNano()); state == Open {
				n++
			}
		}
		s.mu.RUnlock()
	}
	return n
}
