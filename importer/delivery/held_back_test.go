package delivery

import (
	"context"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// refusingNode refuses the claims about the subject "refused" with one code, and stores the others.
type refusingNode struct {
	code     string
	requests [][]string // the subjects of each
	sources  map[assertion.Hash]string
}

func (n *refusingNode) AssertBatchWithSources(_ context.Context, claims []*assertion.Assertion, sources map[assertion.Hash]string) (*v1.BatchResponse, error) {
	answer := new(v1.BatchResponse)
	var subjects []string
	for _, claim := range claims {
		subjects = append(subjects, claim.Subject)
		result := v1.BatchResult{Status: v1.StatusCreated}
		if claim.Subject == "refused" {
			result = v1.BatchResult{Status: v1.StatusRefused, Hash: &assertion.Hash{1}, Code: n.code, Detail: "why", Fix: "how"}
		}
		answer.Results = append(answer.Results, result)
	}
	n.requests, n.sources = append(n.requests, subjects), sources
	return answer, nil
}

func signedBy(subject string, signers ...byte) *assertion.Assertion {
	claim := &assertion.Assertion{Subject: subject, Object: assertion.Number(1)}
	for _, signer := range signers {
		claim.Signatures = append(claim.Signatures, assertion.Signature{AgentID: assertion.AgentID{signer}})
	}
	return claim
}

func TestOnlyALimitThatPassesHoldsBackTheLaterClaimsOfItsSigner(t *testing.T) {
	created := v1.BatchResult{Status: v1.StatusCreated}
	for code, holdsBack := range map[string]bool{v1.CodeQuotaExceeded: true, v1.CodeCircuitOpen: true, v1.CodeOutOfScope: false} {
		node := &refusingNode{code: code}
		pacer := NewPacer(node)
		sources := map[assertion.Hash]string{{7}: "an atlas"}
		var got []v1.BatchResult
		for _, claims := range [][]*assertion.Assertion{
			{signedBy("other", 2), signedBy("refused", 1)},
			{signedBy("later", 1, 2), signedBy("cosigned", 2, 1), signedBy("unsigned")},
			{signedBy("last", 1)},
		} {
			results, err := pacer.Send(t.Context(), claims, sources)
			if err != nil {
				t.Fatal(err)
			}
			got = append(got, results...)
		}
		later, requests := created, [][]string{{"other", "refused"}, {"later", "cosigned", "unsigned"}, {"last"}}
		if holdsBack {
			later = v1.BatchResult{Status: v1.StatusRefused, Code: code, Detail: "why", Fix: "how"} // without the hash of the other claim
			requests = [][]string{{"other", "refused"}, {"cosigned", "unsigned"}}
		}
		refused := v1.BatchResult{Status: v1.StatusRefused, Hash: &assertion.Hash{1}, Code: code, Detail: "why", Fix: "how"}
		if diff := cmp.Diff([]v1.BatchResult{created, refused, later, created, created, later}, got); diff != "" {
			t.Errorf("%s: %s", code, diff)
		}
		if !slices.EqualFunc(node.requests, requests, slices.Equal) || node.sources[assertion.Hash{7}] != "an atlas" {
			t.Errorf("%s: the node got %q with the sources %v, want %q", code, node.requests, node.sources, requests)
		}
	}
}

// forgetfulNode answers with one result, however many claims it gets.
type forgetfulNode struct{}

func (forgetfulNode) AssertBatchWithSources(context.Context, []*assertion.Assertion, map[assertion.Hash]string) (*v1.BatchResponse, error) {
	return &v1.BatchResponse{Results: make([]v1.BatchResult, 1)}, nil
}

func TestAnAnswerWithTooFewResultsIsAnError(t *testing.T) {
	_, err := NewPacer(forgetfulNode{}).Send(t.Context(), []*assertion.Assertion{signedBy("a", 1), signedBy("b", 1)}, nil)
	if err == nil || err.Error() != "1 results for 2 claims" {
		t.Errorf("got %v", err)
	}
}
