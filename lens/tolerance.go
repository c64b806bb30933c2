package lens

import (
	"cmp"
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/internal/scale"
	"github.com/stemedb/stemedb/lens/measure"
)

// A tolerance is measured from the shown value, but that is known only once the numbers are grouped. So they
// are first grouped around the strongest ones. If the answer then has a number in the wrong group, the
// question is counted again with the shown numbers as the centres of their groups.

const (
	// maxCentres bounds the shown numbers that become centres.
	maxCentres = 100
	// maxCentrings bounds how often a question is counted again because new groups have changed its answer.
	maxCentrings = 3
)

// tolerance is that of the reader, or else that of the description.
func (r *Rules) tolerance(g Grouping) Tolerance {
	if d := r.Description; d != nil && !d.Removed && d.Tolerance != "" && g.Tolerance == (Tolerance{}) {
		if t, err := ParseTolerance(d.Tolerance); err == nil {
			return t
		}
	}
	return g.Tolerance
}

// point is the number that a tolerance measures in a value. Only those in the same unit can be near to each other,
// because a tolerance has no unit of its own.
type point struct {
	at   float64
	unit measure.WrittenUnit
}

func (t Tolerance) reaches(centre, p point) bool {
	return centre.unit == p.unit && t.near(centre.at, p.at)
}

// pointOf returns the point of a value, which a reader has read as r.
func pointOf(value assertion.ObjectValue, r measure.Reading, reader *measure.Reader, version int) (p point, ok bool) {
	switch {
	case r.Type != assertion.TypeNumber:
		p.at, ok = value.Number()
	case r.Unit == "":
		p.at, ok = r.Low, r.Low == r.High
	case version >= RulesV5:
		p.at, p.unit, ok = reader.Written(value)
	}
	return p, ok
}

// joinAround lets the numbers that are near to a centre count for the one that is closest to it. It returns the others.
func (j *valueJoiner) joinAround(centre float64, t Tolerance, points []scale.Point) (others []scale.Point) {
	var near []scale.Point
	others = points[:0]
	for _, p := range points {
		if t.near(centre, p.At) {
			near = append(near, p)
		} else {
			others = append(others, p)
		}
	}
	if len(near) == 0 {
		return others
	}
	closest := slices.MinFunc(near, func(a, b scale.Point) int { return cmp.Compare(math.Abs(a.At-centre), math.Abs(b.At-centre)) })
	for _, p := range near {
		if p != closest {
			j.joinRanks(p.Rank, closest.Rank)
		}
	}
	return others
}

// mayBeOffCentre reports whether an input has to be checked against the answer of a lens. It need not if
// no two values count as one, since none is then near to another.
func (in *Input) mayBeOffCentre(l Lens) bool {
	if in.Version < RulesV5 || in.rankOnly || in.Rules.tolerance(in.Grouping) == (Tolerance{}) || in.adapted == in.adaptationTo(l) {
		return false
	}
	return len(in.Tally.Others) > 0 || in.Denied != nil || in.Rules.Decision != nil || in.Rules.centres != nil
}

// centred returns the input with its numbers grouped around those that a lens shows. It notes the answers
// without the preferred sources and without the decision first, since the new groups must not change those.
func (in Input) centred(l Lens, recount Recount) (_ Input, err error) {
	rules := in.Rules
	if rules.centres != nil { // they are those of another answer
		rules.centres = nil
		if err := in.countAgain(rules, recount); err != nil {
			return in, err
		}
	}
	first, decision := in, rules.Decision
	in.Rules.Decision = nil
	moved, err := in.moveCentres(l, recount)
	if moved && rules.Description.Preferred() != nil {
		in.unpreferred = first.withoutPreferred().asCounted(l)
	}
	in.Rules.Decision = decision
	if decision != nil && err == nil {
		undecided := in
		undecided.Rules.Decision = nil
		moved, err = in.moveCentres(l, recount)
		if moved {
			in.unpreferred, in.undecided = undecided.unpreferred, undecided.asCounted(l)
		}
	}
	in.adapted = in.adaptationTo(l)
	return in, err
}

func (in Input) withoutPreferred() Input {
	plain := *in.Rules.Description
	plain.Prefer = nil
	in.Rules.Description, in.Rules.Decision = &plain, nil
	return in
}

// moveCentres counts the question again until the shown numbers are the centres of their groups.
func (in *Input) moveCentres(l Lens, recount Recount) (moved bool, err error) {
	for range maxCentrings {
		r := in.asCounted(l)
		if r == nil || r.Judgement.Verdict == Tied { // no tied value may take a number from another
			break
		}
		rules := in.Rules
		rules.centres = in.missedCentres(r.Judgement.Shown)
		if rules.centres == nil || slices.Equal(rules.centres, in.Rules.centres) {
			break
		}
		if err := in.countAgain(rules, recount); err != nil {
			return false, err
		}
		moved = true
	}
	return moved, nil
}

// missedCentres returns the numbers among some shown values. It returns nil if every number that is near to
// one of them counts for such a one, and no other number does.
func (in *Input) missedCentres(shown []Value) (centres []point) {
	t, reader := in.Rules.tolerance(in.Grouping), in.Rules.reader(in.Version)
	locate := func(value assertion.ObjectValue) (point, bool) {
		return pointOf(value, reader.Span(value), reader, in.Version)
	}
	centresOf := map[assertion.ObjectValue][]point{}
	for _, v := range shown[:min(len(shown), maxCentres)] {
		centre, ok := locate(v.Object)
		if !ok {
			continue
		}
		root, own := in.countsAs(v.Object), []point{centre}
		if centre.unit != (measure.WrittenUnit{}) { // "6 weeks" is also the centre of the days, if a source writes "42 days"
			for _, spelling := range append([]assertion.ObjectValue{root}, in.Tally.Others[root]...) {
				if p, ok := locate(spelling); ok && !slices.Contains(own, p) && reader.Read(spelling) == reader.Read(v.Object) {
					own = append(own, p)
				}
			}
		}
		centres, centresOf[root] = append(centres, own...), own
	}
	misplaced := func(value, countsFor assertion.ObjectValue) bool {
		p, ok := locate(value)
		reaches := func(centre point) bool { return t.reaches(centre, p) }
		if own, isShown := centresOf[countsFor]; isShown {
			return ok && slices.ContainsFunc(own, func(centre point) bool { return centre.unit == p.unit }) && !slices.ContainsFunc(own, reaches)
		}
		return ok && slices.ContainsFunc(centres, reaches)
	}
	for i := 0; centres != nil && i < len(in.Tally.Values); i++ {
		root := in.Tally.Values[i].Object
		if misplaced(root, root) || slices.ContainsFunc(in.Tally.Others[root], func(other assertion.ObjectValue) bool { return misplaced(other, root) }) {
			return centres
		}
	}
	if in.Denied != nil && slices.ContainsFunc(in.statements, func(s statement) bool { return s.denies && misplaced(s.claim.Object, s.value) }) {
		return centres
	}
	return nil
}
