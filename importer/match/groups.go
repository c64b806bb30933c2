package match

import "slices"

// A pair is joined from the chance likely on, if it has the leastSimilarity.
const likely, leastSimilarity = 0.6, 0.3

// group is what must be known of joined records to decide whether others may join them.
type group struct {
	members []int32
	// single are its sources that have no duplicates.
	single []int32
	// apart are the records that people called different from a member.
	apart []int32
	equal []string
	// forced says that a code has brought records together that were apart. Earlier partners stay only if they still fit.
	forced bool
}

type groups struct {
	*matcher
	roots   []int32 // by record
	of      []group // by root
	refused []Pair
}

// newGroups starts with people's answers, the shared codes and the earlier groups, which prevail in this order.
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
	g.joinByCodes()
	var links []candidate
	for _, members := range m.Groups {
		links = append(links, g.links(members)...)
	}
	slices.SortFunc(links, byChance)
	for _, c := range links {
		forced := g.of[g.root(c.a)].forced || g.of[g.root(c.b)].forced
		if g.compatible(c.a, c.b) || !forced && g.allowed(c.a, c.b) {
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
	x.forced = x.forced || y.forced
	g.of[b] = group{}
}

// coherent says whether the other records of two groups bear a pair out, so that no chain of likenesses joins unlike things.
func (g *groups) coherent(c candidate) bool {
	x, y := g.of[g.root(c.a)].members, g.of[g.root(c.b)].members
	var sum, count float64
	for _, a := range x[:min(len(x), comparedMembers)] {
		for _, b := range y[:min(len(y), comparedMembers)] {
			if a != c.a || b != c.b {
				sum, count = sum+g.compare(&g.records[a], &g.records[b]), count+1
			}
		}
	}
	return sum >= 0.55*float64(c.similarity)*count
}

// hesitation says why a pair is not joined without a person. It is empty if there is no such reason.
type hesitation struct {
	why string
	// isContradiction says that nothing but a contradiction holds the pair back.
	isTie, isContradiction bool
}

func (g *groups) hesitate(c candidate) hesitation {
	a, b := &g.records[c.a], &g.records[c.b]
	switch {
	case c.tied, a.vague && g.vaguer(a, b), b.vague && g.vaguer(b, a):
		return hesitation{why: "Another record fits one of them just as well.", isTie: true}
	case c.chance < likely || c.similarity < leastSimilarity:
		return hesitation{why: "Different things can be as similar as these."}
	case !g.coherent(c):
		return hesitation{why: "One of them is already joined with records that are unlike the other."}
	}
	if why := g.contradiction(c); why != "" {
		return hesitation{why: why, isContradiction: true}
	}
	if g.Records[a.at].Unchanged && g.Records[b.at].Unchanged {
		return hesitation{why: "They were left apart before, and neither has changed."}
	}
	return hesitation{}
}

// hopeless says that a pair is too weak to look at any further.
func (c *candidate) hopeless() bool { return c.chance < doubtful && c.similarity < nearlyEqual }

// join joins the likely pairs, and lists the doubtful ones.
func (g *groups) join(candidates []candidate) Result {
	var doubts []doubt
	for _, c := range candidates {
		if c.hopeless() || !g.compatible(c.a, c.b) {
			if c.tied { // it may be shown as the rival of another
				doubts = append(doubts, doubt{c, g.hesitate(c)})
			}
			continue
		}
		if h := g.hesitate(c); h.why != "" {
			doubts = append(doubts, doubt{c, h})
		} else {
			g.merge(c.a, c.b)
		}
	}
	for _, d := range doubts {
		if g.wereJoined(d.a, d.b) && !d.hopeless() && g.compatible(d.a, d.b) {
			g.merge(d.a, d.b)
		}
	}
	result := g.queue(doubts)
	result.Refused = g.refused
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
