package timeline

import "github.com/stemedb/stemedb/assertion"

// Current selects the claims that tell what each speaker says now.
func Current(h *History, rules Rules) (*Selection, error) {
	summary := new(Summary)
	if h.HasLists || h.HasComplete {
		var err error
		summary, err = h.Summary()
		if err != nil {
			return nil, err
		}
	}
	if summary.flags&apart != 0 {
		return nil, ErrNeedsAllClaims
	}

	s := &Selection{history: h, rules: rules, loaded: map[assertion.Position]*assertion.Claim{}}
	if err := s.addQualified(); err != nil {
		return nil, err
	}
	for speaker := range h.Speakers {
		current, err := s.currentOf(speaker, summary)
		if err != nil {
			return nil, err
		}
		s.current = append(s.current, current)

		if err := s.addEndsOfDenials(speaker); err != nil {
			return nil, err
		}
	}
	return s, nil
}

func (s *Selection) currentOf(speaker int, summary *Summary) ([]*assertion.Claim, error) {
	e, err := s.history.Statement(speaker, 0)
	if err != nil {
		return nil, err
	}
	newest, err := s.add(e)
	if err != nil {
		return nil, err
	}

	list := newest.List()
	switch {
	case list == "" && !s.rules.Many:
		return []*assertion.Claim{newest}, nil
	case s.history.HasComplete && summary.marks.mayHave(completeKey(s.history.Speakers[speaker])):
		return s.sinceComplete(speaker)
	case s.rules.Many:
		return s.fromStatements(speaker, s.add)
	}
	return s.fromStatements(speaker, func(e *Entry) (*assertion.Claim, error) { return s.findInList(e, list, summary) })
}

// fromStatements returns the claims that find gives for the statements of a speaker, unless they are nil.
func (s *Selection) fromStatements(speaker int, find func(*Entry) (*assertion.Claim, error)) (found []*assertion.Claim, _ error) {
	for n := 0; ; n++ {
		e, err := s.history.Statement(speaker, n)
		if err != nil {
			return nil, err
		}
		if e == nil {
			return found, nil
		}

		c, err := find(e)
		if err != nil {
			return nil, err
		}
		if c != nil {
			found = append(found, c)
		}
	}
}

// findInList returns the newest claim that gives the value of a statement in a list, or nil. A list that is not
// complete has all values that were ever given with its mark.
func (s *Selection) findInList(e *Entry, list string, summary *Summary) (*assertion.Claim, error) {
	if !summary.marks.mayHave(memberKey(s.history.Speakers[e.Speaker], list, e.Value)) {
		return nil, s.step()
	}

	for e != nil {
		c, err := s.add(e)
		if err != nil {
			return nil, err
		}
		if c.List() == list {
			return c, nil
		}

		if err := s.step(); err != nil {
			return nil, err
		}
		e, err = s.history.Before(e)
		if err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// sinceComplete selects a speaker's claims back to the end of its newest complete value or list, and returns them.
func (s *Selection) sinceComplete(speaker int) (since []*assertion.Claim, _ error) {
	walk := claimWalk{store: s.history, speaker: speaker}
	var complete *assertion.Claim
	for {
		e, err := walk.next()
		if err != nil {
			return nil, err
		}
		if e == nil || complete != nil && e.Timestamp < complete.Timestamp {
			return since, nil
		}
		if !walk.atStatement() {
			if err := s.step(); err != nil {
				return nil, err
			}
		}

		c, err := s.add(e)
		if err != nil {
			return nil, err
		}
		if complete != nil && c.List() != complete.List() {
			return since, nil
		}
		since = append(since, c)

		if complete == nil && c.Complete() {
			if c.List() == "" {
				return since, nil
			}
			complete = c
		}
	}
}
