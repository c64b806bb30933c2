package texts

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/query"
)

// nameReplies adds the assistant's passages that repeat a value which is to be erased. No claim is drawn from a
// repetition, so nothing else leads to them. Forgotten passages count too, because their words are still stored.
func (f *forgetPlan) nameReplies() error {
	if !f.Erase || f.All {
		return nil
	}
	erased, err := f.erasedValues()
	if err != nil || len(erased) == 0 {
		return err
	}
	passages := query.Under(f.Scope, assertion.PassagePredicate)
	passages.Quarantined, passages.Retracted, passages.Superseded = true, true, true
	complete, err := f.Walk(passages, v1.MaxScannedClaims, func(passage *assertion.Claim) bool {
		text := assertion.TextID(passage.SourceHash)
		goesToo := slices.Contains(f.out.Claims, passage.Hash) || f.passages == nil && text == f.Text
		if !goesToo && chat.ByAssistant(&passage.Assertion) && repeatsAny(passage, erased) {
			f.out.Replies = append(f.out.Replies, v1.RepeatingReply{Hash: passage.Hash, Subject: passage.Subject})
			f.out.Texts = query.Union(f.out.Texts, []string{text})
		}
		return len(f.out.Replies) < v1.MaxLimit
	})
	f.out.MoreReplies = !complete || len(f.out.Replies) == v1.MaxLimit
	return err
}

// erasedValue is a value in lower case, with the subject that has it.
type erasedValue struct{ subject, text string }

// erasedValues returns the values of the claims on this page that a reply could repeat.
func (f *forgetPlan) erasedValues() (values []erasedValue, _ error) {
	for _, h := range f.out.Claims {
		claim, err := f.View.Get(h)
		if err != nil {
			return nil, err
		}
		value := erasedValue{claim.Subject, strings.ToLower(strings.TrimPrefix(display.Value(claim.Object), f.Scope))}
		if !assertion.IsPassage(claim.Predicate) && claim.Object.Kind() != assertion.KindBoolean && !slices.Contains(values, value) {
			values = append(values, value)
		}
	}
	return values, nil
}

// repeatsAny reports whether a passage has a value of its own scope as whole words, in any case.
func repeatsAny(passage *assertion.Claim, values []erasedValue) bool {
	scope := chat.ScopeOf(passage.Subject)
	text := prose.NewText([]string{strings.ToLower(passage.Object.String())})
	return slices.ContainsFunc(values, func(v erasedValue) bool { return strings.HasPrefix(v.subject, scope) && text.Locate(v.text) != nil })
}
