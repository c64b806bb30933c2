package delivery

import (
	"context"
	"fmt"
	"net/http"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// Checker is what an edition needs of a client to leave out what a person has removed.
type Checker interface {
	CheckBlocks(ctx context.Context, r v1.BlockCheckRequest) (*v1.BlockCheckResponse, error)
}

// Screen asks a cluster which claims are blocked.
type Screen struct {
	Node Checker
	// Open says that nothing is blocked, or that the API key may not ask. Nothing more is asked then.
	Open bool
}

// Blocked returns those of any number of claims that must be left out, by their index in the request.
func (s *Screen) Blocked(ctx context.Context, r v1.BlockCheckRequest) (map[int]v1.Blocked, error) {
	blocked, all := map[int]v1.Blocked{}, r.Claims
	for from, to := 0, 0; from < len(all) && !s.Open; from = to {
		for size := 0; to < min(len(all), from+v1.MaxBatchClaims) && size < maxRequestBytes/4; to++ {
			size += len(all[to].Subject) + len(all[to].Predicate)
			if all[to].Object != nil {
				size += len(all[to].Object.String())
			}
		}
		r.Claims = all[from:to]
		answer, err := s.Node.CheckBlocks(ctx, r)
		if refusal, refused := RefusalOf(err); refused && refusal.Status == http.StatusForbidden { // such a key only makes dry runs
			answer, err = &v1.BlockCheckResponse{None: true}, nil
		}
		if err != nil {
			return nil, fmt.Errorf("ask what was erased or rejected: %w", err)
		}
		for _, b := range answer.Blocked {
			blocked[from+b.Claim] = b
		}
		s.Open = answer.None
	}
	return blocked, nil
}
