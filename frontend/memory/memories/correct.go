package memories

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/memory/forgetting"
	"github.com/stemedb/stemedb/internal/memory/prose"
)

const (
	corrected = "Corrected in the console"
	// Source is that of a corrected value. The agent's own source has not said it. A value of a list keeps that
	// source all the same, so that it stays in the list.
	Source = "Correction in the console"
)

// Correction says what Editor.Correct has done besides replacing the memory.
type Correction struct {
	// Dropped are the other values that it has withdrawn.
	Dropped []assertion.ObjectValue
	// Periods are those that the new value has kept.
	Periods []string
	// Opposed says that other claims stand against the new value, which no decision upholds because of its period.
	Opposed bool
}

// Correct puts a value, or another text for a passage, in the place of the memory. If that is a denial, the
// value is denied too, unless affirms says that it holds.
func (e *Editor) Correct(ctx context.Context, value assertion.ObjectValue, affirms bool) (Correction, error) {
	if e.Memory.Superseded {
		return Correction{}, e.checkRepeat(ctx, value)
	}
	if assertion.IsPassage(e.Memory.Predicate) {
		dropped, err := e.correctPassage(ctx, value)
		return Correction{Dropped: dropped}, err
	}
	return e.correctValue(ctx, value, affirms)
}

// checkRepeat returns ErrGone unless the same person has corrected the memory to the same value, which still stands.
func (e *Editor) checkRepeat(ctx context.Context, value assertion.ObjectValue) error {
	claims, err := e.claims(ctx, e.question())
	if err != nil {
		return err
	}

	for i := range claims {
		if c := &claims[i]; c.Object == value && CorrectedBy(c) == e.by && field(c, metaCorrects) == e.Memory.Hash.Short() {
			return nil
		}
	}
	return ErrGone
}

// draft begins the correction. It names what it corrects, so that going back to an earlier value is a new claim.
func (e *Editor) draft(value assertion.ObjectValue, fields map[string]json.RawMessage) *client.ClaimBuilder {
	all := map[string]any{}
	for name, raw := range fields {
		all[name] = raw
	}
	all[metaCorrectedBy], all[metaCorrects] = e.by, e.Memory.Hash.Short()
	return client.NewClaim(e.Memory.Subject, e.Memory.Predicate, value).Confidence(e.Memory.Confidence).Metadata(all)
}

// correctPassage keeps the passage's place in its text. Extracted claims go unless their quotation
// is still there. What those had updated stays outdated, since the new words may update it too.
func (e *Editor) correctPassage(ctx context.Context, text assertion.ObjectValue) (dropped []assertion.ObjectValue, _ error) {
	m := e.Memory
	claim, err := e.draft(text, metadata(m)).SourceHash(m.SourceHash, m.SourceClass).At(m.Timestamp).Build()
	if err != nil {
		return nil, err
	}
	others, err := e.dependents(ctx)
	if err != nil {
		return nil, err
	}
	words := prose.NewText([]string{text.String()})
	copies, unfounded := []assertion.Hash{m.Hash}, []assertion.Hash(nil)
	for _, h := range others {
		found, err := e.api.Get(ctx, h, client.Consistency{})
		if err != nil {
			return nil, err
		}
		switch quote := field(&found.Assertion, assertion.MetaQuote); {
		case assertion.IsPassage(found.Predicate):
			copies = append(copies, h)
		case strings.TrimSpace(quote) == "" || words.Locate(quote) == nil:
			unfounded = append(unfounded, h)
			dropped = append(dropped, found.Object)
		}
	}
	if err := e.replace(ctx, claim, copies); err != nil {
		return nil, err
	}
	return dropped, e.retract(ctx, corrected, unfounded)
}

// dependents returns the other claims that forgetting the memory would retract.
func (e *Editor) dependents(ctx context.Context) ([]assertion.Hash, error) {
	requests, err := e.requests(ctx)
	if err != nil {
		return nil, err
	}
	var claims []assertion.Hash
	for _, request := range requests {
		plan, err := forgetting.Prepare(ctx, e.api, "", request)
		if err != nil {
			return nil, err
		}
		claims = append(claims, plan.Claims...)
	}
	return slices.DeleteFunc(claims, func(h assertion.Hash) bool { return h == e.Memory.Hash }), nil
}
