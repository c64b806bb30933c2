package corrections

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// chooseTargets finds the claims that go. If the request names a value, it returns the other current claims.
func (p *planner) chooseTargets() (current []*assertion.Claim, err error) {
	p.staying = p.own
	switch {
	case len(p.Replaces) > 0:
		current, err = p.chooseByValue()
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
	return current, err
}

// chooseByValue picks the current claims with a value of Replaces, and the outdated ones that would count again
// without them. It returns the other current ones.
func (p *planner) chooseByValue() (rest []*assertion.Claim, _ error) {
	var outdated []*assertion.Claim
	for _, old := range p.own {
		if err := p.Step(); err != nil {
			return nil, err
		}

		outdates := func(newer *assertion.Claim) bool { return takesPlaceOf(newer, old, p.out.Many) }
		switch {
		case slices.ContainsFunc(rest, outdates): // it stays in the history
		case slices.ContainsFunc(p.named, outdates):
			outdated = append(outdated, old)
		case slices.Contains(p.Replaces, old.Object):
			p.named = append(p.named, old)
		default:
			rest = append(rest, old)
		}
	}

	p.targets = slices.Concat(p.named, outdated)
	return rest, nil
}

// inTheWayOf returns the agent's other claims that would stand against an administrator's correction of one. The
// rest of its list stays, and so do denials and what the agent says of other times.
func (p *planner) inTheWayOf(wrong *assertion.Claim) []*assertion.Claim {
	if p.isPast(wrong) {
		return nil
	}

	otherValues := keep(p.own, func(c *assertion.Claim) bool { return c.Object != wrong.Object || c.Shortens(&wrong.Assertion) })
	holdsNow := periodOfNamed(wrong, otherValues, p.out.Many).holdsAt(p.At)
	denies := wrong.Qualifiers().Denies
	return keep(p.own, func(c *assertion.Claim) bool {
		switch {
		case c.Hash == wrong.Hash, c.Qualifiers().Denies != denies:
			return false
		case c.Object == wrong.Object:
			return periodOf(&c.Assertion).equal(periodOf(&wrong.Assertion)) || holdsNow && c.Qualifiers().HoldsAt(p.At)
		case p.out.Many, c.Qualified(), denies, holdTogether(c, wrong):
			return assertion.NewerClaim(wrong, c) && takesPlaceOf(wrong, c, p.out.Many)
		}
		return holdsNow
	})
}

// isPast reports whether the agent has replaced a claim by one that stays.
func (p *planner) isPast(old *assertion.Claim) bool {
	return slices.ContainsFunc(p.staying, func(c *assertion.Claim) bool {
		return assertion.NewerClaim(c, old) && takesPlaceOf(c, old, p.out.Many)
	})
}

// takesPlaceOf reports whether a signer's newer claim has made an older one a previous value.
func takesPlaceOf(newer, older *assertion.Claim, many bool) bool {
	return outranks(newer, older, many) && periodOf(&newer.Assertion).equal(periodOf(&older.Assertion))
}

// outranks reports whether a signer's newer claim replaces an older one while both hold.
func outranks(newer, older *assertion.Claim, many bool) bool {
	if newer.SourceHash != older.SourceHash || many && !newer.Complete() {
		return false
	}
	if newer.Qualifiers().Denies || older.Qualifiers().Denies {
		return false
	}

	list, olderList := newer.List(), older.List()
	return !assertion.StandsApart(list) && !assertion.StandsApart(olderList) && (list == "" || list != olderList)
}

// inOneList reports whether a signer has given two values together.
func inOneList(a, b *assertion.Claim) bool {
	return a.List() != "" && a.List() == b.List() && a.SourceHash == b.SourceHash && (!a.Complete() || !b.Complete() || a.Timestamp == b.Timestamp)
}

// holdTogether reports whether two values of a signer are in one list, or one was added to the other.
func holdTogether(a, b *assertion.Claim) bool {
	return inOneList(a, b) || assertion.IsAlso(a.List()) || assertion.IsAlso(b.List())
}
