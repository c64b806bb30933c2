package texts

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/internal/prose"
)

// admittedValues returns the values of an item that may become claims, and notes the others.
func (x *extraction) admittedValues(h *history, item prose.Item, said *datedClaim) (values []assertion.ObjectValue, err error) {
	q := assertion.Question{Subject: item.Subject, Predicate: item.Predicate}
	values = slices.Clone(item.Values)
	if said.assistant {
		if values, err = x.newValues(h, item, said); err != nil {
			return nil, err
		}
	}
	readBefore := func(old *datedClaim) bool {
		return old.Superseded && old.by == x.agent && old.position == said.position
	}
	if slices.ContainsFunc(h.claims, readBefore) {
		values = slices.DeleteFunc(values, func(value assertion.ObjectValue) bool {
			withdrawn := slices.ContainsFunc(h.sayingTheSame(said.withValue(value)), readBefore)
			if withdrawn {
				x.note(withdrawnNote, x.questionText(q))
			}
			return withdrawn
		})
	}
	unknown := func(value assertion.ObjectValue) bool { return len(h.onValueOf(said.withValue(value))) == 0 }
	if said.message.Edit > 0 || said.assistant && slices.ContainsFunc(values, unknown) {
		return x.withoutErased(q, values)
	}
	return values, nil
}

const withdrawnNote = "a value of %s was left out, because it was drawn from the same passage before and has been withdrawn since"

// withoutErased returns the values for a question, without those that were erased from the claims of the text.
// The model reads an edited message anew, and would otherwise bring back such a value if the message still has it.
// The assistant may repeat it from the history of the conversation.
func (x *extraction) withoutErased(q assertion.Question, values []assertion.ObjectValue) (kept []assertion.ObjectValue, err error) {
	view, checks := x.Whole.(erasure.CheckView)
	if !checks {
		return nil, fmt.Errorf("a view of type %T cannot tell which values were erased", x.Whole)
	}
	if x.erased == nil {
		if x.erased, err = x.readValueBlocks(); err != nil {
			return nil, err
		}
	}
	req := v1.BlockCheckRequest{Source: x.passages[0].SourceHash}
	for i := range values {
		req.Claims = append(req.Claims, v1.CheckedClaim{Subject: q.Subject, Predicate: q.Predicate, Object: &values[i]})
	}
	checked, err := x.erased.Check(view, x.Scope, req)
	if err != nil {
		return nil, err
	}
	for i, value := range values {
		isErased := func(b v1.Blocked) bool { return b.Claim == i && b.Why == v1.BlockedErased }
		if slices.ContainsFunc(checked.Blocked, isErased) {
			x.note("a value of %s was left out, because it was erased from this conversation", x.questionText(q))
		} else {
			kept = append(kept, value)
		}
	}
	return kept, nil
}

// readValueBlocks returns the blocks on single values. Those on names and prefixes do not apply to a chat, since
// somebody whose memory was erased may begin a new one.
func (x *extraction) readValueBlocks() (*erasure.Blocks, error) {
	parts, err := x.Whole.Erasures()
	if err != nil {
		return nil, err
	}
	var ofValues []assertion.Recorded[*assertion.Erasure]
	for _, part := range parts {
		blocks := slices.DeleteFunc(slices.Clone(part.Entry.Blocks), func(b assertion.Block) bool { return b.Of != assertion.BlockValue })
		part.Entry = &assertion.Erasure{Blocks: blocks, Lifts: part.Entry.Lifts}
		ofValues = append(ofValues, part)
	}
	return erasure.NewBlocks(ofValues), nil
}
