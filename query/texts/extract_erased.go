package texts

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/erasure"
)

// withoutErased returns the values for a question, without those that were erased from the claims of the text.
// The model reads an edited message anew, and would otherwise bring back such a value if the message still has it.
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
