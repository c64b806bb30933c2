package lens

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/internal/scale"
	"github.com/stemedb/stemedb/lens/measure"
)

// Tolerance is how far two numbers may lie apart and still count as one value.
type Tolerance measure.Tolerance

// ParseTolerance reads an absolute tolerance, "0.5", or a relative one, "1%".
func ParseTolerance(s string) (Tolerance, error) {
	t, err := measure.ParseTolerance(s)
	return Tolerance(t), err
}

func (t Tolerance) String() string { return measure.Tolerance(t).String() }

func (t Tolerance) near(a, b float64) bool { return measure.Tolerance(t).Near(a, b) }

// Grouping says which values count as one. The zero value holds only equal
// values equal.
type Grouping struct {
	// Tolerance joins numbers.
	Tolerance Tolerance
	// Hierarchy joins a concept path with the paths below it: the general value
	// does not contradict the specific one.
	Hierarchy bool
	// Path, if not nil, gives the concept path that a value's text stands for, ""
	// for none. By default only a text that is a path itself stands for one.
	Path func(text string) string
}

// Any reports whether the grouping may join anything.
func (g Grouping) Any() bool { return g.Hierarchy || g.Tolerance != Tolerance{} }

// Joined are values that counted as one.
type Joined struct {
	// Object is the value that the others count for.
	Object assertion.ObjectValue
	// Values are the others, by their canonical bytes.
	Values []assertion.ObjectValue
}

// join gives each claim the value that its own counts for. The claims given are
// not changed.
func (g Grouping) join(claims []*assertion.Claim, tally *assertion.Tally) ([]*assertion.Claim, []Joined) {
	ranked := bySupport(tally)
	stands := map[assertion.ObjectValue]assertion.ObjectValue{}
	if (g.Tolerance != Tolerance{}) {
		g.joinNumbers(ranked, stands)
	}
	if g.Hierarchy {
		g.joinPaths(ranked, stands)
	}
	if len(stands) == 0 {
		return claims, nil
	}
	out := make([]*assertion.Claim, len(claims))
	for i, c := range claims {
		out[i] = c
		if object, ok := stands[c.Object]; ok {
			same := *c
			same.Object = object
			out[i] = &same
		}
	}
	return out, groups(stands)
}

// joinNumbers makes groups around the numbers of the largest support: the
// first takes in every number within the tolerance of it, the first that is
// left does the same, and so on. A group is never wider than the tolerance to
// either side, so that a chain of near values does not swallow all of them.
func (g Grouping) joinNumbers(ranked []Candidate, stands map[assertion.ObjectValue]assertion.ObjectValue) {
	points := make([]scale.Point, 0, len(ranked))
	for i := range ranked {
		if number, ok := ranked[i].Object.Number(); ok {
			points = append(points, scale.Point{At: number, Rank: i})
		}
	}
	scale.JoinNear(points, g.Tolerance.near, func(from, to int) { stands[ranked[from].Object] = ranked[to].Object })
}

// joinPaths lets each value that is a concept path count for the strongest of
// the values right below it, and so on downwards: the answer is the most
// specific value that the general ones leave room for. The values beside it
// still contradict it. A value's strength is the support of all values at or
// below it.
func (g Grouping) joinPaths(ranked []Candidate, stands map[assertion.ObjectValue]assertion.ObjectValue) {
	var paths []*scale.Path
	for i := range ranked {
		if path := g.pathOf(ranked[i].Object); path != "" {
			paths = append(paths, &scale.Path{Name: path, Rank: i, Strength: ranked[i].Support})
		}
	}
	scale.JoinPaths(paths, func(a, b *scale.Path) int {
		return cmp.Or(compareSums(b.Strength, a.Strength), ranked[a.Rank].Object.Compare(ranked[b.Rank].Object))
	}, func(from, to int) { stands[ranked[from].Object] = ranked[to].Object })
}

func (g Grouping) pathOf(v assertion.ObjectValue) string {
	switch text := nameOf(v); {
	case assertion.IsConceptPath(text):
		return text
	case text != "" && g.Path != nil:
		return g.Path(text)
	}
	return ""
}

// groups lists what counts for what, in the order of canonical bytes.
func groups(stands map[assertion.ObjectValue]assertion.ObjectValue) []Joined {
	members := map[assertion.ObjectValue][]assertion.ObjectValue{}
	for value, object := range stands {
		members[object] = append(members[object], value)
	}
	out := make([]Joined, 0, len(members))
	for object, values := range members {
		slices.SortFunc(values, assertion.ObjectValue.Compare)
		out = append(out, Joined{Object: object, Values: values})
	}
	slices.SortFunc(out, func(a, b Joined) int { return a.Object.Compare(b.Object) })
	return out
}
