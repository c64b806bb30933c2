package timeline

import (
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

const (
	// recentValues is how many of the newest replaced values the lens looks at.
	recentValues = 200
	// maxLookups bounds the pairs of a speaker and a value that are looked up at once.
	maxLookups = 5000
)

// AddRecent selects the support of all values that the lens would look at. It reports whether there are older ones.
func (s *Selection) AddRecent() (more bool, _ error) {
	var values []ValueID
	seen := map[ValueID]bool{}
	note := func(value ValueID) {
		if !seen[value] {
			seen[value] = true
			values = append(values, value)
		}
	}
	for _, current := range s.current {
		for _, c := range current {
			note(IDOf(c.Object))
		}
	}
	for _, c := range s.holding {
		note(IDOf(c.Object))
	}

	most := len(values) + recentValues
	err := s.history.walkStatements(func(e, _ *Entry) (bool, error) {
		note(e.Value)
		return len(values) <= most, nil
	})
	if err != nil {
		return false, err
	}
	return len(values) > recentValues, s.AddSupport(values)
}

// AddSupport selects, of each speaker, the newest and the strongest claim for some values.
func (s *Selection) AddSupport(values []ValueID) error {
	if len(values)*len(s.current) > maxLookups {
		return ErrNeedsAllClaims
	}

	for speaker := range s.current {
		for _, value := range values {
			e, err := s.history.StatementOn(speaker, value)
			if err != nil {
				return err
			}
			if e == nil || s.isCurrent(e) { // the repetitions of a current value count for nothing
				continue
			}
			if err := s.addStrongest(e); err != nil {
				return err
			}
		}
	}
	return nil
}

// isCurrent reports whether a statement certainly counts for its speaker.
func (s *Selection) isCurrent(e *Entry) bool {
	c := s.loaded[e.Position]
	current := s.current[e.Speaker]
	if c == nil || !slices.Contains(current, c) || len(s.holdingOf[e.Speaker]) > 0 {
		return false
	}
	return s.rules.Many && !s.history.HasComplete || c.List() == current[0].List()
}

// addStrongest selects a statement, and its repetitions for as long as one of them may be stronger.
func (s *Selection) addStrongest(e *Entry) error {
	var covered uint64
	for {
		c, err := s.add(e)
		if err != nil {
			return err
		}
		until, err := s.outweighsUntil(c)
		if err != nil {
			return err
		}
		covered = max(covered, until)
		if e.Timestamp <= covered {
			return nil
		}

		e, err = s.history.Before(e)
		if err != nil {
			return err
		}
		if e == nil || e.Timestamp <= covered {
			return nil
		}
		if err := s.step(); err != nil {
			return err
		}
	}
}

// outweighsUntil returns a date up to which no repetition of a claim is stronger than the claim.
func (s *Selection) outweighsUntil(c *assertion.Claim) (uint64, error) {
	repeated, err := s.history.HasRepetitions()
	if err != nil {
		return 0, err
	}
	if !repeated {
		return math.MaxUint64, nil
	}

	summary, err := s.history.Summary()
	if err != nil {
		return 0, err
	}
	if summary.mayHaveStronger(c) {
		return 0, nil
	}
	if s.rules.Decay.Of(c).None() {
		return math.MaxUint64, nil
	}

	imports, err := s.history.HasImports(c.SourceHash)
	if err != nil {
		return 0, err
	}
	if imports && s.rules.Decay == assertion.HearsayDecay() { // an imported repetition has not faded
		return 0, nil
	}
	return c.EffectiveTime(), nil
}
