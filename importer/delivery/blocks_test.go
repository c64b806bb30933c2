package delivery

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// checker blocks the last claim of each request, and notes the sizes of the requests.
type checker struct {
	sizes  []int
	none   bool
	status int
}

func (c *checker) CheckBlocks(_ context.Context, r v1.BlockCheckRequest) (*v1.BlockCheckResponse, error) {
	c.sizes = append(c.sizes, len(r.Claims))
	switch {
	case c.status != 0:
		return nil, &client.Error{Problem: v1.Problem{Status: c.status}}
	case c.none:
		return &v1.BlockCheckResponse{None: true}, nil
	}
	return &v1.BlockCheckResponse{Blocked: []v1.Blocked{{Claim: len(r.Claims) - 1, Why: v1.BlockedErased}}}, nil
}

func TestAScreenAsksInBoundedRequests(t *testing.T) {
	const most = v1.MaxBatchClaims
	small, large := make([]v1.CheckedClaim, most+1), slices.Repeat([]v1.CheckedClaim{{Object: new(assertion.Text(strings.Repeat("x", maxRequestBytes/8)))}}, 3)
	half := strings.Repeat("x", maxRequestBytes/16)
	longNames := slices.Repeat([]v1.CheckedClaim{{Subject: half, Predicate: half}}, 3)
	for name, c := range map[string]struct {
		node           checker
		claims         []v1.CheckedClaim
		sizes, blocked []int
		fails          bool
	}{
		"no claims":          {},
		"just one request":   {claims: small[1:], sizes: []int{most}, blocked: []int{most - 1}},
		"many claims":        {claims: small, sizes: []int{most, 1}, blocked: []int{most - 1, most}},
		"long values":        {claims: large, sizes: []int{2, 1}, blocked: []int{1, 2}},
		"long names":         {claims: longNames, sizes: []int{2, 1}, blocked: []int{1, 2}},
		"nothing is blocked": {node: checker{none: true}, claims: small, sizes: []int{most}},
		"a read-only key":    {node: checker{status: http.StatusForbidden}, claims: small, sizes: []int{most}},
		"any other refusal":  {node: checker{status: http.StatusBadRequest}, claims: small, sizes: []int{most}, fails: true},
	} {
		got, err := (&Screen{Node: &c.node}).Blocked(t.Context(), v1.BlockCheckRequest{Claims: c.claims})
		missed := slices.ContainsFunc(c.blocked, func(place int) bool { return got[place].Why == "" })
		if (err != nil) != c.fails || !slices.Equal(c.node.sizes, c.sizes) || len(got) != len(c.blocked) || missed {
			t.Errorf("%s: %v, %v, in requests of %v", name, got, err, c.node.sizes)
		}
	}
}
