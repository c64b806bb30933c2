package client

import (
	"context"
	"errors"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// takePlace marks the correction of what a Writer has set. If it replaces all of that, it is complete too, or else
// the values from before would come back. If it replaces a part of a list, it joins the rest. If values were added
// since and none can come back, it gets no mark, so that the added ones stay.
func (c correction) takePlace(ctx context.Context) error {
	if !c.maySignAgain() || c.claim.List() != "" || c.claim.Complete() || c.claim.Qualifiers().Denies {
		return nil
	}
	found, err := c.client.Get(ctx, c.others[0], Consistency{})
	if errors.Is(err, Code(v1.CodeAssertionNotFound)) {
		return nil // the node will refuse the correction
	}
	if err != nil {
		return err
	}

	old := found.Signed()
	if !old.Complete() || old.Subject != c.claim.Subject || old.Predicate != c.claim.Predicate || old.SourceHash != c.claim.SourceHash {
		return nil
	}
	left, err := c.leftAround(ctx, found)
	if err != nil {
		return err
	}

	switch {
	case left.restOfList:
		c.claim.Signatures = nil
		return c.claim.JoinList(old.List())
	case left.added && !left.earlier:
		return nil
	default:
		c.claim.Signatures = nil
		return assertion.MarkComplete("", c.claim)
	}
}

// leftClaims says what a correction leaves of its signer's claims on a source: some that were written together with
// its target, after it, or before it. The last is only looked for if there are added ones.
type leftClaims struct{ restOfList, added, earlier bool }

func (c correction) leftAround(ctx context.Context, old *v1.AssertionDetail) (left leftClaims, _ error) {
	q := Query{Subject: old.Subject, Predicate: old.Predicate, Source: &old.SourceHash, Agent: new(assertion.AgentOf(c.key)),
		IncludeSuperseded: true, NoAliases: true}
	list := old.Signed().List()
	passed := false
	for other, err := range c.client.claims(ctx, q, nil) { // newest first
		if err != nil {
			return left, err
		}
		if other.Subject != old.Subject { // a name that ends in * is read as a prefix
			continue
		}
		if other.Timestamp < old.Timestamp && (left.earlier || !left.added) {
			break
		}

		passed = passed || other.Hash == old.Hash || other.Timestamp < old.Timestamp
		switch {
		case slices.Contains(c.others, other.Hash):
		case list != "" && other.Timestamp == old.Timestamp && other.Signed().List() == list:
			return leftClaims{restOfList: true}, nil
		case passed:
			left.earlier = left.earlier || !other.Superseded
		case isAdditionTo(old, other):
			left.added = true
		}
	}
	return left, nil
}

// isAdditionTo ignores what came after old was withdrawn, so that repeating a correction gives it the same marks.
func isAdditionTo(old *v1.AssertionDetail, later *v1.Assertion) bool {
	cameBefore := func(s v1.Supersession) bool { return s.LogIndex <= later.LogIndex }
	return !later.Signed().Complete() && !slices.ContainsFunc(old.Supersessions, cameBefore)
}
