package client

import (
	"context"
	"errors"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// takePlace marks the correction of what a Writer has set. If it replaces all of that, it is complete too, or else
// the values from before would come back. If it replaces a part of a list, it joins the rest.
func (c correction) takePlace(ctx context.Context) error {
	if !c.maySignAgain() || c.claim.List() != "" || c.claim.Complete() || c.claim.Qualifiers().Denies {
		return nil
	}
	found, err := c.client.Get(ctx, c.others[0], Consistency{})
	if errors.Is(err, Code(v1.CodeNotFound)) {
		return nil // the node will refuse the correction
	}
	if err != nil {
		return err
	}

	old := found.Signed()
	if !old.Complete() || old.Subject != c.claim.Subject || old.Predicate != c.claim.Predicate || old.SourceHash != c.claim.SourceHash {
		return nil
	}
	partial, err := c.leavesPartOf(ctx, old)
	if err != nil {
		return err
	}

	c.claim.Signatures = nil
	if partial {
		return c.claim.JoinList(old.List())
	}
	return assertion.MarkComplete("", c.claim)
}

// leavesPartOf reports whether a claim was written together with one that the correction does not name.
func (c correction) leavesPartOf(ctx context.Context, old *assertion.Assertion) (bool, error) {
	list := old.List()
	if list == "" {
		return false, nil
	}

	q := Query{Subject: old.Subject, Predicate: old.Predicate, Agent: new(assertion.AgentOf(c.key)), IncludeSuperseded: true, NoAliases: true}
	for other, err := range c.client.All(ctx, q) { // newest first
		if err != nil {
			return false, err
		}
		if other.Timestamp < old.Timestamp {
			break
		}
		together := other.Timestamp == old.Timestamp && other.SourceHash == old.SourceHash && other.Signed().List() == list
		if together && !slices.Contains(c.others, other.Hash) {
			return true, nil
		}
	}
	return false, nil
}
