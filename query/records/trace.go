package records

import (
	"errors"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
)

// maxTraceNodes bounds the claims in a trace.
const maxTraceNodes = 256

// TraceRequest asks where a claim comes from.
type TraceRequest struct {
	ClaimRequest
	// Depth is how many steps are followed.
	Depth int
}

// Trace walks the chain of a claim by distance: its parent, what it is derived
// from, and what supersedes or refines it, as far as it was made by then.
// It also lists what was concluded from the claim.
func Trace(r query.Reader, req TraceRequest) (*v1.TraceResponse, error) {
	root, until := req.Hash, query.Until(req.AsOf)
	if _, err := ClaimUntil(r, root, until); err != nil {
		return nil, err
	}
	out := &v1.TraceResponse{Root: root, Nodes: []v1.TraceNode{}, Edges: []v1.TraceEdge{}, Index: r.Index()}
	type step struct {
		hash  assertion.Hash
		depth int
	}
	queue, seen := []step{{root, 0}}, map[assertion.Hash]bool{root: true}
	for budget := paging.NewBudget(maxTraceNodes); len(queue) > 0 && !budget.Full(); {
		at := queue[0]
		queue = queue[1:]
		node, edges, err := traceNode(r, at.hash, until, at.depth == 0)
		if err != nil {
			return nil, err
		}
		node.Depth = at.depth
		out.Nodes = append(out.Nodes, *node)
		budget.Add(paging.JSONSize(node))
		for _, edge := range edges {
			switch {
			case seen[edge.To]:
			case at.depth == req.Depth || len(seen) == maxTraceNodes:
				out.Truncated = true
				continue // no edge to a node that is not shown
			default:
				seen[edge.To] = true
				queue = append(queue, step{edge.To, at.depth + 1})
			}
			out.Edges = append(out.Edges, edge)
		}
	}
	for _, left := range queue {
		out.Truncated, seen[left.hash] = true, false
	}
	out.Edges = slices.DeleteFunc(out.Edges, func(e v1.TraceEdge) bool { return !seen[e.To] })
	var err error
	out.Conclusions, out.ConclusionsTruncated, err = Conclusions(r, []assertion.Hash{root}, until)
	return out, err
}

func traceNode(r query.Reader, h assertion.Hash, until uint64, root bool) (*v1.TraceNode, []v1.TraceEdge, error) {
	node := &v1.TraceNode{Hash: h, Votes: []v1.Vote{}, Transitions: []v1.Transition{}, Supersessions: []v1.Supersession{}}
	claim, err := ClaimUntil(r, h, until)
	if errors.Is(err, cluster.ErrNotFound) {
		return node, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	detail, err := detail(r, claim, until)
	if err != nil {
		return nil, nil, err
	}
	if claim.Review.Hides() {
		node.Review = claim.Review.String()
	}
	if root || !claim.Review.Hides() { // a hidden claim is shown if it is the one asked for
		node.Assertion, node.Source = &detail.Assertion, detail.Source
	}
	node.Votes, node.Transitions, node.Supersessions, node.Restorations = detail.Votes, detail.Transitions, detail.Supersessions, detail.Restorations
	var edges []v1.TraceEdge
	if claim.ParentHash != nil {
		edges = append(edges, v1.TraceEdge{From: h, To: *claim.ParentHash, Relation: v1.RelationParent})
	}
	for _, from := range claim.DerivedFrom {
		edges = append(edges, v1.TraceEdge{From: h, To: from, Relation: v1.RelationDerivedFrom})
	}
	for _, s := range node.Supersessions {
		if s.By == nil {
			continue
		}
		relation := v1.RelationSupersededBy
		if s.Type == assertion.Refines {
			relation = v1.RelationRefinedBy
		}
		edges = append(edges, v1.TraceEdge{From: h, To: *s.By, Relation: relation})
	}
	return node, edges, nil
}
