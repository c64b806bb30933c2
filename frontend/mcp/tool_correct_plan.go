package mcp

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// planCorrection has the node plan the correction that the arguments ask for.
func (c *call) planCorrection(ctx context.Context, drafts []draft) (*client.CorrectionPlan, error) {
	req := c.correctionOf(drafts)
	for _, name := range []string{v1.InheritClass, v1.InheritConfidence} {
		if c.args[name] == nil {
			req.Inherit = append(req.Inherit, name)
		}
	}
	if !strings.Contains(c.args.text("metadata"), `"`+assertion.MetaDenies+`"`) {
		req.Inherit = append(req.Inherit, v1.InheritDenial)
	}

	if c.args["replaces"] != nil {
		if len(req.Corrects) > 0 {
			return nil, errors.New("give either corrects or replaces")
		}
		var err error
		req.Replaces, err = c.replacedValue()
		if err != nil {
			return nil, err
		}
	}

	plan, err := c.Client.PlanCorrection(ctx, req)
	if err != nil {
		return nil, err
	}
	if err := c.checkCorrection(ctx, req, plan); err != nil {
		return nil, err
	}
	if len(req.Corrects) > 0 {
		return plan, nil
	}
	if len(plan.Withdrawn)+len(plan.Current) == 0 {
		if err := c.requireOwnClaim(ctx, drafts[0].claim); err != nil {
			return nil, err
		}
	}

	switch {
	case len(plan.Planned) == 0:
		return nil, fmt.Errorf("replaces: that is not one of your current values, which are: %s", enumerate(plan.Current, 0, c.budget/2, hashAndValue))
	case len(req.Replaces) == 0:
		return plan, c.narrowToOtherValues(plan)
	}
	return plan, nil
}

// planNamed plans the claims of a call of state that name what they correct. numbers has the position of each draft's
// claim in the call, and is returned for the new drafts.
func (c *call) planNamed(ctx context.Context, drafts []draft, numbers []int) (planned []draft, plannedNumbers []int, _ error) {
	for len(drafts) > 0 {
		n := 1
		for n < len(drafts) && numbers[n] == numbers[0] {
			n++
		}

		some := drafts[:n]
		if len(some[0].corrects) > 0 && !some[0].update {
			plan, err := c.Client.PlanCorrection(ctx, c.correctionOf(some))
			if err != nil {
				return nil, nil, fmt.Errorf("claim %d: %w", numbers[0], err)
			}
			some = c.draftsOf(plan, some)
		}

		planned, plannedNumbers = append(planned, some...), append(plannedNumbers, slices.Repeat(numbers[:1], len(some))...)
		drafts, numbers = drafts[n:], numbers[n:]
	}
	return planned, plannedNumbers, nil
}

// correctionOf returns the request for the drafts of one value or list.
func (c *call) correctionOf(drafts []draft) v1.CorrectRequest {
	req := v1.CorrectRequest{AgentID: assertion.AgentOf(c.Key), Corrects: drafts[0].corrects, Dated: new(drafts[0].time != "")}
	for _, d := range drafts {
		req.Claims = append(req.Claims, *d.claim)
	}
	return req
}

// draftsOf returns the drafts that carry out a plan for some others. The last one withdraws its targets.
func (c *call) draftsOf(plan *client.CorrectionPlan, given []draft) (drafts []draft) {
	for i, claim := range plan.Planned {
		d := given[plan.Claims[i].Of]
		d.claim, d.corrects, d.planned = claim, nil, true
		drafts = append(drafts, d)
	}
	drafts[len(drafts)-1].corrects = plan.Targets()

	if len(plan.Periods) > 0 {
		c.notes = append(c.notes, "Note: this keeps the period of what it replaces ("+oneLine(strings.Join(plan.Periods, ", and "))+
			"); for another one, give valid_from or valid_until")
	}
	return drafts
}

// replacedValue returns the readings of the argument replaces, which is a text whatever the value's type.
func (c *call) replacedValue() (forms []assertion.ObjectValue, _ error) {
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
	return forms, nil
}

// requireOwnClaim refuses the correction of a question on which the agent has never said anything.
func (c *call) requireOwnClaim(ctx context.Context, claim *assertion.Assertion) error {
	own, err := c.ownClaims(ctx, claim)
	if err != nil || len(own.Assertions) > 0 {
		return err
	}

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

// narrowToOtherValues guards a model against withdrawing more than it means to. A new value stays where another source
// has given it, as a second voice, and a single value does not replace several.
func (c *call) narrowToOtherValues(plan *client.CorrectionPlan) error {
	many, values := plan.Many, map[assertion.ObjectValue]bool{}
	for _, old := range plan.Withdrawn {
		values[old.Claim.Object] = true
		many = many || old.Claim.List() != ""
	}

	plan.Withdrawn = slices.DeleteFunc(plan.Withdrawn, func(old v1.CorrectedClaim) bool {
		return slices.ContainsFunc(plan.Planned, func(claim *assertion.Assertion) bool {
			return claim.Object == old.Claim.Object && claim.SourceHash != old.Claim.SourceHash
		})
	})
	if !many || c.args.list("value") != nil {
		return nil
	}

	if len(plan.Withdrawn) > 0 && (plan.Repeats || len(values) > 1) {
		return fmt.Errorf("corrects is missing: you have stated several values, so give the whole new list as value, or the one to replace as replaces: %s",
			enumerate(plan.Withdrawn, 0, c.budget/2, hashAndValue))
	}
	return nil
}

// droppedValues names what a plan withdraws and does not state again, within a width.
func droppedValues(plan *client.CorrectionPlan, width int) string {
	var values []string
	for _, old := range plan.Withdrawn {
		if old.Hidden || old.Claim == nil {
			continue
		}
		qualifiers := old.Claim.Qualifiers()
		again := slices.ContainsFunc(plan.Planned, func(claim *assertion.Assertion) bool {
			return claim.Object == old.Claim.Object && reflect.DeepEqual(claim.Qualifiers(), qualifiers)
		})
		if again {
			continue
		}

		text := excerpt(valueText(old.Claim.Object), minValueWidth)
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

func hashAndValue(old v1.CorrectedClaim) string {
	return hashText(old.Hash) + " " + excerpt(valueText(old.Claim.Object), minValueWidth)
}
