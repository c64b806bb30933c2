package query

import (
	"errors"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens"
)

// maxTracedDecisions bounds the earlier decisions that are read to find where kept values were decided.
const maxTracedDecisions = 500

// decidedValue is a decided value, with the decision that named it.
type decidedValue struct {
	assertion.DecidedValue
	by settlement
}

// decision returns the newest decision under any name of a question with the values that stand, or
// nil if it is open. With as_of it is the one that was in force then, by the time at which it was stored.
func (r Reader) decision(a Ask, names []string, description *assertion.Predicate) (settled *v1.Settled, values []decidedValue, err error) {
	stored, err := r.Settlements(names, a.Filter.Predicate, description, Until(a.Filter.AsOf))
	if err == nil {
		stored, err = r.withoutOtherTeams(a.Filter.Subject, stored)
	}
	if err != nil || len(stored) == 0 {
		return nil, nil, err
	}
	slices.SortFunc(stored, func(a, b settlement) int { return b.Commit.Compare(a.Commit.Position) })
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

// forLens makes the decision that a lens reads. Its index is that of the oldest value, after which
// any claim may be a challenge. cites says whether one of the values rests on cited claims.
func forLens(settled *v1.Settled, values []decidedValue) (d *lens.Decision, cites bool) {
	d = &lens.Decision{Value: settled.Value, Index: settled.LogIndex, Detail: &lens.DecisionDetail{Itemized: settled.Itemized}}
	for _, v := range values {
		d.Detail.Rulings = append(d.Detail.Rulings, assertion.Ruling{Value: v.Value, Denied: v.Denied, LogIndex: v.by.Commit.Index})
		d.Index, cites = min(d.Index, v.by.Commit.Index), cites || len(v.by.Entry.Evidence) > 0
	}
	return d, cites
}

// noteLosses compares the support that the decided values have with what they had when they were
// decided, and marks the rulings that have lost some or have more against them. A part of the claims cannot tell that.
func (r Reader) noteLosses(a Ask, q *QuestionInput, names []string, values []decidedValue) error {
	if err := r.noteRegrouping(a, q, names, values); err != nil || !a.selectsAll() || q.Truncated {
		return err
	}
	if !a.Aliases {
		if all, _, err := r.View.Aliases(a.Filter.Subject); err != nil || len(all) > 1 {
			return err
		}
	}
	for i, v := range values {
		named := v.by.Entry.Named()
		ruling, at := &q.Rules.Decision.Detail.Rulings[i], slices.Index(named, v.DecidedValue)
		if then := v.by.Entry.Basis; then != nil && at >= 0 && at < len(then.Against) && !q.Rules.Agents && !a.Grouping.Any() {
			ruling.Opposed = q.VoicesAgainst(v.DecidedValue, named) > then.Against[at]
		}
		lapsed, err := r.lapsedCitations(&q.Input, names, v.by.Entry.Evidence)
		if err != nil {
			return err
		}
		sourced := q.Says(nil, v.DecidedValue)
		if sourced && len(lapsed) == 0 {
			continue
		}
		then := v.by.Entry.Basis
		if then == nil {
			if then, err = r.formerBasis(a, names, v.by); err != nil {
				return err
			}
		}
		ruling.Lapsed = slices.ContainsFunc(lapsed, func(h assertion.Hash) bool { return !slices.Contains(then.Lapsed, h) })
		ruling.Dropped = !sourced && at >= 0 && then.Sourced[at]
		if !sourced && !ruling.Dropped && (q.Settled.Since > 0 || len(values) > 1) {
			if ruling.Dropped, err = r.saidSince(a, &q.Input, names, v); err != nil {
				return err
			}
		}
	}
	return nil
}

// lapsedCitations returns the cited claims that are erased, or whose sources do not say the same in an input.
// Claims on other questions are left out, because a change there must not change this answer.
func (r Reader) lapsedCitations(in *lens.Input, subjects []string, cited []assertion.Hash) (lapsed []assertion.Hash, _ error) {
	for _, h := range cited {
		switch c, err := r.View.Get(h); {
		case errors.Is(err, cluster.ErrErased):
			lapsed = append(lapsed, h)
		case errors.Is(err, cluster.ErrNotFound):
		case err != nil:
			return nil, err
		case slices.Contains(subjects, c.Subject) && slices.Contains(assertion.PredicateNames(in.Predicate, in.Rules.Description), c.Predicate) &&
			!in.Says(new(c.NamedSource()), assertion.DecidedValue{Value: c.Object, Denied: c.Qualifiers().Denies}):
			lapsed = append(lapsed, h)
		}
	}
	return lapsed, nil
}

// basisIn returns the support that a decision has in an input.
func (r Reader) basisIn(in *lens.Input, subjects []string, s *assertion.Settlement) (basis *assertion.DecisionBasis, err error) {
	basis = &assertion.DecisionBasis{Team: r.Scope}
	for _, v := range s.Named() {
		basis.Sourced = append(basis.Sourced, in.Says(nil, v))
		if !in.Truncated {
			basis.Against = append(basis.Against, in.VoicesAgainst(v, s.Named()))
		}
	}
	basis.Lapsed, err = r.lapsedCitations(in, subjects, s.Evidence)
	return basis, err
}

// WithBasis returns a new decision as it is stored, with its basis. If it keeps the
// earlier decisions on other values, adds is true, and it is only right while last is the log index of
// the question's last decision.
func (r Reader) WithBasis(s assertion.Settlement) (_ *assertion.Settlement, adds bool, last uint64, err error) {
	s.Basis = nil
	if s.Value == nil {
		return &s, false, 0, nil
	}
	a := Ask{Aliases: true, EverySource: len(s.Evidence) > 0, Scan: ScannedForOneOfMany}.About(s.Subject, s.Predicate)
	q, err := r.Input(a, lens.NeedsTally)
	if err != nil {
		return nil, false, 0, err
	}
	if s.Subject, err = r.rowKeyOr(s.Subject); err != nil {
		return nil, false, 0, err
	}
	if s.Basis, err = r.basisIn(&q.Input, append(q.Aliases, s.Subject), &s); err != nil || !assertion.ManyValued(s.Predicate, q.Rules.Description) {
		return &s, false, 0, err
	}
	for _, earlier := range q.Rulings() {
		v := assertion.DecidedValue{Value: earlier.Value, Denied: earlier.Denied}
		if !slices.ContainsFunc(s.Standing(), func(later assertion.DecidedValue) bool { return q.Overrules(later, v) }) {
			s.Basis.Kept = append(s.Basis.Kept, v)
		}
	}
	if last, err = r.LastDecisionSeen(a, &q); err != nil {
		return nil, false, 0, err
	}
	return &s, true, last, s.Validate()
}
