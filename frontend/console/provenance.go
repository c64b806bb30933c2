package console

import (
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/console/picture"
)

// What the graph has room for.
const boxLetters, graphClaims = 30, 16

var relationLabels = map[string]string{
	v1.RelationParent:       "restaged by",
	v1.RelationDerivedFrom:  "basis of",
	v1.RelationSupersededBy: "replaced by",
	v1.RelationRefinedBy:    "refined by",
}

func (v *visit) provenance(trace *v1.TraceResponse) *picture.Graph {
	g := &picture.Graph{Truncated: trace.Truncated || len(trace.Nodes) > graphClaims}
	claims, sources := map[assertion.Hash]*picture.Box{}, map[assertion.Hash]*picture.Box{}
	for _, node := range first(graphClaims, trace.Nodes) {
		b := &picture.Box{Title: "Claim " + node.Hash.Short(), Note: "Not available here", Root: node.Hash == trace.Root}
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
			source = &picture.Box{
				Title: clip(boxLetters, v.sourceTitle(claim)), Note: claim.SourceClass.String() + " source",
				URL: "/console/source/" + claim.SourceHash.String(), Source: true, Withdrawn: claim.SourceRetracted,
			}
			sources[claim.SourceHash], g.Boxes = source, append(g.Boxes, source)
		}
		g.Edges = append(g.Edges, picture.Edge{From: source, To: b, Label: "source of"})
	}
	for _, e := range trace.Edges {
		from, to := claims[e.From], claims[e.To]
		if e.Relation == v1.RelationParent || e.Relation == v1.RelationDerivedFrom {
			from, to = to, from
		}
		if from != nil && to != nil {
			g.Edges = append(g.Edges, picture.Edge{From: from, To: to, Label: relationLabels[e.Relation]})
		}
	}
	g.LayOut()
	return g
}
