package api

import (
	"errors"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/paging"
)

func traceRoute() route {
	return read(planTrace, route{
		path: "/v1/trace/:hash", access: auth.Read, scope: byHash, endpoint: "trace",
		id: "trace", tag: tagHistory, summary: "Where a claim comes from",
		description: "The chain of parents, derivations and supersessions, with votes, stages and sources.",
		params: slices.Concat([]paramDoc{hashParamDoc(v1.HashOfClaim),
			{in: inQuery, name: "depth", schema: `{"type":"integer","minimum":0,"maximum":64,"default":8}`, example: "8", description: "How far to follow the chain."}},
			pastParams()),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "TraceResponse"}},
		codes:   []string{assertion.CodeHashInvalid, v1.CodeAssertionNotFound, v1.CodeErased},
	})
}

func planTrace(c *call) readPlan {
	hash := c.hashInPath()
	depth := c.query.number("depth", defaultTraceDepth, 0, maxTraceDepth)
	until := c.query.latest()
	return func(r reader) (any, error) {
		if _, err := r.claim(hash, until); err != nil {
			return nil, err
		}
		return r.trace(hash, depth, until)
	}
}

// The bounds of a trace.
const (
	defaultTraceDepth = 8
	maxTraceDepth     = 64
	maxTraceNodes     = 256
)

// trace walks the chain of a claim by distance: its parent, what it is derived
// from, and what supersedes or refines it, as far as it was made by then.
func (r reader) trace(root assertion.Hash, depth int, until uint64) (*v1.TraceResponse, error) {
	out := &v1.TraceResponse{Root: root, Nodes: []v1.TraceNode{}, Edges: []v1.TraceEdge{}, Index: r.index()}
	type place struct {
		hash  assertion.Hash
		depth int
	}
	queue, seen := []place{{root, 0}}, map[assertion.Hash]bool{root: true}
	for budget := paging.NewBudget(maxTraceNodes); len(queue) > 0 && !budget.Full(); {
		at := queue[0]
		queue = queue[1:]
		node, edges, err := r.traceNode(at.hash, until, at.depth == 0)
		if err != nil {
			return nil, err
		}
		node.Depth = at.depth
		out.Nodes = append(out.Nodes, *node)
		budget.Add(jsonSize(node))
		for _, edge := range edges {
			switch {
			case seen[edge.To]:
			case at.depth == depth || len(seen) == maxTraceNodes:
				out.Truncated = true
				continue // no edge to a node that is not shown
			default:
				seen[edge.To] = true
				queue = append(queue, place{edge.To, at.depth + 1})
			}
			out.Edges = append(out.Edges, edge)
		}
	}
	for _, left := range queue {
		out.Truncated, seen[left.hash] = true, false
	}
	out.Edges = slices.DeleteFunc(out.Edges, func(e v1.TraceEdge) bool { return !seen[e.To] })
	return out, nil
}

func (r reader) traceNode(h assertion.Hash, until uint64, root bool) (*v1.TraceNode, []v1.TraceEdge, error) {
	node := &v1.TraceNode{Hash: h, Votes: []v1.Vote{}, Transitions: []v1.Transition{}, Supersessions: []v1.Supersession{}}
	claim, err := r.claim(h, until)
	if errors.Is(err, cluster.ErrNotFound) {
		return node, nil, nil
	}
	if err != nil {
		return nil, nil, err
	}
	detail, err := r.detail(claim, until)
	if err != nil {
		return nil, nil, err
	}
	if claim.Review.Hides() {
		node.Review = claim.Review.String()
	}
	if root || !claim.Review.Hides() { // who asks for a hidden claim itself gets it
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
