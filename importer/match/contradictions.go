package match

import (
	"regexp"
	"slices"
	"strings"
)

const (
	// enoughPairs is how many sure pairs must agree in a column before a difference in it is a contradiction.
	// Names and dates need none.
	enoughPairs = 10
	// A feature is exact if at most this share of the sure pairs that agree in it are only similar.
	inexactShare = 0.05
	// A difference is unusual if at most this share of the sure pairs has it.
	unusualShare = 0.25
	// fewColumns is up to how many columns the limits of mostDifferences hold in full. With more, they are
	// lowered, so that the right pairs which are held back do not add up.
	fewColumns = 4
	// comparedMembers bounds the records of a group that are compared with those of another.
	comparedMembers = 4
)

// tally counts how the sure pairs of two sources compare in a feature, by relation.
type tally [different + 1]int

// differences is the share of the pairs that differ, apart from the one that is being judged.
func (t tally) differences() float64 {
	return float64(max(t[different]-1, 0)) / float64(max(t[equal]+t[similar]+t[different], 1))
}

func (t tally) exact() bool { return float64(t[similar]) <= inexactShare*float64(t[equal]+t[similar]) }

// tallySurePairs counts how the pairs compare that are likely and have no rival.
//
// Wrong pairs can look sure too, and must not excuse each other. So a pair is counted for a feature only if it
// agrees in the other columns. Couples who differ in both first name and date of birth are counted for neither.
func (m *matcher) tallySurePairs(candidates []candidate) {
	m.features, m.tallies = featuresOf(m.columns), map[[2]int32][]tally{}
	relations := make([]relation, len(m.features))
	for _, c := range candidates {
		sources := m.sourcesOf(c.a, c.b)
		if m.tallies[sources] == nil {
			m.tallies[sources] = make([]tally, len(m.features))
		}
		if c.chance < likely || c.tied {
			continue
		}
		for i, f := range m.features {
			relations[i] = m.relate(&m.records[c.a], &m.records[c.b], f)
		}
		for i, f := range m.features {
			if !m.differsElsewhere(relations, f.column) {
				m.tallies[sources][i][relations[i]]++
			}
		}
	}
}

// differsElsewhere says whether a pair has a wholly different text or date in another column.
func (m *matcher) differsElsewhere(relations []relation, column int) bool {
	for i, f := range m.features {
		if f.column != column && f.part == wholeValue && m.columns[f.column].kind <= year && relations[i] == different {
			return true
		}
	}
	return false
}

func (m *matcher) sourcesOf(a, b int32) [2]int32 {
	return [2]int32{min(m.sourceOf[a], m.sourceOf[b]), max(m.sourceOf[a], m.sourceOf[b])}
}

var nameOfThing = regexp.MustCompile(`(?i)^((first|given|fore|full|vor)[ _-]?)?name$|^(first|given|title|model)$`)

// identifies says whether a column tells what a thing is, and not where or how it is now. People move house,
// but they keep their names and their dates of birth.
func (m *matcher) identifies(i int) bool {
	c := m.columns[i]
	firstText := slices.IndexFunc(m.columns, func(c column) bool { return c.kind == text })
	return c.kind == date || c.kind == year || c.kind == text && (i == firstText || nameOfThing.MatchString(c.name))
}

// mostDifferences is the share of the sure pairs that may differ in a feature in which they "nearly always agree".
//
// It is higher for what identifies a thing, because the pairs that differ there are often wrong although they look
// sure. It is lower where the sources make small errors, because they then make large ones too.
func (m *matcher) mostDifferences(f feature, t tally) float64 {
	identifies, isText := m.identifies(f.column), m.columns[f.column].kind == text
	scale := min(1, fewColumns/float64(len(m.columns)))
	switch {
	case identifies && isText && f.part == oneNumber:
		return 0.5
	case identifies && t.exact() && f.part != oneNumber:
		return 0.25
	case identifies:
		return 0.05
	case t.exact() || f.part == oneNumber:
		return 0.05 * scale
	}
	return 0.01 * scale
}

// nearlyAlwaysAgree says whether the sure pairs of two records' sources do so in the feature with a number.
func (m *matcher) nearlyAlwaysAgree(a, b int32, number int) bool {
	tallies := m.tallies[m.sourcesOf(a, b)]
	if tallies == nil {
		return false
	}
	f, t := m.features[number], tallies[number]
	known := t[equal]+t[similar] >= enoughPairs
	if f.part == oneWord || m.columns[f.column].kind == latitude {
		// Where sources word their texts or put their places a little differently, there is no clear limit to that.
		known = known && t.exact()
	} else {
		known = known || m.identifies(f.column)
	}
	return known && t.differences() <= m.mostDifferences(f, t)
}

// contradiction says in a sentence where the groups of a pair clearly differ although sure pairs nearly always
// agree there. It is empty if they do so nowhere.
func (g *groups) contradiction(c candidate) string {
	var columns []string
	for number, f := range g.features {
		if name := g.columns[f.column].name; !slices.Contains(columns, name) && g.contradict(c, number) {
			columns = append(columns, name)
		}
	}
	if columns == nil {
		return ""
	}
	return "They clearly differ in " + strings.Join(columns, " and ") + ", where sure pairs nearly always agree."
}

// contradict looks at all records of both groups, so that a record which lacks a value does not join two that
// differ in it. One record that agrees with the other group is enough to join them.
func (g *groups) contradict(c candidate, number int) bool {
	x, y := g.of[g.root(c.a)].members, g.of[g.root(c.b)].members
	found := false
	for _, a := range x[:min(len(x), comparedMembers)] {
		for _, b := range y[:min(len(y), comparedMembers)] {
			switch g.relate(&g.records[a], &g.records[b], g.features[number]) {
			case equal, similar:
				return false
			case different:
				found = found || g.nearlyAlwaysAgree(a, b, number)
			}
		}
	}
	return found
}

// differsUnusually says whether the texts of a pair differ in a way in which those of few sure pairs do.
func (m *matcher) differsUnusually(c candidate) bool {
	for number, t := range m.tallies[m.sourcesOf(c.a, c.b)] {
		f := m.features[number]
		if m.columns[f.column].kind <= date && t[equal]+t[similar] >= enoughPairs && t.differences() <= unusualShare &&
			m.relate(&m.records[c.a], &m.records[c.b], f) == different {
			return true
		}
	}
	return false
}
