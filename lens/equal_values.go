package lens

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/internal/few"
	"github.com/stemedb/stemedb/lens/internal/scale"
	"github.com/stemedb/stemedb/lens/internal/sorted"
	"github.com/stemedb/stemedb/lens/measure"
)

// joiner says which values count as one, in this order: those that say the same, as package
// measure reads them, and names that aliases join; rounded conversions, from RulesV3 on; numbers
// within the tolerance of a shown or a stronger one; before RulesV3, ranges, for the strongest value inside;
// and concept paths, for the strongest below.
func (r *Rules) joiner(g Grouping, version int) func([]assertion.ValueTally) []int {
	return r.joinerWith(nil, g, version)
}

// pairJoiner is joiner for comparing values with each other, whatever the answer is.
func (r Rules) pairJoiner(g Grouping, version int) func([]assertion.ValueTally) []int {
	r.centres = nil
	return r.joiner(g, version)
}

// joinerWith is joiner for values that may come from editions.
func (r *Rules) joinerWith(ties *tieTable, g Grouping, version int) func([]assertion.ValueTally) []int {
	reader, alias := r.reader(version), r.valueAlias()
	g.Tolerance = r.tolerance(g)
	centres := r.centres
	return func(values []assertion.ValueTally) []int {
		if len(values) < 2 {
			return make([]int, len(values))
		}
		j := valueJoiner{ties.sortTies(bySupport(&assertion.Tally{Values: values}), isTie), map[assertion.ObjectValue]assertion.ObjectValue{}, ties}
		readings := j.joinSame(reader, alias, version)
		if version >= RulesV3 {
			j.joinConversions(reader)
		}
		if (g.Tolerance != Tolerance{}) {
			if version >= RulesV4 { // a number is near to another however it is written
				for value := range readings {
					readings[value] = reader.Span(value)
				}
			}
			j.joinNear(g.Tolerance, centres, func(value assertion.ObjectValue) (point, bool) {
				return pointOf(value, readings[value], reader, version)
			})
		}
		if version < RulesV3 {
			j.joinRanges(readings)
		}
		if g.Hierarchy {
			g.joinPaths(j.candidates, j.countsFor)
		}
		return j.positions(values)
	}
}

// valueJoiner works out which values of a question count as one.
type valueJoiner struct {
	// candidates are those that count for themselves so far, the strongest first, with
	// the support of what counts for them.
	candidates []Candidate
	countsFor  map[assertion.ObjectValue]assertion.ObjectValue
	ties       *tieTable
}

// joinSame joins values that say the same, and returns what each that is left says.
func (j *valueJoiner) joinSame(reader *measure.Reader, alias func(string) string, version int) map[assertion.ObjectValue]measure.Reading {
	readings := make(map[assertion.ObjectValue]measure.Reading, len(j.candidates))
	var first few.Map[measure.Reading, assertion.ObjectValue]
	ranks := positionsOf(j.candidates)
	for i := range j.candidates {
		object := j.candidates[i].Object
		readings[object] = reader.Read(object)
		keys := []measure.Reading{readings[object]}
		if alias != nil {
			if other := alias(nameOf(object)); other != "" {
				keys = append(keys, reader.Read(assertion.Text(other)))
			}
		}
		for _, key := range keys {
			held, known := first.Add(key, object)
			if !known {
				continue
			}
			if a, b := j.root(held), j.root(object); ranks[a] < ranks[b] {
				j.countsFor[b] = a
			} else if a != b {
				j.countsFor[a] = b
			}
		}
	}
	j.chooseRepresentatives(true)
	if version >= RulesV4 {
		j.showCanonical(readings, reader, alias)
	}
	j.merge()
	return readings
}

// nameOf is the text of a value that may be a name.
func nameOf(v assertion.ObjectValue) string {
	if name, ok := v.Reference(); ok {
		return name
	}
	name, _ := v.Text()
	return name
}

// joinConversions joins amounts that are rounded conversions of a stronger one.
func (j *valueJoiner) joinConversions(reader *measure.Reader) {
	if !slices.ContainsFunc(j.candidates, func(c Candidate) bool { return c.Object.Kind() == assertion.KindText }) {
		return
	}
	values := make([]assertion.ObjectValue, len(j.candidates))
	for i := range values {
		values[i] = j.candidates[i].Object
	}
	reader.Conversions(values, func(from, to int) { j.countsFor[values[from]] = values[to] })
	j.chooseRepresentatives(false)
	j.merge()
}

// joinNear joins numbers that are near to one of some centres, or else to a stronger number.
func (j *valueJoiner) joinNear(t Tolerance, centres []point, locate func(assertion.ObjectValue) (point, bool)) {
	byUnit := map[measure.WrittenUnit][]scale.Point{}
	for i := range j.candidates {
		if p, ok := locate(j.candidates[i].Object); ok {
			byUnit[p.unit] = append(byUnit[p.unit], scale.Point{At: p.at, Rank: i})
		}
	}
	for _, centre := range centres {
		byUnit[centre.unit] = j.joinAround(centre.at, t, byUnit[centre.unit])
	}
	for _, points := range byUnit {
		scale.JoinNear(points, t.near, j.joinRanks)
	}
	if centres == nil {
		j.chooseRepresentatives(false)
	}
	j.merge()
}

// joinRanges lets a range count for the strongest value inside it.
func (j *valueJoiner) joinRanges(readings map[assertion.ObjectValue]measure.Reading) {
	var spans []scale.Span
	for i := range j.candidates {
		if r := readings[j.candidates[i].Object]; r.Type == assertion.TypeNumber || r.Type == assertion.TypeDate {
			spans = append(spans, scale.Span{Low: r.Low, High: r.High, Rank: i})
		}
	}
	if slices.ContainsFunc(spans, func(s scale.Span) bool { return s.Low != s.High }) {
		scale.JoinInside(spans, j.joinRanks)
		j.merge()
	}
}

// joinRanks lets one candidate count for another.
func (j *valueJoiner) joinRanks(from, to int) {
	j.countsFor[j.candidates[from].Object] = j.candidates[to].Object
}

// root is the value that one counts for in the end.
func (j *valueJoiner) root(v assertion.ObjectValue) assertion.ObjectValue {
	for {
		next, ok := j.countsFor[v]
		if !ok {
			return v
		}
		v = next
	}
}

// chooseRepresentatives lets the tie rule choose the value that stands for each group. Among spellings that only
// editions give, it may choose any. Otherwise it chooses among those with the most support.
func (j *valueJoiner) chooseRepresentatives(spellings bool) {
	if j.ties == nil || len(j.countsFor) == 0 {
		return
	}
	groups := map[assertion.ObjectValue][]Candidate{}
	for _, c := range j.candidates {
		groups[j.root(c.Object)] = append(groups[j.root(c.Object)], c)
	}
	for root, group := range groups {
		if !spellings || !j.ties.bySourceOrder(group) {
			group = sorted.Leading(group, isTie)
		}
		j.ties.order(group)
		if group[0].Object != root {
			delete(j.countsFor, group[0].Object)
			j.countsFor[root] = group[0].Object
		}
	}
}

// merge adds the support of values to that of those that they count for, and orders
// what is left.
func (j *valueJoiner) merge() {
	if len(j.countsFor) == 0 {
		return
	}
	positions := positionsOf(j.candidates)
	for i := range j.candidates {
		if to := j.root(j.candidates[i].Object); to != j.candidates[i].Object {
			into := &j.candidates[positions[to]]
			into.Support += j.candidates[i].Support
			into.Share += j.candidates[i].Share
		}
	}
	left := j.candidates[:0]
	for _, c := range j.candidates {
		if _, gone := j.countsFor[c.Object]; !gone {
			c.Score = c.Share
			left = append(left, c)
		}
	}
	j.candidates = left
	j.ties.rank(j.candidates)
}

// positions returns for each value the index of the one that it counts for.
func (j *valueJoiner) positions(values []assertion.ValueTally) []int {
	var at few.Map[assertion.ObjectValue, int]
	for i := range values {
		at.Set(values[i].Object, i)
	}
	out := make([]int, len(values))
	for i := range values {
		out[i] = at.At(j.root(values[i].Object))
	}
	return out
}
