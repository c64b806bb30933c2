package delivery

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// aliasNode answers each alias with the status that is its name, and notes the sizes of the requests.
type aliasNode struct {
	failure error
	// omitted is how many results are missing at the end of each answer.
	omitted  int
	requests []int
}

func (n *aliasNode) SetAliases(_ context.Context, aliases []assertion.Alias) (*v1.BatchResponse, error) {
	n.requests = append(n.requests, len(aliases))
	if n.failure != nil {
		return nil, n.failure
	}
	answer := new(v1.BatchResponse)
	for _, alias := range aliases[:len(aliases)-n.omitted] {
		answer.Results = append(answer.Results, v1.BatchResult{Status: v1.Status(alias.Name)})
	}
	return answer, nil
}

func TestAliasesGoInBatchesAndEachGetsItsStatus(t *testing.T) {
	const most = v1.MaxBatchClaims
	type statuses = []v1.Status
	three := statuses{v1.StatusCreated, v1.StatusExists, v1.StatusCreated}
	many := slices.Repeat(three, most)
	unavailable := problem(http.StatusServiceUnavailable)
	for name, c := range map[string]struct {
		node       aliasNode
		sent, want statuses
		requests   []int
		err        error
	}{
		"no aliases":             {},
		"a full batch":           {sent: many[:most], want: many[:most], requests: []int{most}},
		"more than two batches":  {sent: many[:2*most+1], want: many[:2*most+1], requests: []int{most, most, 1}},
		"a result is missing":    {node: aliasNode{omitted: 1}, sent: three, want: statuses{v1.StatusCreated, v1.StatusExists, v1.StatusRefused}, requests: []int{3}},
		"the request is refused": {node: aliasNode{failure: problem(http.StatusForbidden)}, sent: three, want: slices.Repeat(statuses{v1.StatusRefused}, 3), requests: []int{3}},
		"the node fails":         {node: aliasNode{failure: unavailable}, sent: many, requests: []int{most}, err: unavailable},
	} {
		aliases := make([]assertion.Alias, len(c.sent))
		for i, status := range c.sent {
			aliases[i].Name = string(status)
		}
		var got statuses
		err := SendAliases(t.Context(), &c.node, aliases, func(i int, status v1.Status) error {
			if i != len(got) {
				t.Fatalf("%s: the status of alias %d comes after %d others", name, i, len(got))
			}
			got = append(got, status)
			return nil
		})
		if !errors.Is(err, c.err) || !slices.Equal(got, c.want) || !slices.Equal(c.node.requests, c.requests) {
			t.Errorf("%s: %v after %d statuses and requests of %v aliases, want %d and %v", name, err, len(got), c.node.requests, len(c.want), c.requests)
		}
	}
}

func TestAnErrorOfTheCallerStopsTheAliases(t *testing.T) {
	node, stop, calls := new(aliasNode), errors.New("stop"), 0
	err := SendAliases(t.Context(), node, make([]assertion.Alias, v1.MaxBatchClaims+1), func(int, v1.Status) error {
		calls++
		return stop
	})
	if !errors.Is(err, stop) || calls != 1 || len(node.requests) != 1 {
		t.Errorf("%v after %d calls and %d requests", err, calls, len(node.requests))
	}
}
