package memories

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// The refusals of an Editor. Nothing has changed after any of them.
var (
	ErrGone        = errors.New("this memory was corrected or forgotten in the meantime")
	ErrQuarantined = errors.New("the content defence holds the correction for review, so the memory stays as it was")
	ErrNotCounting = errors.New("the correction would not count, so the memory stays as it was")
)

// Editor changes one memory.
type Editor struct {
	api    *client.Client
	by     string
	now    uint64
	key    ed25519.PrivateKey
	Memory *v1.Assertion
	// forgotten says that an Editor has forgotten the memory before.
	forgotten bool
}

// Edit begins a change by a person with a name, at a time in Unix seconds. api must be able to
// supersede anybody's claims. If the memory is gone, a change succeeds only if it repeats the one that has removed it.
func Edit(ctx context.Context, api *client.Client, memory assertion.Hash, by string, now uint64) (*Editor, error) {
	found, err := api.Get(ctx, memory, client.Consistency{})
	if err != nil {
		return nil, err
	}

	last := len(found.Supersessions) - 1
	wasForgotten := found.Superseded && last >= 0 && found.Supersessions[last].Reason == forgotten
	key, err := client.GenerateKey()
	return &Editor{api, by, now, key, &found.Assertion, wasForgotten}, err
}

func (e *Editor) question() client.Query {
	return client.Query{Subject: e.Memory.Subject, Predicate: e.Memory.Predicate}
}

// claims reads all pages of a query.
func (e *Editor) claims(ctx context.Context, query client.Query) (all []v1.Assertion, _ error) {
	for query.Limit = v1.MaxLimit; ; {
		page, err := e.api.Query(ctx, query)
		if err != nil {
			return nil, err
		}
		if strings.HasSuffix(query.Subject, "*") { // which the API has taken for a prefix
			page.Assertions = slices.DeleteFunc(page.Assertions, func(a v1.Assertion) bool { return a.Subject != query.Subject })
		}
		all, query.Cursor = append(all, page.Assertions...), page.NextCursor
		if query.Cursor == "" {
			return all, nil
		}
	}
}

// requests name what must go for the memory to be forgotten. Of a passage, that covers the copies of other
// agents, and the wordings that were corrected, from which claims may be left. The memory itself comes last.
func (e *Editor) requests(ctx context.Context) ([]v1.ForgetRequest, error) {
	m := e.Memory
	if !assertion.IsPassage(m.Predicate) {
		return []v1.ForgetRequest{{AgentID: m.Signatures[0].AgentID, Subject: m.Subject, Predicate: m.Predicate, Value: &m.Object}}, nil
	}
	query := e.question()
	query.IncludeSuperseded, query.NoAliases = true, true
	versions, err := e.claims(ctx, query)
	if err != nil {
		return nil, err
	}
	var requests []v1.ForgetRequest
	for i := range versions { // two messages that were stored at once may share a subject
		if p := &versions[i]; p.Hash != m.Hash && (p.Object == m.Object || p.Superseded && CorrectedBy(m) != "") {
			requests = append(requests, v1.ForgetRequest{AgentID: p.Signatures[0].AgentID, Passage: &p.Hash})
		}
	}
	return append(requests, v1.ForgetRequest{AgentID: m.Signatures[0].AgentID, Passage: &m.Hash}), nil
}

// retract retracts claims, one by one.
func (e *Editor) retract(ctx context.Context, reason string, claims []assertion.Hash) error {
	for _, h := range claims {
		s := &assertion.Supersession{Superseded: h, Type: assertion.Retracts, Reason: reason, Timestamp: e.now}
		s.Sign(e.key)
		if _, err := e.api.Supersede(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// replace signs a claim and stores it in place of others. The first of these go in the same instant.
func (e *Editor) replace(ctx context.Context, claim *assertion.Assertion, others []assertion.Hash) error {
	claim.Sign(e.key, e.now)
	stored, err := e.api.ReplaceClaims(client.Vouch(ctx), e.key, claim, "", corrected, others...)
	switch {
	case err != nil:
		return err
	case stored.Status == v1.StatusQuarantined:
		return ErrQuarantined
	case len(stored.Kept) > 0 && stored.WhyNot != nil:
		return fmt.Errorf("%w: %s", ErrNotCounting, stored.WhyNot.Detail)
	}
	return nil
}

// decide replaces the decision on the memory's question. Without values, it only reopens the question.
func (e *Editor) decide(ctx context.Context, settled bool, values []assertion.DecidedValue, end uint64, reason string) (err error) {
	s := assertion.Settlement{Subject: e.Memory.Subject, Predicate: e.Memory.Predicate, Reason: reason, By: e.by}
	if settled { // where a predicate has many values, a decision keeps those of the one before
		_, err = e.api.Settle(ctx, &s)
	}
	if err == nil && len(values) > 0 {
		s.SetValues(values)
		s.ValidUntil = end
		_, err = e.api.Settle(ctx, &s)
	}
	if err != nil {
		return fmt.Errorf("change the decision on the question: %w", err)
	}
	return nil
}
