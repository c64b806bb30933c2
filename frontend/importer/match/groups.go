package match

import (
	"fmt"
	"slices"
)

// A pair is joined from the chance likely on, if it has the leastSimilarity. A person is asked from the chance doubtful on,
// and about all records that are nearlyEqual.
const likely, leastSimilarity, doubtful, nearlyEqual = 0.6, 0.3, 0.2, 0.9

// group is what must be known of joined records to decide whether others may join them.
type group struct {
	members []int32
	// single are its sources that have no duplicates.
	single []int32
	// apart are the records that people called different from a member.
	apart []int32
	equal []string
}

type groups struct {
	*matcher
	roots   []int32 // by record
	of      []group // by root
	refused []Pair
}

// newGroups starts with people's answers and the earlier groups.
func newGroups(m *matcher) *groups {
	g := &groups{matcher: m, roots: make([]int32, len(m.records)), of: make([]group, len(m.records))}
	for i, r := range m.records {
		g.roots[i], g.of[i] = int32(i), group{members: []int32{int32(i)}, equal: slices.Clone(r.equal)}
		if !m.sources[r.source].duplicates {
			g.of[i].single = []int32{r.source}
		}
	}
	for _, p := range m.Different {
		a, b := m.position[p[0]], m.position[p[1]]
		g.of[a].apart, g.of[b].apart = append(g.of[a].apart, b), append(g.of[b].apart, a)
	}
	for _, p := range m.Same {
		if a, b := m.position[p[0]], m.position[p[1]]; g.allowed(a, b) {
			g.merge(a, b)
		} else if g.root(a) != g.root(b) {
			g.refused = append(g.refused, p)
		}
	}
	var links []candidate
	for _, members := range m.Groups {
		links = append(links, g.links(members)...)
	}
	slices.SortFunc(links, byChance)
	for _, c := range links {
		if g.allowed(c.a, c.b) {
			g.merge(c.a, c.b)
		}
	}
	return g
}

// links are the pairs that hold an earlier group together. If an answer parts it, each record stays with the most similar.
func (g *groups) links(members []int) (links []candidate) {
	sorted := make([]int32, len(members))
	for i, at := range members {
		sorted[i] = g.position[at]
	}
	slices.Sort(sorted)
	for i, a := range sorted {
		for _, b := range sorted[max(0, i-8):i] {
			links = append(links, candidate{a: a, b: b, strength: float32(g.compare(&g.records[a], &g.records[b]))})
		}
	}
	return links
}

func (g *groups) root(record int32) int32 { return g.roots[record] }

// allowed says whether the records are in two groups that a person may join.
func (g *groups) allowed(a, b int32) bool {
	a, b = g.root(a), g.root(b)
	if len(g.of[a].apart) > len(g.of[b].apart) {
		a, b = b, a
	}
	return a != b && (g.MaxGroup == 0 || len(g.of[a].members)+len(g.of[b].members) <= g.MaxGroup) &&
		!slices.ContainsFunc(g.of[a].apart, func(other int32) bool { return g.root(other) == b })
}

// compatible says whether the records are in two groups that may be joined without a person.
func (g *groups) compatible(a, b int32) bool {
	x, y := &g.of[g.root(a)], &g.of[g.root(b)]
	return g.allowed(a, b) && !unequal(x.equal, y.equal) && !slices.ContainsFunc(x.single, func(s int32) bool { return slices.Contains(y.single, s) })
}

func (g *groups) merge(a, b int32) {
	a, b = g.root(a), g.root(b)
	if len(g.of[a].members) < len(g.of[b].members) {
		a, b = b, a
	}
	x, y := &g.of[a], g.of[b]
	for _, member := range y.members {
		g.roots[member] = a
	}
	x.members, x.single, x.apart = append(x.members, y.members...), append(x.single, y.single...), append(x.apart, y.apart...)
	for i := range min(len(x.equal), len(y.equal)) {
		if x.equal[i] == "" {
			x.equal[i] = y.equal[i]
		}
	}
	g.of[b] = group{}
}

// coherent says whether the other records of two groups bear a pair out, so that no chain of likenesses joins unlike things.
func (g *groups) coherent(c candidate) bool {
	x, y := g.of[g.root(c.a)].members, g.of[g.root(c.b)].members
	var sum, count float64
	for _, a := range x[:min(len(x), 4)] {
		for _, b := range y[:min(len(y), 4)] {
			if a != c.a || b != c.b {
				sum, count = sum+g.compare(&g.records[a], &g.records[b]), count+1
			}
		}
	}
	return sum >= 0.55*float64(c.similarity)*count
}

// hesitation says why a pair is not joined without a person. It is empty if there is no such reason.
func (g *groups) hesitation(c candidate) string {
	switch a, b := &g.records[c.a], &g.records[c.b]; {
	case c.tied, a.vague && g.vaguer(a, b), b.vague && g.vaguer(b, a):
		return "Another record fits one of them just as well."
	case c.chance < likely || c.similarity < leastSimilarity:
		return "Different things can be as similar as these."
	case !g.coherent(c):
		return "One of them is already joined with records that are unlike the other."
	case g.Records[a.at].Unchanged && g.Records[b.at].Unchanged:
		return "They were left apart before, and neither has changed."
	}
	return ""
}

// join joins the likely pairs, and lists the doubtful ones.
func (g *groups) join(candidates []candidate) Result {
	type doubt struct {
		candidate
		why string
	}
	var doubts []doubt
	for _, c := range candidates {
		if c.chance < doubtful && c.similarity < nearlyEqual || !g.compatible(c.a, c.b) {
			continue
		}
		if why := g.hesitation(c); why != "" {
			doubts = append(doubts, doubt{c, why})
		} else {
			g.merge(c.a, c.b)
		}
	}
	for _, d := range doubts {
		if g.wereJoined(d.a, d.b) && g.compatible(d.a, d.b) {
			g.merge(d.a, d.b)
		}
	}
	result, asked := Result{Refused: g.refused}, map[[2]int32]bool{}
	for _, d := range doubts {
		roots := [2]int32{min(g.root(d.a), g.root(d.b)), max(g.root(d.a), g.root(d.b))}
		if asked[roots] || !g.compatible(d.a, d.b) {
			continue
		}
		asked[roots] = true
		if len(result.Doubts) == max(len(g.records)/10, 3) {
			result.MoreDoubts++
			continue
		}
		a, b := &g.records[d.a], &g.records[d.b]
		if g.sources[a.source].name > g.sources[b.source].name {
			a, b = b, a
		}
		result.Doubts = append(result.Doubts, Doubt{Pair{int(a.at), int(b.at)}, float64(d.similarity),
			fmt.Sprintf("The records are %.0f %% alike: %s. %s", 100*d.similarity, g.describe(a, b), d.why)})
	}
	for _, joined := range g.of {
		if len(joined.members) > 1 {
			members := make([]int, len(joined.members))
			for i, member := range slices.Sorted(slices.Values(joined.members)) {
				members[i] = int(g.records[member].at)
			}
			result.Groups = append(result.Groups, members)
		}
	}
	return result
}
