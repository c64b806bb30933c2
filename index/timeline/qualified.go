package timeline

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// A qualified claim has a period or a denial. The index keeps those apart from the statements, and all of them are
// selected. One that does not hold at the time of the answer bears on no other claim, unless it has ended it. One that
// holds bears only on the claims of its own speaker, or of its source if the fact changes.

// addQualified selects the qualified claims, and notes for each speaker which of them hold.
func (s *Selection) addQualified() error {
	var others []*assertion.Claim
	for _, c := range s.history.Qualified {
		if len(c.DerivedFrom) > 0 {
			return ErrNeedsAllClaims
		}
		s.claims = append(s.claims, c)
		if !c.Qualifiers().HoldsAt(s.rules.At) {
			others = append(others, c)
			continue
		}

		list := c.List()
		if list != "" && s.history.HasLists || assertion.StandsApart(list) { // the rest of its list may be anywhere
			return ErrNeedsAllClaims
		}
		s.holding = append(s.holding, c)
		if err := s.noteSpeakers(c); err != nil {
			return err
		}
	}

	for _, c := range others {
		if err := s.checkEnd(c); err != nil {
			return err
		}
	}
	return nil
}

// checkEnd returns ErrNeedsAllClaims if a claim that does not hold may have ended one that matters, since what
// counts instead may be anywhere.
func (s *Selection) checkEnd(c *assertion.Claim) error {
	endsPeriod := slices.ContainsFunc(s.holding, func(older *assertion.Claim) bool {
		return older.SourceHash == c.SourceHash && assertion.NewerClaim(c, older) && c.Shortens(&older.Assertion)
	})
	if endsPeriod {
		return ErrNeedsAllClaims
	}
	if !c.ReportsEnd() {
		return nil
	}

	for i, speaker := range s.history.Speakers {
		if speaker.Source != c.SourceHash {
			continue
		}
		harmless, err := s.hasMovedOn(i, c)
		if err != nil {
			return err
		}
		if !harmless {
			return ErrNeedsAllClaims
		}
	}
	return nil
}

// hasMovedOn reports whether a speaker has replaced all that it said before a claim, and has never given that claim's value.
func (s *Selection) hasMovedOn(speaker int, c *assertion.Claim) (bool, error) {
	if s.rules.Many || s.rules.Changes || s.history.HasLists || len(s.holdingOf[speaker]) > 0 {
		return false, nil
	}

	newest, err := s.history.Statement(speaker, 0)
	if err != nil || newest == nil || !newest.newer(&Entry{Timestamp: c.Timestamp, Position: c.Commit.Position}) {
		return false, err
	}
	same, err := s.history.StatementOn(speaker, IDOf(c.Object))
	return same == nil, err
}

func (s *Selection) noteSpeakers(c *assertion.Claim) error {
	speakers := s.history.Speakers
	sharesSource := slices.ContainsFunc(speakers, func(other Speaker) bool { return other.Source == c.SourceHash })
	for i := range c.Signatures {
		agent, counts := c.Voice(i)
		speaker := slices.Index(speakers, Speaker{c.SourceHash, agent})
		switch {
		case !counts:
		case speaker >= 0:
			if s.holdingOf == nil {
				s.holdingOf = map[int][]*assertion.Claim{}
			}
			s.holdingOf[speaker] = append(s.holdingOf[speaker], c)
		case s.rules.Changes && sharesSource: // as in AddBeginnings, for several signers on a source
			return ErrNeedsAllClaims
		}
	}
	return nil
}

// HasDenials reports whether a denial holds at the time of the answer.
func (s *Selection) HasDenials() bool { return slices.ContainsFunc(s.holding, isDenial) }

func isDenial(c *assertion.Claim) bool { return c.Qualifiers().Denies }

// addEndsOfDenials selects the statements with which a speaker may have taken back its denials. Unless it has stated the
// very value again, that may be any later one, since only the lens can tell whether it is another spelling.
func (s *Selection) addEndsOfDenials(speaker int) error {
	var oldest *Entry
	for _, c := range s.holdingOf[speaker] {
		if !c.Qualifiers().Denies {
			continue
		}
		denial := &Entry{Timestamp: c.Timestamp, Position: c.Commit.Position}
		e, err := s.history.StatementOn(speaker, IDOf(c.Object))
		if err != nil {
			return err
		}

		switch {
		case e != nil && e.newer(denial):
			if _, err := s.add(e); err != nil {
				return err
			}
		case s.rules.Changes && s.isDeniedTwice(speaker, c): // since when depends on what was said in between
			return ErrNeedsAllClaims
		case oldest == nil || oldest.newer(denial):
			oldest = denial
		}
	}

	if oldest == nil {
		return nil
	}
	return s.addStatementsAfter(speaker, oldest)
}

func (s *Selection) isDeniedTwice(speaker int, denial *assertion.Claim) bool {
	return slices.ContainsFunc(s.holdingOf[speaker], func(c *assertion.Claim) bool {
		return c != denial && c.Qualifiers().Denies && s.rules.Same(c.Object, denial.Object)
	})
}

// addStatementsAfter reads no claim before it knows that they are few enough.
func (s *Selection) addStatementsAfter(speaker int, after *Entry) error {
	var later []*Entry
	for {
		e, err := s.history.Statement(speaker, len(later))
		if err != nil {
			return err
		}
		if e == nil || !e.newer(after) {
			break
		}
		if err := s.step(); err != nil {
			return err
		}
		later = append(later, e)
	}

	for _, e := range later {
		if _, err := s.add(e); err != nil {
			return err
		}
	}
	return nil
}

// misleads reports whether the lens may ignore a claim where a search has relied on it. It does so with what a speaker
// said between an announcement and its start. That is harmless if the claim is only another earlier value.
func (s *Selection) misleads(speaker int, c *assertion.Claim) bool {
	holding := s.holdingOf[speaker]
	orderMatters := s.rules.Changes || slices.ContainsFunc(holding, isDenial)
	return slices.ContainsFunc(holding, func(h *assertion.Claim) bool {
		interim := h.Timestamp <= c.Timestamp && c.Timestamp < startOf(h) && !h.Qualifiers().Denies
		return interim && (orderMatters || h.Object == c.Object)
	})
}

// startOf is when a claim was made, or when its period begins if that is later.
func startOf(c *assertion.Claim) uint64 {
	from := c.Qualifiers().From
	if from == nil || *from < 0 {
		return c.Timestamp
	}
	return max(c.Timestamp, uint64(*from))
}
