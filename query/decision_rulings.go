package query

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// maxTracedDecisions bounds the earlier decisions that are read to find where kept values were decided.
const maxTracedDecisions = 500

// decidedValue is a decided value, with the decision that named it.
type decidedValue struct {
	assertion.DecidedValue
	by settlement
}

// position is the value's index among those that its decision names, or -1 if it could not be traced to one.
func (v decidedValue) position() int { return slices.Index(v.by.Entry.Named(), v.DecidedValue) }

// decision returns the newest decision under any name of a question with the values that stand, or
// nil if it is open or that decision has ended. With as_of it is the one that was in force then, by the time at which it was stored.
func (r Reader) decision(a Ask, names []string, description *assertion.Schema) (settled *v1.Settled, values []decidedValue, err error) {
	stored, err := r.Settlements(names, a.Filter.Predicate, description, Until(a.Filter.AsOf))
	if err == nil {
		stored, err = r.withoutOtherTeams(a.Filter.Subject, stored)
	}
	stored = r.inForce(stored)
	if err != nil || len(stored) == 0 {
		return nil, nil, err
	}
	if !stored[0].Entry.Itemized() || !assertion.ManyValued(a.Filter.Predicate, description) {
		stored = stored[:1] // otherwise an alias may have joined questions with decisions on different values
	}
	for _, s := range stored {
		if values, err = r.traceValues(values, s); err != nil {
			return nil, nil, err
		}
	}
	if settled, err = r.settled(stored[0], names, Until(a.Filter.AsOf)); err != nil {
		return nil, nil, err
	}
	settled.Also = nil
	for _, v := range values[1:] {
		settled.Also = append(settled.Also, v.DecidedValue)
	}
	return settled, values, nil
}

// traceValues adds the values of a decision that a list lacks. For those that it keeps, it goes back
// through the question's history.
func (r Reader) traceValues(values []decidedValue, s settlement) (_ []decidedValue, err error) {
	var untraced []int
	for _, v := range s.Entry.Standing() {
		if !slices.ContainsFunc(values, func(known decidedValue) bool { return known.Value == v.Value }) {
			untraced, values = append(untraced, len(values)), append(values, decidedValue{v, s})
		}
	}
	for range maxTracedDecisions {
		if s, err = r.originalDecision(s); err != nil {
			return nil, err
		}
		named, standing := s.Entry.Named(), s.Entry.Standing()
		untraced = slices.DeleteFunc(untraced, func(i int) bool {
			if slices.Contains(standing, values[i].DecidedValue) {
				values[i].by = s
			}
			return slices.Contains(named, values[i].DecidedValue)
		})
		if len(untraced) == 0 {
			break
		}
		_, earlier, err := r.lastSettlements(s.Entry.Subject, s.Entry.Predicate, s.Commit.Position)
		if err != nil || len(earlier) == 0 {
			return values, err
		}
		s = new(slices.MaxFunc(earlier, func(a, b assertion.Recorded[*assertion.Settlement]) int { return a.Commit.Compare(b.Commit.Position) }))
	}
	return values, nil
}

// forLens makes the decision that a lens reads. Its index is that of the oldest value.
func forLens(settled *v1.Settled, values []decidedValue) *lens.Decision {
	d := &lens.Decision{Value: settled.Value, Index: settled.LogIndex, Detail: &lens.DecisionDetail{Itemized: settled.Itemized}}
	for _, v := range values {
		d.Detail.Rulings = append(d.Detail.Rulings, assertion.Ruling{Value: v.Value, Denied: v.Denied, LogIndex: v.by.Commit.Index})
		d.Index = min(d.Index, v.by.Commit.Index)
	}
	return d
}
