package texts

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/lens"
)

// asksForMessage reports whether the request names the question of a passage, as a search has returned it.
// Clients of version 0.4 ask for no records, and expect only the claims on that question.
func (f *forgetPlan) asksForMessage() bool {
	return f.Records && f.Value == nil && assertion.IsPassage(f.Predicate) && assertion.IsPassageSubject(f.Subject)
}

// takeMessage forgets the message that the request's passage belongs to: all of its passages, the copies
// of other agents, and the claims that were drawn from any of them. A passage of a plain text stands alone.
func (f *forgetPlan) takeMessage() error {
	named, err := f.passagesWhere(assertion.Filter{Subject: f.Subject}, func(*assertion.Claim) bool { return true })
	if err != nil || len(named) == 0 {
		return err
	}
	isForeign := func(c *assertion.Claim) bool { return !chat.InMessageAt(&c.Assertion, f.Subject) }
	if slices.ContainsFunc(named, isForeign) { // it was made by hand, and belongs to no text
		return f.takePage()
	}

	// The named passage goes last, because it leads a second attempt to the others.
	message, err := f.wholeMessages(named)
	if err != nil {
		return err
	}

	var copies []*assertion.Claim
	if f.Erase {
		copies, err = f.copiesOf(message)
	}
	if err != nil {
		return err
	}
	return f.takePassages(append(copies, message...))
}

// passagesWhere returns the passages in the scope that a filter and a test select, whatever has become of them.
func (f *forgetPlan) passagesWhere(filter assertion.Filter, selects func(*assertion.Claim) bool) ([]*assertion.Claim, error) {
	filter.Predicate, filter.Lifecycles = assertion.PassagePredicate, assertion.Lifecycles()
	filter.Quarantined, filter.Retracted, filter.Superseded, filter.Void = true, true, true, f.Erase
	var passages []*assertion.Claim
	_, err := f.Walk(filter, everyPassage, func(c *assertion.Claim) bool {
		if f.Sees(c.Subject) && selects(c) {
			passages = append(passages, c)
		}
		return true
	})
	return passages, cmp.Or(err, f.Ctx.Err())
}

// isOtherWording reports whether a passage is of a message that has the id of one of the named ones.
func isOtherWording(c *assertion.Claim, named []*assertion.Claim) bool {
	mark, marked := chat.MarkOf(&c.Assertion)
	if !marked || mark.ID == chat.Digest("") {
		return false
	}
	return slices.ContainsFunc(named, func(n *assertion.Claim) bool {
		own, _ := chat.MarkOf(&n.Assertion)
		return own.ID == mark.ID
	})
}

// takePassages forgets some passages as if they were a text of their own. They are the last of the claims. The last
// one is of the text that was asked for.
func (f *forgetPlan) takePassages(passages []*assertion.Claim) error {
	f.Text, f.passages = assertion.TextID(passages[len(passages)-1].SourceHash), map[assertion.Hash]assertion.Hash{}
	for _, passage := range passages {
		f.passages[passage.Hash] = passage.SourceHash
	}

	drawn, err := f.drawnFrom(passages)
	if err != nil {
		return err
	}
	return f.takeAll(append(drawn, passages...), lens.Rules{})
}

// drawnFrom returns the claims that were extracted from some passages, each once.
func (f *forgetPlan) drawnFrom(passages []*assertion.Claim) (drawn []*assertion.Claim, _ error) {
	found := map[assertion.Hash]bool{}
	for _, passage := range passages {
		derived, err := f.View.Derived(passage.Hash, v1.MaxScannedClaims)
		if err != nil {
			return nil, err
		}
		for _, c := range derived {
			if !found[c.Hash] && f.Sees(c.Subject) && c.SourceHash == passage.SourceHash {
				found[c.Hash] = true
				drawn = append(drawn, c)
			}
		}
	}
	return drawn, nil
}
