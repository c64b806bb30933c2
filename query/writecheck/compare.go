package writecheck

import (
	"maps"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// difference is how what a source says differs from a statement.
type difference struct {
	// missing says that its signers do not say all of it.
	missing bool
	// newer are their claims that replace it or add to it, and remaining the earlier ones that it leaves out.
	newer, remaining []voice
	// others are the claims of other signers that differ from it.
	others []voice
}

// compare returns why a source does not say just what a statement says, or nil if it does.
func (h *history) compare(s *statement, said []voice, relevant []*claim, now uint64) *v1.WhyNot {
	d := h.differenceOf(s, said)
	if d.missing && len(d.newer) == 0 { // what has replaced it may have been denied since
		d.newer = h.newerClaims(s, relevant, true)
	}
	if d.missing && len(d.others) == 0 {
		d.others = h.newerClaims(s, relevant, false)
	}

	hasLaterDate := func(v voice) bool { return s.dateOf(v.claim) > s.oldest.Timestamp }
	switch {
	case slices.ContainsFunc(d.newer, hasLaterDate) && s.isDated(now):
		return s.replacedBy(v1.ReasonLaterDate, d.newer)
	case slices.ContainsFunc(d.newer, s.wasStoredBefore):
		return s.replacedBy(v1.ReasonNewerStatement, d.newer)
	case len(d.newer) > 0:
		return s.replacedBy(v1.ReasonSlowerClock, d.newer)
	case d.missing && slices.ContainsFunc(d.others, hasLaterDate) && s.isDated(now):
		return report(v1.ReasonLaterDate, d.others)
	case len(d.remaining) > 0:
		return report(v1.ReasonValuesRemain, d.remaining)
	case len(d.others) > 0, d.missing:
		return report(v1.ReasonOtherSigner, d.others)
	}
	return nil
}

func (h *history) differenceOf(s *statement, said []voice) (d difference) {
	written := map[meaning]bool{}
	for _, c := range s.claims {
		written[h.meaningOf(c)] = true
	}
	unsaid := maps.Clone(written)
	whole := s.replacesOthers(h.many) || h.followsList(s, said, written)

	for _, v := range said {
		means := h.meaningOf(v.claim)
		own := slices.Contains(s.agents, v.agent)
		contradicts := written[means.opposite()]
		switch {
		case written[means] && own && s.dateOf(v.claim) > s.oldest.Timestamp && mustBeNewest(&s.oldest.Assertion):
			d.newer = append(d.newer, v)
		case written[means]:
			if own {
				delete(unsaid, means)
			}
		case !contradicts && (means.denies || !whole || h.rules.IsUnknown(v.Object)):
		case own && s.isInList(v.claim):
		case own && (v.newerThan(s.oldest) || s.dateOf(v.claim) > s.oldest.Timestamp):
			d.newer = append(d.newer, v)
		case own:
			d.remaining = append(d.remaining, v)
		default:
			d.others = append(d.others, v)
		}
	}

	d.missing = len(unsaid) > 0
	return d
}

// followsList reports whether a single value of a predicate with many values comes right after a list of its
// signer. A list of one value has no mark, so it may be meant as a shorter list. Any other single value is an addition.
func (h *history) followsList(s *statement, said []voice, written map[meaning]bool) bool {
	if s.oldest.qualifiers.Denies || s.oldest.list != "" {
		return false
	}
	for _, v := range said {
		if slices.Contains(s.agents, v.agent) && !v.qualifiers.Denies && !written[h.meaningOf(v.claim)] {
			return v.list != "" && !assertion.StandsApart(v.list)
		}
	}
	return false
}

// isInList reports whether a claim is a value of the statement's list that came in another request.
func (s *statement) isInList(c *claim) bool {
	return c.list != "" && c.list == s.oldest.list && !c.qualifiers.Denies && (len(s.claims) == 1 || c.Timestamp == s.oldest.Timestamp)
}

// newerClaims returns the claims with a later place than a statement, of its own signers or of the others.
func (h *history) newerClaims(s *statement, relevant []*claim, own bool) (newer []voice) {
	for _, c := range relevant {
		later := c.newerThan(s.oldest) || s.dateOf(c) > s.oldest.Timestamp
		repeats := len(s.claims) == 1 && h.meaningOf(c) == h.meaningOf(s.oldest) // one value of a list does replace the list
		ends := !c.qualifiers.HoldsAt(s.at)
		if !later || !ends && (s.isInList(c) || repeats) {
			continue
		}
		for _, agent := range c.agents {
			if slices.Contains(s.agents, agent) == own {
				newer = append(newer, voice{c, agent})
			}
		}
	}
	return newer
}

// dateOf is the date with which a claim competes with the statement. Against one without a period,
// an announcement is as new as its start.
func (s *statement) dateOf(c *claim) uint64 {
	if s.oldest.qualifiers.Timed() || c.qualifiers.Denies {
		return c.Timestamp
	}
	return uint64(max(int64(c.Timestamp), period(c.qualifiers)[0]))
}

// isDated reports whether the statement's timestamp is a date of its source, and not the time of a clock. A clock
// may be as far behind as it may be ahead.
func (s *statement) isDated(now uint64) bool {
	return s.oldest.Timestamp+assertion.MaxFutureSeconds < now && s.oldest.Event() == ""
}

// mustBeNewest reports whether a claim with a later date is in the way of a, even if it has the same value. That
// holds for a writer's undated values. Otherwise their confidence would be lost, and so would their order among retries.
func mustBeNewest(a *assertion.Assertion) bool { return a.Complete() && a.Event() != "" }

// wasStoredBefore reports whether all of the statement was committed before another claim.
func (s *statement) wasStoredBefore(other voice) bool {
	return !slices.ContainsFunc(s.claims, func(c *claim) bool { return c.Commit.Compare(other.Commit.Position) > 0 })
}

// replacedBy is report for claims that a new one with a high enough timestamp would replace.
func (s *statement) replacedBy(reason v1.WhyNotReason, newer []voice) *v1.WhyNot {
	why := report(reason, newer)
	for _, v := range newer {
		date := s.dateOf(v.claim)
		if !s.oldest.complete && questionOf(&v.Assertion) != questionOf(&s.oldest.Assertion) {
			date++ // in the same second, the two would be rows of one file
		}
		why.WinsAt = max(why.WinsAt, date)
	}
	return why
}
