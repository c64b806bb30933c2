package scale

import (
	"cmp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// Path is a value that is a concept path.
type Path struct {
	Name string
	// Rank is its place among the values, and Strength its support together with that of the paths below it.
	Rank     int
	Strength float64

	below []*Path
}

// JoinPaths joins each path to the first of those right below it by an order, and so on downwards.
// The paths come by their ranks, and it changes them.
func JoinPaths(paths []*Path, order func(a, b *Path) int, join func(from, to int)) {
	slices.SortStableFunc(paths, func(a, b *Path) int { return cmp.Compare(len(b.Name), len(a.Name)) })
	byName := make(map[string]*Path, len(paths))
	for _, p := range slices.Backward(paths) {
		byName[p.Name] = p // of several with one name the first
	}
	for _, p := range paths { // the deepest first, so that strengths are complete when they are handed up
		for name := parentPath(p.Name); name != ""; name = parentPath(name) {
			if above := byName[name]; above != nil {
				above.below = append(above.below, p)
				above.Strength += p.Strength
				break
			}
		}
	}
	for _, p := range paths {
		end := p
		for len(end.below) > 0 {
			end = slices.MinFunc(end.below, order)
		}
		if end != p {
			join(p.Rank, end.Rank)
		}
	}
}

// parentPath is the concept path right above one, "" if there is none.
func parentPath(path string) string {
	above := path[:max(strings.LastIndexByte(path, '/'), 0)]
	if !assertion.IsConceptPath(above) {
		return ""
	}
	return above
}
