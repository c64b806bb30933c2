package corrections

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// chooseTargets finds the claims that go. If the request names a value, it returns the other current claims.
func (p *planner) chooseTargets() (current []*assertion.Claim) {
	p.staying = p.own
	switch {
	case len(p.Replaces) > 0:
		current = p.chooseByValue()
	case p.Overrule && len(p.named) > 0:
		p.targets = append(slices.Clone(p.named), p.inTheWayOf(p.named[0])...)
	case len(p.Corrects) > 0:
		p.targets = slices.Clone(p.named)
	default:
		p.targets = slices.Clone(p.own)
	}

	goes := map[assertion.Hash]bool{}
	for _, c := range p.targets {
		goes[c.Hash] = true
	}
	p.staying = keep(p.own, func(c *assertion.Claim) bool { return !goes[c.Hash] })
	return current
}

// chooseByValue picks the current claims with a value of Replaces, and returns the other current ones.
func (p *planner) chooseByValue() (rest []*assertion.Claim) {
	for _, c := range p.current(p.own) {
		if slices.Contains(p.Replaces, c.Object) {
			p.named = append(p.named, c)
		} else {
			rest = append(rest, c)
		}
	}

	p.targets = slices.Clone(p.named)
	return rest
}

// withdrawReturning adds to the targets the earlier claims that would count again once the planned ones have taken
// the place of the named ones, as when those come from another source. The others stay in the history.
func (p *planner) withdrawReturning() error {
	var standing []*assertion.Claim
	for i := range p.out.Claims {
		c, err := p.asStored(&p.out.Claims[i])
		if err != nil {
			return err
		}
		standing = append(standing, c)
	}

	for _, old := range p.staying { // newest first, so whatever could silence one has been looked at
		if err := p.Step(); err != nil {
			return err
		}

		wasSilenced := slices.ContainsFunc(p.targets, func(c *assertion.Claim) bool { return p.silences(c, old) && samePeriod(c, old) })
		if wasSilenced && !slices.ContainsFunc(standing, func(c *assertion.Claim) bool { return p.silences(c, old) }) {
			p.targets = append(p.targets, old)
		} else {
			standing = append(standing, old)
		}
	}
	return nil
}

// inTheWayOf returns the agent's other claims that would stand against an administrator's correction of one. The
// rest of its list stays, and so do denials and what the agent says of other times.
func (p *planner) inTheWayOf(wrong *assertion.Claim) []*assertion.Claim {
	if p.isPast(wrong) {
		return nil
	}

	otherValues := keep(p.own, func(c *assertion.Claim) bool { return c.Object != wrong.Object || c.Shortens(&wrong.Assertion) })
	holdsNow := p.periodOfNamed(wrong, otherValues).holdsAt(p.At)
	denies := wrong.Qualifiers().Denies
	return keep(p.own, func(c *assertion.Claim) bool {
		switch {
		case c.Hash == wrong.Hash, c.Qualifiers().Denies != denies:
			return false
		case c.Object == wrong.Object:
			return samePeriod(c, wrong) || holdsNow && c.Qualifiers().HoldsAt(p.At)
		case p.out.Many, c.Qualified(), denies, p.holdTogether(c, wrong):
			return p.takesPlaceOf(wrong, c)
		}
		return holdsNow
	})
}

// isPast reports whether the agent has replaced a claim by one that stays.
func (p *planner) isPast(old *assertion.Claim) bool {
	return slices.ContainsFunc(p.staying, func(c *assertion.Claim) bool { return p.takesPlaceOf(c, old) })
}
