package lens

import (
	"iter"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// Sides are the claims for and against a decided value. Nothing in them depends on ageing or on a lens.
type Sides struct {
	// For and Against are sequences, so that a caller who needs only the first of many claims reads no more.
	For, Against iter.Seq[Testimony]
	// Stated says that a claim on the question counts, and Known that one says more than "unknown". Decisions store
	// Known and compare it later, so it keeps to RulesV6, by which a dash is a value.
	Stated, Known bool
	// LeastSupport is a weight, without ageing, that the voices of For have at least. It is taken from the
	// tally, and may be 0 if that does not tell.
	LeastSupport float64
}

// Testimony is a claim on one of the Sides. A claim with several signers may have several.
type Testimony struct {
	Claim *assertion.Claim
	// Voice is the source of the claim, or that of the original if it is a copy.
	Voice assertion.Hash
	// Date is when the claim was made, even if an edition has repeated it since. It is 0 for a row of an
	// edition without dates, since a new file says nothing about when an unchanged value was seen.
	Date uint64
}

// Sides sorts the claims that count by how they bear on a decided value. Each claim is compared with that
// value itself, so a tolerance is measured from it. whole are all values of a decision that gives the
// whole answer, and nil for one that leaves other values open. The input must not be from sums.
func (in *Input) Sides(v assertion.DecidedValue, whole []assertion.DecidedValue) (sides Sides) {
	d := sideSorter{in: in, decided: v, values: in.relations(), same: in.Equality(), bearings: map[side]bearing{}}
	if !d.values.many && !v.Denied {
		d.findAgreeingAnswers()
		for _, other := range whole {
			if !other.Denied {
				d.accepted = append(d.accepted, other.Value)
			}
		}
	}
	former := in.Rules.upTo(RulesV6)
	var pro, against []*statement
	ended, outdated := in.overtake(in.overtaken, d.endsDissent, in.contradiction())
	for i, statements := range [][]statement{in.statements, outdated, ended} {
		mayContradict := i < 2
		for j := range statements {
			s := &statements[j]
			sides.Stated, sides.Known = true, sides.Known || !former.IsUnknown(s.claim.Object)
			switch b := d.bearingOf(s); {
			case b == supports:
				pro = append(pro, s)
			case b == contradicts && mayContradict:
				against = append(against, s)
			}
		}
	}
	sides.For, sides.Against = in.testimonies(pro), in.testimonies(against)
	if len(pro) > 0 && !v.Denied && !in.Rules.Agents {
		sides.LeastSupport = d.supportOfGroup(pro[0].value)
	}
	return sides
}

// supportOfGroup returns the stated support of a value of the tally, if all that counts for it supports the decision.
func (d *sideSorter) supportOfGroup(value assertion.ObjectValue) float64 {
	for i := range d.in.statements {
		if s := &d.in.statements[i]; s.value == value && !s.denies && d.bearingOf(s) != supports {
			return 0
		}
	}
	return d.in.statedSupport(value)
}

// StatedSupport returns the weight, without ageing, of the voices that count for a value. An input from sums can tell that too.
func (in *Input) StatedSupport(value assertion.ObjectValue) float64 {
	return in.statedSupport(in.countsAs(value))
}

func (in *Input) statedSupport(root assertion.ObjectValue) float64 {
	for i := range in.Tally.Values {
		if v := &in.Tally.Values[i]; v.Object == root {
			return v.Stated()
		}
	}
	return 0
}

func (in *Input) testimonies(statements []*statement) iter.Seq[Testimony] {
	return func(yield func(Testimony) bool) {
		for _, s := range statements {
			if s.bundle == nil {
				dating := dateOriginOf(in.Rules.Editions[s.claim.SourceHash], s.claim, s.agent)
				if !yield(Testimony{Claim: s.claim, Voice: s.origin, Date: dateIfAny(s.ownDate(), dating)}) {
					return
				}
				continue
			}
			for _, m := range s.bundle.members {
				if !yield(Testimony{Claim: m.claim, Voice: m.claim.SourceHash, Date: dateIfAny(m.ownDate(), m.dating)}) {
					return
				}
			}
		}
	}
}

func dateIfAny(date uint64, origin dateOrigin) uint64 {
	if origin == undated {
		return 0
	}
	return date
}

// Equality returns a test of whether two values count as one, whatever other values the question has.
func (in *Input) Equality() func(a, b assertion.ObjectValue) bool { return in.equality() }

// Agreement returns a test of whether a claim says what was decided, whether that claim still counts or not.
// It needs only the rules of the input.
func (in *Input) Agreement(v assertion.DecidedValue) func(*assertion.Claim) bool {
	d := sideSorter{in: in, decided: v, values: in.relations(), same: in.Equality(), bearings: map[side]bearing{}}
	return func(c *assertion.Claim) bool {
		return d.bearingOfValue(side{c.Object, c.Qualifiers().Denies}) == supports
	}
}

// Changes reports whether the question is about a fact that changes.
func (in *Input) Changes() bool { return in.changes() }

// bearing is what a statement means for a decided value.
type bearing uint8

const (
	compatible bearing = iota
	supports
	contradicts
)

// sideSorter finds the bearing of statements on one decided value.
type sideSorter struct {
	in      *Input
	decided assertion.DecidedValue
	// accepted are the values of the decision if they are the whole answer.
	accepted []assertion.ObjectValue
	values   relations
	same     func(a, b assertion.ObjectValue) bool
	// agreeingLists and agreeingAgents are set by findAgreeingAnswers.
	agreeingLists  map[row]bool
	agreeingAgents map[assertion.AgentID]bool
	// bearings caches bearingOfValue.
	bearings map[side]bearing
}

// endsDissent reports whether the statements that an update has overtaken no longer speak against the
// decision. Those that only another rival has overtaken still do.
func (d *sideSorter) endsDissent(u *update) bool {
	return u.denies || u.ended || d.decided.Denied || d.bearingOfValue(u.side) == supports
}

// bearingOf is bearingOfValue, except that the other values of a list contradict nothing if the list
// has the decided value too, unless the decision is the whole answer and lacks them.
func (d *sideSorter) bearingOf(s *statement) bearing {
	b := d.bearingOfValue(side{s.claim.Object, s.denies})
	if b != contradicts || s.denies {
		return b
	}
	hasDecided := d.agreeingAgents[s.agent] || s.list != "" && d.agreeingLists[s.inRow()]
	isAllowed := len(d.accepted) == 0 || slices.ContainsFunc(d.accepted, func(a assertion.ObjectValue) bool { return !d.exclude(a, s.claim.Object) })
	if hasDecided && isAllowed {
		return compatible
	}
	return contradicts
}

func (d *sideSorter) bearingOfValue(said side) bearing {
	b, known := d.bearings[said]
	if !known {
		b = d.compare(said)
		d.bearings[said] = b
	}
	return b
}

func (d *sideSorter) compare(said side) bearing {
	decided := d.decided.Value
	covers := func(outer, inner assertion.ObjectValue) bool {
		return d.same(outer, inner) || d.values.contains(outer, inner)
	}
	switch {
	case d.decided.Denied && said.denies && covers(said.value, decided):
		return supports
	case d.decided.Denied && !said.denies && covers(decided, said.value):
		return contradicts
	case d.decided.Denied:
		return compatible
	case said.denies && covers(said.value, decided):
		return contradicts
	case said.denies:
		return compatible
	case covers(decided, said.value):
		return supports
	case d.values.exclude(decided, said.value):
		return contradicts
	case d.in.Rules.IsUnknown(decided) && !d.in.Rules.IsUnknown(said.value):
		return contradicts // the reviewer has decided that nobody knows, and this source does
	}
	return compatible
}

func (d *sideSorter) exclude(a, b assertion.ObjectValue) bool {
	return d.values.exclude(a, b) && !d.same(a, b)
}

// findAgreeingAnswers notes the answers with several values of which one fits the decided value. Those are
// the list of a source, and all that an agent says once it has added a value to its earlier answers.
func (d *sideSorter) findAgreeingAnswers() {
	if !slices.ContainsFunc(d.in.statements, func(s statement) bool { return s.list != "" }) {
		return
	}
	d.agreeingLists, d.agreeingAgents = map[row]bool{}, map[assertion.AgentID]bool{}
	adding := map[assertion.AgentID]bool{}
	for _, s := range d.in.statements {
		if assertion.IsAlso(s.list) {
			adding[s.agent] = true
		}
	}
	for _, s := range slices.Concat(d.in.statements, d.in.overtaken) {
		switch {
		case s.denies, d.in.Rules.IsUnknown(s.claim.Object), d.bearingOfValue(side{s.claim.Object, false}) == contradicts:
		case adding[s.agent]:
			d.agreeingAgents[s.agent] = true
		case s.list != "":
			d.agreeingLists[s.inRow()] = true
		}
	}
}
