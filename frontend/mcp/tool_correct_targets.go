package mcp

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/corrections"
)

// targets returns the claims that a correction withdraws. own is what ownClaims has read.
func (c *call) targets(ctx context.Context, drafts []draft, own *v1.QueryResponse) ([]v1.Assertion, error) {
	byHash, byValue := len(drafts[0].corrects) > 0, c.args["replaces"] != nil
	switch {
	case byHash && byValue:
		return nil, errors.New("give either corrects or replaces")
	case byHash:
		return c.namedTargets(ctx, drafts[0].corrects)
	case len(own.Assertions) == 0:
		return nil, c.nothingToCorrect(ctx, own)
	}

	standing := slices.DeleteFunc(slices.Clone(own.Assertions), func(old v1.Assertion) bool { return old.Superseded || !c.owns(ctx, &old) })
	many := own.Resolution.Explanation.Many
	if byValue {
		return c.replaceOneValue(drafts, standing, many)
	}
	return c.replaceAll(drafts, standing, many)
}

func (c *call) namedTargets(ctx context.Context, hashes []assertion.Hash) (targets []v1.Assertion, _ error) {
	for _, h := range hashes {
		old, err := c.ownClaim(ctx, h)
		if err != nil {
			return nil, err
		}
		targets = append(targets, old.Assertion)
	}
	return targets, nil
}

func (c *call) nothingToCorrect(ctx context.Context, own *v1.QueryResponse) error {
	advice := `call state to add one, or search {"agent":"me"} to list yours`
	if len(own.DidYouMean) > 0 {
		near := own.DidYouMean[0]
		advice = "did you mean " + questionText(near.Subject, near.Predicate)
	}
	if warning := c.newKeyWarning(ctx); warning != "" {
		advice += ". Warning: " + warning
	}
	return errors.New("you have no claim on this question; " + advice)
}

// replaceAll picks the claims that state another value than the new ones, or that they repeat. The same value from
// another source stays: that is a second voice.
func (c *call) replaceAll(drafts []draft, standing []v1.Assertion, many bool) (targets []v1.Assertion, _ error) {
	values := map[assertion.ObjectValue]bool{}
	for _, old := range standing {
		values[old.Object] = true
		many = many || old.Signed().List() != ""

		again := slices.ContainsFunc(drafts, func(d draft) bool { return d.claim.Object == old.Object })
		if !again || old.SourceHash == drafts[0].claim.SourceHash {
			targets = append(targets, old)
		}
	}

	if many && len(values) > 1 && c.args.list("value") == nil {
		return nil, fmt.Errorf("corrects is missing: you have stated several values, so give the whole new list as value, or the one to replace as replaces: %s",
			enumerate(targets, 0, c.budget/2, hashAndValue))
	}
	return targets, nil
}

// replaceOneValue picks the claims with the value in the argument replaces, and the outdated ones that would count
// again without them. If that value is one of a list, the drafts take its place there.
func (c *call) replaceOneValue(drafts []draft, standing []v1.Assertion, many bool) ([]v1.Assertion, error) {
	isNamed, err := c.namedValue()
	if err != nil {
		return nil, err
	}

	var named, rest, outdated []v1.Assertion
	for _, old := range standing { // newest first
		outdates := func(newer v1.Assertion) bool { return corrections.TakesPlaceOf(newer.Signed(), old.Signed(), many) }
		switch {
		case slices.ContainsFunc(rest, outdates): // it stays in the history
		case slices.ContainsFunc(named, outdates):
			outdated = append(outdated, old)
		case isNamed(old.Object):
			named = append(named, old)
		default:
			rest = append(rest, old)
		}
	}
	if len(named) == 0 {
		return nil, fmt.Errorf("replaces: that is not one of your current values, which are: %s", enumerate(rest, 0, c.budget/2, hashAndValue))
	}

	mark := corrections.ListToJoin(named, drafts[0].claim.SourceHash)
	for _, d := range drafts {
		if mark == "" || d.claim.Qualifiers().Denies {
			continue
		}
		if err := d.claim.JoinList(mark); err != nil {
			return nil, err
		}
	}
	return append(named, outdated...), nil
}

// namedValue returns a test for the value in the argument replaces, which is a text whatever the value's type.
func (c *call) namedValue() (func(assertion.ObjectValue) bool, error) {
	var forms []assertion.ObjectValue
	var failure error
	for _, typeName := range []string{"", "Text", "Reference"} {
		value, err := c.claimValue(c.args.text("replaces"), typeName)
		if err != nil {
			failure = err
			continue
		}
		forms = append(forms, value)
	}
	if len(forms) == 0 {
		return nil, fmt.Errorf("replaces: %w", failure)
	}
	return func(value assertion.ObjectValue) bool { return slices.Contains(forms, value) }, nil
}

// droppedValues names what the targets state and the drafts do not, within a width.
func droppedValues(targets []v1.Assertion, drafts []draft, width int) string {
	var values []string
	for _, old := range targets {
		qualifiers := old.Signed().Qualifiers()
		again := slices.ContainsFunc(drafts, func(d draft) bool {
			return d.claim.Object == old.Object && reflect.DeepEqual(d.claim.Qualifiers(), qualifiers)
		})
		if again || old.Superseded || quarantined(&old) {
			continue
		}

		text := excerpt(valueText(old.Object), minValueWidth)
		if qualifiers.Denies {
			text = "not " + text
		}
		if qualifiers.Timed() {
			text += " (for a period)"
		}
		if !slices.Contains(values, text) {
			values = append(values, text)
		}
	}
	return enumerate(values, 0, width, oneLine)
}

func hashAndValue(claim v1.Assertion) string {
	return hashText(claim.Hash) + " " + excerpt(valueText(claim.Object), minValueWidth)
}
