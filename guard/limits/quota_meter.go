package limits

import (
	"hash/maphash"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/stemedb/stemedb/api/v1"
)

// What requests cost, in units.
const (
	CostAssert = v1.ClaimUnits // each assertion
	CostVote   = 1             // each vote
	costQuery  = 5             // a query by one lens or none
	costLens   = 1             // each further lens of it
	bodyUnit   = v1.BytesPerUnit
)

// QueryCost is what a query by some lenses costs.
func QueryCost(lenses int) uint64 { return costQuery + costLens*uint64(max(lenses-1, 0)) }

// BodyCost is what the body of a request costs, whatever it asks for: one unit
// for each 1,024 bytes that it begins.
func BodyCost(bytes int64) uint64 { return (uint64(max(bytes, 0)) + bodyUnit - 1) / bodyUnit }

// BaseQuota is how many units may be used in an hour at a multiplier of 1.
const BaseQuota = 10_000

const (
	// windowSeconds is the length of a window. Windows begin at whole hours of
	// unix time.
	windowSeconds = 3600
	// meterShards × shardEntries principals have an account of their own in a window.
	meterShards  = 32
	shardEntries = 3125
	// lightUse is how many units a principal may have used and still be
	// forgotten to make room.
	lightUse = 100
	// maxInstances bounds the runs of nodes that report usage in one window.
	maxInstances = 256
	// maxUse bounds the units of one principal, node and window.
	maxUse = 1 << 40
)

// Quota is how much a principal may use in the present window.
type Quota struct {
	Limit     uint64 // units
	Remaining uint64 // units
	Reset     uint64 // when the next window begins, unix seconds
}

// Meter counts what each principal uses in windows of one hour, on this node
// and, as far as they have reported it, on the others. It holds 100,000 principals in
// a window. Beyond that a newcomer takes the place of one that used at most 100
// units, who begins anew; where there is none, the newcomers of a window share
// one account, and one limit. Whoever used more is never forgotten before the
// window ends.
//
// Usage is reported as sums over the life of this meter, so that a message may be
// lost, repeated or overtaken: the next one, or the State, makes up for it.
type Meter struct {
	instance uint64 // this run of the node, a random number
	seed     maphash.Seed
	shards   [meterShards]meterShard

	instanceMu     sync.Mutex
	instanceWindow uint64
	instances      []uint64 // who reported usage in instanceWindow

	reportMu sync.Mutex // one Changes at a time
	next     int        // the shard that Changes begins with
}

type meterShard struct {
	mu      sync.Mutex
	window  uint64 // hours of unix time
	slots   map[Principal]uint32
	entries []meterEntry
	light   int      // entries that may be forgotten
	hand    int      // where the search for one of them goes on
	rest    use      // of those that found no place
	changed []uint32 // slots whose own usage is to be reported
	_       [64]byte // keeps the locks of neighbours apart
}

// use is two sums that only grow.
type use struct{ charged, refunded uint64 }

func (u use) total() uint64 { return u.charged - u.refunded }

// refund takes back what was charged, at most all of it.
func (u *use) refund(units uint64) { u.refunded += min(units, u.total()) }

func (u *use) charge(units uint64) { u.charged = min(u.charged+min(units, maxUse), maxUse) }

type meterEntry struct {
	who     Principal
	own     use
	others  uint64 // sum of reports
	reports []report
	waiting bool // the slot is in changed
}

// report is what another run of a node counted, which instance numbers in the
// meter's list for the window.
type report struct {
	instance int
	use      use
}

func (e *meterEntry) total() uint64 { return e.own.total() + e.others }

// NewMeter makes the meter of one run of a node.
func NewMeter() *Meter {
	m := &Meter{instance: rand.Uint64(), seed: maphash.MakeSeed()}
	for i := range m.shards {
		m.shards[i].slots = map[Principal]uint32{}
	}
	return m
}

func windowOf(now time.Time) uint64 { return uint64(max(now.Unix(), 0)) / windowSeconds }

// lock returns a principal's shard, locked.
func (m *Meter) lock(p Principal) *meterShard {
	s := &m.shards[maphash.Comparable(m.seed, p)%meterShards]
	s.mu.Lock()
	return s
}

// lockAt returns a principal's shard, locked, in the window of a time.
func (m *Meter) lockAt(p Principal, now time.Time) *meterShard {
	s := m.lock(p)
	s.enter(windowOf(now))
	return s
}

// stale reports whether a window is the one before another: the time was taken
// before the hour, or the clock was put back a little. It counts in the later
// one.
func stale(window, current uint64) bool { return window+1 == current }

// enter begins a window, and forgets any other.
func (s *meterShard) enter(window uint64) {
	if window == s.window || stale(window, s.window) {
		return
	}
	s.window = window
	s.slots = map[Principal]uint32{}
	clear(s.entries)
	s.entries, s.changed = s.entries[:0], s.changed[:0]
	s.light, s.hand, s.rest = 0, 0, use{}
}

// find returns a principal's entry, nil if there is none.
func (s *meterShard) find(p Principal) *meterEntry {
	if i, ok := s.slots[p]; ok {
		return &s.entries[i]
	}
	return nil
}

// full reports whether every place is taken by one that is not to be forgotten.
func (s *meterShard) full() bool { return len(s.entries) == shardEntries && s.light == 0 }

// place returns a principal's entry, made if need be; nil if it is not there and
// the shard is full.
func (s *meterShard) place(p Principal) *meterEntry {
	if e := s.find(p); e != nil {
		return e
	}
	if s.full() {
		return nil
	}
	if len(s.entries) < shardEntries {
		s.slots[p] = uint32(len(s.entries))
		s.entries = append(s.entries, meterEntry{who: p})
		s.light++
		return &s.entries[len(s.entries)-1]
	}
	for s.entries[s.hand].total() > lightUse {
		s.hand = (s.hand + 1) % len(s.entries)
	}
	e := &s.entries[s.hand]
	delete(s.slots, e.who)
	s.slots[p] = uint32(s.hand)
	*e = meterEntry{who: p, waiting: e.waiting}
	s.hand = (s.hand + 1) % len(s.entries)
	return e
}

// change changes an entry and keeps the count of those that may be forgotten.
func (s *meterShard) change(e *meterEntry, f func(*meterEntry)) {
	before := e.total() <= lightUse
	f(e)
	switch after := e.total() <= lightUse; {
	case before && !after:
		s.light--
	case after && !before:
		s.light++
	}
}

// changeOwn changes what this node counted and has it reported.
func (s *meterShard) changeOwn(e *meterEntry, f func(*use)) {
	s.change(e, func(e *meterEntry) { f(&e.own) })
	if !e.waiting {
		e.waiting = true
		s.changed = append(s.changed, s.slots[e.who])
	}
}

// quota is what the principal of an entry, or one without, has left.
func (s *meterShard) quota(e *meterEntry, limit uint64) Quota {
	used := uint64(0)
	switch {
	case e != nil:
		used = e.total()
	case s.full():
		used = s.rest.total()
	}
	return Quota{Limit: limit, Remaining: limit - min(used, limit), Reset: (s.window + 1) * windowSeconds}
}

// Charge takes units from what a principal may use in the window of a time. If
// they are more than remain, nothing is charged and ok is false.
func (m *Meter) Charge(p Principal, units, limit uint64, now time.Time) (q Quota, ok bool) {
	s := m.lockAt(p, now)
	defer s.mu.Unlock()
	e := s.find(p)
	q = s.quota(e, limit)
	if units > q.Remaining {
		return q, false
	}
	if e == nil {
		e = s.place(p)
	}
	s.charge(e, units)
	q.Remaining -= units
	return q, true
}

// charge adds units to an entry, to the common account if there is none.
func (s *meterShard) charge(e *meterEntry, units uint64) {
	if e == nil {
		s.rest.charge(units)
		return
	}
	s.changeOwn(e, func(u *use) { u.charge(units) })
}

// Quota is what a principal may still use in the window of a time.
func (m *Meter) Quota(p Principal, limit uint64, now time.Time) Quota {
	s := m.lockAt(p, now)
	defer s.mu.Unlock()
	return s.quota(s.find(p), limit)
}

// Refund takes back units that this node charged at a time. Nothing is given
// back of a window that is over, nor more than this node charged in this one.
func (m *Meter) Refund(p Principal, units uint64, chargedAt time.Time) {
	s := m.lock(p)
	defer s.mu.Unlock()
	switch e := s.find(p); {
	case windowOf(chargedAt) != s.window:
	case e != nil:
		s.changeOwn(e, func(u *use) { u.refund(units) })
	default:
		s.rest.refund(units)
	}
}
