package find

import (
	"maps"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
)

// unitSurvey says which units the values of a predicate have. A value with any other unit fails a bare comparison.
type unitSurvey struct {
	// surveyed is false for a condition that takes no unit.
	surveyed bool
	// units are those that some answer has, sorted, and at most maxUnits.
	units []string
	// amongNumbers says that a sample of the claims had only plain numbers.
	amongNumbers bool
	// partial says that the values have units, and that not all of them were read.
	partial bool
}

// isNumeric reports whether the operand is a number, and the schema gives it neither a unit nor a rank.
func (c *Condition) isNumeric() bool {
	return c.operator != "~" && c.order == nil && !c.hasUnit() && len(c.bounds) > 0 && c.bounds[0].Type == assertion.TypeNumber
}

// isBare reports whether the operand is a number whose unit is neither written nor in the schema, as in price<200.
func (c *Condition) isBare() bool { return c.isNumeric() && c.bounds[0].Unit == "" }

// takesUnits reports whether a condition has a bare number that means an amount in the unit of the values. That of an
// equality does not if a sample has plain numbers, or the schema another type, since model=5 must not find 5s.
func takesUnits(r query.Reader, a query.Ask, c *Condition) (bool, error) {
	if c.isOrdering() {
		return c.isBare(), nil
	}

	hasOtherType := c.description != nil && c.description.Type != "" && !c.description.Type.Numeric()
	if hasOtherType || !c.isBare() && !slices.ContainsFunc(c.alternatives, (*Condition).isBare) {
		return false, nil
	}

	f, err := withJoinedClaims(r, a)
	if err != nil {
		return false, err
	}

	hasPlain := false
	for _, f.Predicate = range c.predicates {
		_, err := r.Walk(f, query.ShortScan, func(claim *assertion.Claim) bool {
			reading := c.amounts.Read(claim.Object)
			hasPlain = reading.Type == assertion.TypeNumber && reading.Unit == ""
			return !hasPlain
		})
		if hasPlain || err != nil {
			return false, err
		}
	}
	return true, nil
}

// surveyUnits finds the units of the answers under the prefix of an Ask. It reads beyond a sample only if that or the search
// index has a unit, so that a condition on plain numbers costs no more as they grow.
func surveyUnits(r query.Reader, a query.Ask, l lens.Lens, c *Condition) (survey unitSurvey, _ error) {
	survey.surveyed = true
	f, err := withJoinedClaims(r, a)
	if err != nil {
		return survey, err
	}

	unitless, amongNumbers, err := sampleUnits(r, f, c)
	survey.amongNumbers = amongNumbers
	if err != nil || unitless && !hasIndexedAmounts(r, f, c) {
		return survey, err
	}

	claimed := map[string][]string{} // the subjects, by unit
	complete, err := walkValues(r, f, c, v1.MaxScannedClaims, func(q assertion.Question, value assertion.ObjectValue) bool {
		if unit := c.amounts.UnitOf(value); unit != "" {
			claimed[unit] = append(claimed[unit], q.Subject)
		}
		return true
	})
	if err != nil {
		return survey, err
	}

	survey.partial = !complete && len(claimed) > 0
	for _, unit := range slices.Sorted(maps.Keys(claimed)) {
		answered, err := answersInUnit(r, a, l, c, unit, query.SortedSet(claimed[unit]))
		if err != nil {
			return survey, err
		}
		if answered {
			survey.units = append(survey.units, unit)
		}
		if len(survey.units) == maxUnits {
			break
		}
	}
	return survey, nil
}

// sampleUnits reports whether a short scan finds claims and none of them has a unit, and whether all are plain numbers.
func sampleUnits(r query.Reader, f assertion.Filter, c *Condition) (unitless, amongNumbers bool, _ error) {
	hasClaim, hasUnit, amongNumbers := false, false, true
	for _, f.Predicate = range c.predicates {
		_, err := r.Walk(f, query.ShortScan, func(claim *assertion.Claim) bool {
			_, isNumber := claim.Object.Number()
			hasClaim, amongNumbers = true, amongNumbers && isNumber
			hasUnit = hasUnit || c.amounts.UnitOf(claim.Object) != ""
			return !hasUnit
		})
		if err != nil {
			return false, false, err
		}
	}
	return hasClaim && !hasUnit, amongNumbers, nil
}

// hasIndexedAmounts reports whether the search index knows of a value with a unit. Where it cannot tell, such a value
// is still a candidate, and fails the comparison.
func hasIndexedAmounts(r query.Reader, f assertion.Filter, c *Condition) (found bool) {
	query.TrySearch(r.Engine.SearchIndex().Snapshot, func(s *search.Snapshot) (err error) {
		found, err = s.HasAmounts(c.predicates, f.Subject)
		return err
	})
	return found
}

// answersInUnit reports whether one of some subjects has a row and an answer in a unit. A claim that has been replaced
// or outvoted says nothing about what a bare number means.
func answersInUnit(r query.Reader, a query.Ask, l lens.Lens, c *Condition, unit string, subjects []string) (bool, error) {
	for _, subject := range subjects {
		hasRow, err := hasNameUnder(r, a, subject)
		if err != nil {
			return false, err
		}
		if !hasRow {
			continue
		}

		q, err := ToTest(r, a.About(subject, c.predicates[0]), l)
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(q.Held, func(v assertion.ObjectValue) bool { return c.amounts.UnitOf(v) == unit }) {
			return true, nil
		}
	}
	return false, nil
}

// takeUnits reads a bare operand in each unit of a survey.
func (c *Condition) takeUnits(survey unitSurvey) {
	c.unitSurvey = survey
	for _, item := range c.alternatives {
		item.takeUnits(survey)
	}

	for i := 0; i < len(survey.units) && c.isBare(); i++ {
		c.inUnits = append(c.inUnits, c.operandIn(survey.units[i]))
	}
}

// equalsInUnits tests whether an amount is the bare operand of an equality, or one of its bare items.
func (c *Condition) equalsInUnits(value assertion.ObjectValue) (o outcome) {
	if len(c.inUnits) > 0 && c.amounts.UnitOf(value) != "" {
		o = c.compareAmount(value)
	}
	for _, item := range c.alternatives {
		o = o.or(item.equalsInUnits(value))
	}
	return o
}

func (c *Condition) operandIn(unit string) measure.Reading {
	if amount := amountOf(c.amounts, assertion.Text(c.operand+" "+unit)); amount.Unit != "" {
		return amount
	}

	one := amountOf(c.amounts, assertion.Text("1 "+unit)) // a count such as 1.5 rooms cannot be read
	return measure.Reading{Type: one.Type, Unit: one.Unit, Low: one.Low * c.bounds[0].Low, High: one.Low * c.bounds[0].High}
}
