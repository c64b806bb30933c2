package timeline

import (
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// AddBeginnings selects the claims that tell since when each source has given its current values, for a fact that
// changes. That matters only for a value that may overtake another, and so was stated at least rivalSeconds later.
func (s *Selection) AddBeginnings(rivalSeconds uint64) error {
	oldest := uint64(math.MaxUint64)
	if len(s.holding) > 0 {
		oldest = oldestOf(s.holding)
	}
	sources := map[assertion.Hash]bool{}
	for speaker, current := range s.current {
		sources[s.history.Speakers[speaker].Source] = true
		oldest = min(oldest, oldestOf(current))
	}
	if len(sources) < len(s.current) { // which signer has read a source last depends on all that they have said
		return ErrNeedsAllClaims
	}

	for speaker, current := range s.current {
		b := beginnings{oldest: oldest, same: s.rules.Same}
		for _, c := range slices.Concat(current, s.holdingOf[speaker]) {
			if startOf(c)-oldest >= rivalSeconds && !c.Qualifiers().Denies {
				b.sought = append(b.sought, c.Object)
			}
		}
		if err := s.addBeginningsOf(speaker, &b); err != nil {
			return err
		}
	}
	return nil
}

func oldestOf(claims []*assertion.Claim) uint64 {
	return slices.MaxFunc(claims, assertion.NewestFirst).Timestamp
}

// addBeginningsOf walks back until the beginnings are found. It also passes all seconds of the speaker's current list,
// since another value in between ends what came before it.
func (s *Selection) addBeginningsOf(speaker int, b *beginnings) error {
	current := s.current[speaker]
	first := slices.MaxFunc(current, assertion.NewestFirst)
	passed := !slices.ContainsFunc(current, func(c *assertion.Claim) bool { return c.Timestamp != first.Timestamp })

	walk := claimWalk{store: s.history, speaker: speaker, skipRuns: len(current) == 1, others: s.holdingOf[speaker]}
	for len(b.sought) > 0 || !passed {
		if err := s.step(); err != nil {
			return err
		}
		e, err := walk.next()
		if err != nil {
			return err
		}
		if e == nil {
			break
		}

		c, err := s.add(e)
		if err != nil {
			return err
		}
		inReading := func(h *assertion.Claim) bool { return h.Timestamp == c.Timestamp && !h.Qualifiers().Denies }
		if slices.ContainsFunc(walk.others, inReading) { // it may continue a value that seems to begin here
			return ErrNeedsAllClaims
		}
		b.see(c)
		passed = passed || c == first
	}
	return nil
}

// beginnings follows the readings of a source backwards. A reading is what it gives in one second, or in one list.
type beginnings struct {
	// oldest is the date of the oldest current claim of any source. A value that was given by then overtakes nothing.
	oldest uint64
	same   func(a, b assertion.ObjectValue) bool
	// sought are the values that every reading so far has had.
	sought  []assertion.ObjectValue
	reading []*assertion.Claim
}

// see takes in the next older claim.
func (b *beginnings) see(c *assertion.Claim) {
	if len(b.reading) > 0 && !sameReading(c, b.reading[len(b.reading)-1]) {
		b.sought = slices.DeleteFunc(b.sought, b.lacks)
		b.reading = b.reading[:0]
	}
	b.reading = append(b.reading, c)

	if c.Timestamp <= b.oldest {
		b.sought = slices.DeleteFunc(b.sought, func(v assertion.ObjectValue) bool { return v == c.Object })
	}
}

// lacks reports whether the reading has no spelling of a value.
func (b *beginnings) lacks(v assertion.ObjectValue) bool {
	if slices.ContainsFunc(b.reading, func(c *assertion.Claim) bool { return c.Object == v }) {
		return false
	}
	return !slices.ContainsFunc(b.reading, func(c *assertion.Claim) bool { return b.same(c.Object, v) })
}

func sameReading(older, newer *assertion.Claim) bool {
	return older.Timestamp == newer.Timestamp || !newer.Complete() && newer.List() != "" && newer.List() == older.List()
}
