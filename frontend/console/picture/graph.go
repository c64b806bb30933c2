package picture

import (
	"fmt"
	"maps"
	"slices"
)

// The provenance graph, in pixels. The console's claim.html draws boxes of this size.
const (
	boxWidth, boxHeight = 232, 52
	columnGap, rowGap   = 20, 56
	pitch               = boxWidth + columnGap
)

// Graph is a claim's provenance. Evidence flows downwards: from sources through the
// claims that rest on them to those that are derived from them or replace them.
type Graph struct {
	Width, Height int
	Boxes         []*Box
	Edges         []Edge
	Truncated     bool
}

// Box is a claim or a source. LayOut sets its X and Y.
type Box struct {
	X, Y            int
	Title, Note     string
	URL             string
	Root, Withdrawn bool
	Source          bool
	row             int
}

// Edge is an arrow.
type Edge struct {
	From, To *Box
	Label    string
}

// LayOut puts each box above all that it leads to, and as nearly over the first as fits.
func (g *Graph) LayOut() {
	for range g.Boxes { // bounded, because claims can supersede each other in a cycle
		for _, e := range g.Edges {
			e.From.row = min(e.From.row, e.To.row-1)
		}
	}
	rows := map[int][]*Box{}
	for _, b := range g.Boxes {
		rows[b.row] = append(rows[b.row], b)
		g.Width = max(g.Width, len(rows[b.row])*pitch-columnGap)
	}
	for i, number := range slices.Backward(slices.Sorted(maps.Keys(rows))) {
		row := rows[number]
		for _, b := range row {
			b.X, b.Y = (g.Width-boxWidth)/2, i*(boxHeight+rowGap)
			if at := slices.IndexFunc(g.Edges, func(e Edge) bool { return e.From == b }); at >= 0 {
				b.X = g.Edges[at].To.X
			}
		}
		slices.SortStableFunc(row, func(a, b *Box) int { return a.X - b.X })
		free := 0
		for column, b := range row {
			b.X = min(max(b.X, free), g.Width+columnGap-(len(row)-column)*pitch)
			free = b.X + pitch
		}
	}
	g.Height = len(rows)*(boxHeight+rowGap) - rowGap
}

// Path is a curve from the bottom of one box to the top of the other, with an arrowhead.
func (e Edge) Path() string {
	x1, y1, x2, y2 := e.From.X+boxWidth/2, e.From.Y+boxHeight, e.To.X+boxWidth/2, e.To.Y
	const stem, tip = 16, 6 // straight ends, beside the label and under the arrowhead
	return fmt.Sprintf("M%d %d v%d C%d %d %d %d %d %d v%d m-4 -5 l4 5 l4 -5",
		x1, y1, stem, x1, y2-tip, x2, y1+stem, x2, y2-tip, tip)
}
