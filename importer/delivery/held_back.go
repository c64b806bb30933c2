package delivery

import (
	"context"
	"fmt"
	"sync"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// holdingBack is a Sender that sends no more claims of a signer once a quota or a circuit breaker has
// refused one, and answers them with that refusal. Such a limit passes. If later rows were stored
// then, importing again would store the refused ones after them, and an earlier row would count.
// It is safe for concurrent use.
type holdingBack struct {
	to      Sender
	limited sync.Map // the refusal, a v1.BatchResult, by signer
}

func (h *holdingBack) AssertBatchWithSources(ctx context.Context, claims []*assertion.Assertion, sources map[assertion.Hash]string) (*v1.BatchResponse, error) {
	results := make([]v1.BatchResult, len(claims))
	sent, indexes := make([]*assertion.Assertion, 0, len(claims)), make([]int, 0, len(claims))
	for i, claim := range claims {
		if refusal, held := h.limited.Load(firstSigner(claim)); held {
			results[i], _ = refusal.(v1.BatchResult)
		} else {
			sent, indexes = append(sent, claim), append(indexes, i)
		}
	}
	if len(sent) == 0 {
		return &v1.BatchResponse{Results: results}, nil
	}
	answer, err := h.to.AssertBatchWithSources(ctx, sent, sources)
	if err != nil {
		return nil, err
	}
	if len(answer.Results) != len(sent) {
		return nil, fmt.Errorf("%d results for %d claims", len(answer.Results), len(sent))
	}
	for i, result := range answer.Results {
		results[indexes[i]] = result
		if result.Code == v1.CodeQuotaExceeded || result.Code == v1.CodeCircuitOpen {
			h.limited.LoadOrStore(firstSigner(sent[i]), v1.BatchResult{Status: result.Status, Code: result.Code, Detail: result.Detail, Fix: result.Fix})
		}
	}
	return &v1.BatchResponse{Results: results, Index: answer.Index}, nil
}

// firstSigner is the agent whose limits apply to a claim.
func firstSigner(claim *assertion.Assertion) (agent assertion.AgentID) {
	if len(claim.Signatures) > 0 {
		agent = claim.Signatures[0].AgentID
	}
	return agent
}
