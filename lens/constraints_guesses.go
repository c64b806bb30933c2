package lens

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// ConstraintsOf resolves the three questions of a subject together, from their inputs by predicate. Values of one predicate
// do not exclude each other: each is contradicted only by what another predicate says of the same thing. It leaves out
// the values that are denied, and ageing lets no guess win between what asks for a thing and what forbids it.
// If that may be at stake, it calls weigh for each input from sums, to get one with the claims.
func ConstraintsOf(inputs map[string]Input, weigh func(predicate string) (Input, error)) (ConstraintsResult, error) {
	tallies, aged := map[string]*assertion.Tally{}, false
	for predicate, in := range inputs {
		tallies[predicate] = undenied(in)
		aged = aged || in.hasAged()
	}
	things := constraintsIn(tallies)
	var contested []*Constraint
	for _, thing := range things {
		if thing.Sides[Forbidden].Voices > 0 && len(thing.Sides) > 1 {
			contested = append(contested, thing)
		}
	}
	if !aged || len(contested) == 0 {
		return inOrder(things), nil
	}
	weighed := weighedConstraints{inputs: map[string]Input{}, statements: map[string]map[side][]statement{}}
	for predicate, in := range inputs {
		var err error
		if in.Source == FromAggregates {
			in, err = weigh(predicate)
		}
		if err != nil {
			return ConstraintsResult{}, err
		}
		if in.Truncated { // some of the claims cannot overrule all of the sums
			return inOrder(things), nil
		}
		weighed.inputs[predicate], weighed.statements[predicate] = in, in.statementsBySide()
	}
	for _, thing := range contested {
		weighed.holdBackGuesses(thing)
	}
	return inOrder(things), nil
}

// weighedConstraints has the claims on the three questions, by predicate.
type weighedConstraints struct {
	inputs     map[string]Input
	statements map[string]map[side][]statement
}

// holdBackGuesses gives a thing the opposite verdict if it owes its own to guesses and ageing.
func (w weighedConstraints) holdBackGuesses(thing *Constraint) {
	said := func(predicate string) []statement {
		if thing.Sides[predicate].Voices == 0 { // it may be denied there
			return nil
		}
		return w.statements[predicate][side{thing.Object, false}]
	}
	ahead, behind, opposite := slices.Concat(said(MustUse), said(Requires)), said(Forbidden), VerdictForbidden
	if thing.Verdict == VerdictForbidden {
		ahead, behind, opposite = behind, ahead, thing.asked()
	}
	if w.inputs[string(opposite)].leadsByGuesses(ahead, behind) {
		thing.Verdict = opposite
		thing.Reasons = append(thing.Reasons, fmt.Sprintf("%s holds because a claim for it is more than twice as sure, which age does not make up for", opposite))
	}
}
