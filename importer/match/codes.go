package match

import (
	"cmp"
	"maps"
	"slices"
)

// code is one of Record.Codes with its position there.
type code struct {
	position int
	text     string
}

// joinByCodes joins the records that share a code, as far as the answers and the values that must be equal allow.
// Where two codes of a record contradict each other, the first prevails.
func (g *groups) joinByCodes() {
	holders := map[code][]int32{}
	for i := range g.records {
		for position, text := range g.Records[g.records[i].at].Codes {
			if c := (code{position, folded(text)}); c.text != "" {
				holders[c] = append(holders[c], int32(i))
			}
		}
	}
	maps.DeleteFunc(holders, func(_ code, records []int32) bool { return len(records) < 2 || g.isAmbiguous(records) })
	inOrder := func(a, b code) int { return cmp.Or(cmp.Compare(a.position, b.position), cmp.Compare(a.text, b.text)) }
	for _, c := range slices.SortedFunc(maps.Keys(holders), inOrder) {
		// If an answer keeps two of them apart, the others stay with the one that they were with.
		g.joinHolders(holders[c], true)
		g.joinHolders(holders[c], false)
	}
}

// joinHolders joins those pairs of some records that were in one group before, or those that were not.
func (g *groups) joinHolders(records []int32, wereJoined bool) {
	for i, a := range records {
		for _, b := range records[:i] {
			if g.wereJoined(a, b) == wereJoined && g.compatible(a, b) {
				g.merge(a, b)
				joined := &g.of[g.root(a)]
				joined.forced = joined.forced || !wereJoined
			}
		}
	}
}

// isAmbiguous says whether the records with a code are too many for one thing, or include two things of one source.
// In a source with duplicates, two records count as two things if they are clearly unlike or may not be joined.
func (g *groups) isAmbiguous(records []int32) bool {
	if g.MaxGroup > 0 && len(records) > g.MaxGroup {
		return true
	}
	for i, a := range records {
		for _, b := range records[:i] {
			if g.sourceOf[a] != g.sourceOf[b] || g.root(a) == g.root(b) {
				continue
			}
			if !g.compatible(a, b) || g.unlike(int(g.records[a].at), int(g.records[b].at)) {
				return true
			}
		}
	}
	return false
}
