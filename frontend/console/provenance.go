package console

import (
	"fmt"
	"maps"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// The provenance graph, in pixels. templates/claim.html draws boxes of this size.
const (
	boxWidth, boxHeight = 232, 52
	columnGap, rowGap   = 20, 56
	pitch               = boxWidth + columnGap
	boxLetters          = 30
	graphClaims         = 16
)

// graph is a claim's provenance. Evidence flows downwards: from sources through the
// claims that rest on them to those that are derived from them or replace them.
type graph struct {
	Width, Height int
	Boxes         []*box
	Edges         []edge
	Truncated     bool
}

type box struct {
	X, Y            int
	Title, Note     string
	URL             string
	Root, Withdrawn bool
	Source          bool
	row             int
}

type edge struct {
	From, To *box
	Label    string
}

var relationLabels = map[string]string{
	v1.RelationParent:       "restaged by",
	v1.RelationDerivedFrom:  "basis of",
	v1.RelationSupersededBy: "replaced by",
	v1.RelationRefinedBy:    "refined by",
}

func (v *visit) provenance(trace *v1.TraceResponse) *graph {
	g := &graph{Truncated: trace.Truncated || len(trace.Nodes) > graphClaims}
	claims, sources := map[assertion.Hash]*box{}, map[assertion.Hash]*box{}
	for _, node := range first(graphClaims, trace.Nodes) {
		b := &box{Title: "Claim " + node.Hash.Short(), Note: "Not available here", Root: node.Hash == trace.Root}
		claims[node.Hash], g.Boxes = b, append(g.Boxes, b)
		claim := node.Assertion
		if claim == nil {
			continue
		}
		b.Title = clip(boxLetters, v.value(claim.Predicate, claim.Object).Text)
		b.Note = clip(boxLetters, words(claim.Predicate)+" · "+claim.Subject)
		b.URL, b.Withdrawn = "/console/claim/"+claim.Hash.String(), withdrawn(claim) != ""
		source := sources[claim.SourceHash]
		if source == nil {
			source = &box{
				Title: clip(boxLetters, v.sourceTitle(claim)), Note: claim.SourceClass.String() + " source",
				URL: "/console/source/" + claim.SourceHash.String(), Source: true, Withdrawn: claim.SourceRetracted,
			}
			sources[claim.SourceHash], g.Boxes = source, append(g.Boxes, source)
		}
		g.Edges = append(g.Edges, edge{source, b, "source of"})
	}
	for _, e := range trace.Edges {
		from, to := claims[e.From], claims[e.To]
		if e.Relation == v1.RelationParent || e.Relation == v1.RelationDerivedFrom {
			from, to = to, from
		}
		if from != nil && to != nil {
			g.Edges = append(g.Edges, edge{from, to, relationLabels[e.Relation]})
		}
	}
	g.layOut()
	return g
}

// layOut puts each box above all that it leads to, and as nearly over the first as fits.
func (g *graph) layOut() {
	for range g.Boxes { // bounded, because claims can supersede each other in a cycle
		for _, e := range g.Edges {
			e.From.row = min(e.From.row, e.To.row-1)
		}
	}
	rows := map[int][]*box{}
	for _, b := range g.Boxes {
		rows[b.row] = append(rows[b.row], b)
		g.Width = max(g.Width, len(rows[b.row])*pitch-columnGap)
	}
	for i, number := range slices.Backward(slices.Sorted(maps.Keys(rows))) {
		row := rows[number]
		for _, b := range row {
			b.X, b.Y = (g.Width-boxWidth)/2, i*(boxHeight+rowGap)
			if at := slices.IndexFunc(g.Edges, func(e edge) bool { return e.From == b }); at >= 0 {
				b.X = g.Edges[at].To.X
			}
		}
		slices.SortStableFunc(row, func(a, b *box) int { return a.X - b.X })
		free := 0
		for column, b := range row {
			b.X = min(max(b.X, free), g.Width+columnGap-(len(row)-column)*pitch)
			free = b.X + pitch
		}
	}
	g.Height = len(rows)*(boxHeight+rowGap) - rowGap
}

// Path is a curve from the bottom of one box to the top of the other, with an arrowhead.
func (e edge) Path() string {
	x1, y1, x2, y2 := e.From.X+boxWidth/2, e.From.Y+boxHeight, e.To.X+boxWidth/2, e.To.Y
	const stem, tip = 16, 6 // straight ends, beside the label and under the arrowhead
	return fmt.Sprintf("M%d %d v%d C%d %d %d %d %d %d v%d m-4 -5 l4 5 l4 -5",
		x1, y1, stem, x1, y2-tip, x2, y1+stem, x2, y2-tip, tip)
}
