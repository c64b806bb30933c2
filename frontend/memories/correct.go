package memories

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/forgetting"
	"github.com/stemedb/stemedb/internal/prose"
)

const (
	corrected = "Corrected in the console"
	// Source is that of a corrected value. The agent's own source has not said it.
	Source = "Correction in the console"
)

// Correct puts a value, or another text for a passage, in the place of the memory. It returns the claims with other
// values that it has withdrawn along with the memory.
func (e *Editor) Correct(ctx context.Context, value assertion.ObjectValue) (dropped []v1.Assertion, _ error) {
	if assertion.IsPassage(e.Memory.Predicate) {
		return e.correctPassage(ctx, value)
	}
	return e.correctValue(ctx, value)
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
func (e *Editor) correctPassage(ctx context.Context, text assertion.ObjectValue) (dropped []v1.Assertion, _ error) {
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
			dropped = append(dropped, found.Assertion)
		}
	}
	if err := e.replace(ctx, claim, corrected, copies); err != nil {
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

// correctValue replaces what the memory's agent says on the question with any of its keys, apart from the other values
// of a list, its denials, and what it says of certain periods.
func (e *Editor) correctValue(ctx context.Context, value assertion.ObjectValue) (dropped []v1.Assertion, _ error) {
	m := e.Memory
	claim, err := e.draft(value, map[string]json.RawMessage{"source": json.RawMessage(`"` + Source + `"`)}).Source(Source, m.SourceClass).At(e.now).Build()
	if err != nil {
		return nil, err
	}
	before, err := e.api.Answer(ctx, e.question())
	if err != nil {
		return nil, err
	}
	var beside []v1.AnswerValue
	if len(before.Shown) > 1 && before.Verdict != v1.VerdictTied {
		beside = slices.DeleteFunc(before.Shown, func(x v1.AnswerValue) bool { return Among([]v1.AnswerValue{x}, m) || x.Value == claim.Object })
	}
	query := e.question()
	query.Agent, query.Lens = &m.Signatures[0].AgentID, assertion.DefaultLens // the lens brings in the predicate's aliases
	own, err := e.claims(ctx, query)
	if err != nil {
		return nil, err
	}
	line, err := e.api.SigningKeys(ctx, query.Agent, client.Consistency{})
	if err != nil {
		return nil, err
	}
	keys := []assertion.AgentID{*query.Agent}
	for _, key := range line {
		keys = append(keys, key.AgentID)
	}

	outdated := []assertion.Hash{m.Hash}
	for _, c := range own {
		stays := Among(beside, &c) || c.Object != m.Object && c.Signed().Qualified()
		if c.Hash == m.Hash || stays || !slices.Contains(keys, c.Signatures[0].AgentID) {
			continue
		}
		outdated = append(outdated, c.Hash)
		if c.Object != m.Object && c.Object != claim.Object {
			dropped = append(dropped, c)
		}
	}

	if err := e.replace(ctx, claim, corrected, outdated); err != nil {
		return nil, err
	}
	return dropped, e.uphold(ctx, claim, beside)
}

// uphold settles the question unless the correction has become its undisputed answer by itself.
func (e *Editor) uphold(ctx context.Context, claim *assertion.Assertion, beside []v1.AnswerValue) error {
	now, err := e.api.Answer(ctx, e.question())
	if err != nil {
		return err
	}
	holds := Among(now.Shown, &v1.Assertion{Object: claim.Object}) && len(now.Shown) == len(beside)+1
	if holds && now.Settled == nil && !slices.Contains(v1.WaitingVerdicts(), now.Verdict) {
		return nil
	}
	values := []assertion.DecidedValue{{Value: claim.Object}}
	for _, x := range beside {
		values = append(values, assertion.DecidedValue{Value: x.Value, Denied: x.Denied})
	}
	return e.decide(ctx, now.Settled != nil, values, corrected)
}
