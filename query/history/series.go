package history

import (
	"slices"

	"github.com/stemedb/stemedb/internal/claims/guess"
)

// A reading is what a source says at once: one claim, or a list. A series is a run of a source's readings that are
// plain, have one style, and were stored in the order of their dates. Of the readings of a series up to any moment, an
// answer needs the first, the last of each recent value, and the one after each of those:
//
//	reading  1 2 3 4 5 6 7 8 9 10 11 12
//	value    a a a b b b a a a c  c  c
//	needed   a . . . . b a . a c  .  c
//
// The last ones are the current value and the earlier ones. Those after them tell since when the source has given a
// value, which decides what it overtakes on a fact that changes. Package expiry keeps claims for the same reasons.
// A reading is also needed while it is surer than all later ones of its value, or the last of them whose period has ended.

// recentValues is how many different readings of a series are kept. An answer lists ten earlier values.
const recentValues = 13

type reading struct {
	// claim is the first of claims.
	*claim
	claims []*claim
	// outdated is the moment from which on it is not the last reading of a recent value, or zero.
	outdated Moment
	// outweighed is that from which on it is not the surest either, or zero. surer is the last earlier one of its value that is surer.
	outweighed Moment
	surer      *reading
	// begins says that it is the first of a series, or in none.
	begins bool
}

// readingsOf groups the claims of one source, which are in the order of their dates.
func readingsOf(claims []*claim) []reading {
	readings := make([]reading, 0, len(claims))
	for len(claims) > 0 {
		first, n := claims[0], 1
		for n < len(claims) && claims[n].timestamp == first.timestamp && (claims[n].shown == first.shown || first.list != "" && claims[n].list == first.list) {
			n++
		}

		readings = append(readings, reading{claim: first, claims: claims[:n]})
		claims = claims[n:]
	}
	return readings
}

// isPlain reports whether its claims are plain, and differ only in their values.
func (r *reading) isPlain() bool {
	return !slices.ContainsFunc(r.claims, func(c *claim) bool {
		return !c.plain || c.style != r.style || c.confidence != r.confidence || c.shown != r.shown || c.signers[0] != r.signers[0] ||
			c.list != r.list || c.complete != r.complete || c.ends && *c.period.Until != *r.period.Until
	})
}

// saysSame reports whether two readings have the same values. The mark of a complete list is new each time.
func (r *reading) saysSame(other *reading) bool {
	sameList := r.list == other.list || r.complete && r.list != "" && other.list != ""
	return sameList && r.complete == other.complete && slices.EqualFunc(r.claims, other.claims, func(a, b *claim) bool { return a.value == b.value })
}

// series follows the readings of one source.
type series struct {
	*History
	// editions are the moments of the source's editions.
	editions []Moment
	// mayRepeat and mayThin are false if other claims of the source make the date of each reading matter.
	mayRepeat, mayThin bool

	// recent has the last reading of each signer and value in the present series, the oldest first.
	recent []*reading
	// sharesSecond says that the series began in the same second as another reading of the source.
	sharesSecond bool
}

// findSeries marks those claims of one source that repeat it, and notes from when on each is needless.
func (h *History) findSeries(claims []*claim, editions []Moment) {
	if len(claims) < 2 {
		return
	}

	s := series{History: h, editions: editions, mayRepeat: true, mayThin: true}
	confidences := guess.Empty()
	for _, c := range claims {
		confidences.Add(c.confidence)
		s.mayRepeat = s.mayRepeat && !c.derived && !c.isAnnouncement()
		s.mayThin = s.mayThin && !c.derived && !c.bearsOnOlder()
	}
	if h.changes && confidences.HasGuess() { // which may fail to replace an earlier value
		s.mayRepeat, s.mayThin = false, false
	}

	readings := readingsOf(claims)
	for i := range readings {
		r := &readings[i]
		r.begins = !s.continueWith(r)
		if r.begins {
			s.recent, s.sharesSecond = s.recent[:0], i > 0 && readings[i-1].timestamp == r.timestamp
		}
		if r.isPlain() {
			s.recent = append(s.recent, r)
		}
	}

	for i := 1; i < len(readings) && s.mayThin; i++ {
		r, before := &readings[i], &readings[i-1]
		if r.begins || r.outweighed == (Moment{}) || before.outdated == (Moment{}) {
			continue
		}
		for _, c := range r.claims {
			c.needlessFrom = latest(r.outweighed, before.outdated)
		}
	}
}

// continueWith reports whether a reading continues the series, and if so makes room for it among the recent ones.
func (s *series) continueWith(r *reading) bool {
	if len(s.recent) == 0 || !r.isPlain() {
		return false
	}

	last := s.recent[len(s.recent)-1]
	inOrder := last.shown.compare(r.shown) <= 0 && (!r.ends || last.ends && *last.period.Until <= *r.period.Until)
	rivals := s.changes && last.timestamp == r.timestamp && !last.saysSame(r) // one second is one reading there
	if last.style != r.style || !inOrder || rivals {
		return false
	}

	same := slices.IndexFunc(s.recent, func(old *reading) bool { return old.signers[0] == r.signers[0] && old.saysSame(r) })
	switch {
	case same >= 0:
		s.noteRepetition(same, r)
	case len(s.recent) < recentValues:
		return true
	case !s.mayForget(s.recent[0], r):
		return false
	default:
		same = 0
		if s.forgetsFrom == (Moment{}) || r.shown.compare(s.forgetsFrom) < 0 {
			s.forgetsFrom = r.shown
		}
	}

	s.recent[same].outdateBy(r)
	s.recent = slices.Delete(s.recent, same, same+1)
	return true
}

// outdateBy notes that a later reading repeats this one, or has made its value too old to be listed.
func (r *reading) outdateBy(later *reading) {
	r.outdated = later.shown
	if later.ends {
		r.outdated = latest(later.shown, Moment{At: uint64(*later.period.Until)})
	}

	repeats := r.saysSame(later)
	for old := r; old != nil; old = old.surer {
		if repeats && old.confidence > later.confidence {
			later.surer = old
			return
		}
		old.outweighed = r.outdated
	}
}

// mayForget reports whether a reading has replaced an old one for good. A source that has once agreed with a decision
// challenges it by going back, and a value can run through many different lists.
func (s *series) mayForget(old, r *reading) bool {
	replaces := r.complete || !s.many && old.list == ""
	return replaces && old.signers[0] == r.signers[0] && !s.decided && !(s.changes && s.lists)
}

// noteRepetition marks a reading that says the same as one of the recent ones, if nothing else has happened in between.
func (s *series) noteRepetition(same int, r *reading) {
	old := s.recent[same]
	differs := slices.ContainsFunc(s.recent[same:], func(other *reading) bool { return !other.saysSame(r) || other.confidence != r.confidence })
	lapsed := old.ends && *old.period.Until <= int64(r.shown.At)

	next, _ := slices.BinarySearchFunc(s.editions, old.shown, Moment.compare)
	inEdition := next < len(s.editions) && s.editions[next].compare(r.shown) <= 0
	if !s.mayRepeat || differs || lapsed || inEdition || old.begins && s.sharesSecond {
		return
	}

	for _, c := range r.claims {
		c.repeats = true
	}
	for _, c := range old.claims {
		c.outlasted = true
	}
}
