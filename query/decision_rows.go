package query

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// rowKeyOr returns the key of the row of matched records that a subject belongs to, or else the subject.
// A decision is stored under the key, so that it stays there when the record leaves.
func (r Reader) rowKeyOr(subject string) (string, error) {
	names, err := SubjectField.Joined(r, subject)
	if err != nil || !assertion.IsRowKey(names[0]) {
		return subject, err
	}
	return names[0], nil
}

func rowKeys(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !assertion.IsRowKey(name) })
}

// RegroupedSince reports whether the row of a decision has gained or lost a record since. The same decision is
// then no retry, and is stored on the condition that last is still the log index of the question's last one.
func (r Reader) RegroupedSince(s *assertion.Recorded[*assertion.Settlement]) (regrouped bool, last uint64, _ error) {
	names, joins, err := r.SubjectNames(Ask{Aliases: true}.About(s.Entry.Subject, ""))
	regrouped = slices.ContainsFunc(joins, func(a assertion.Recorded[*assertion.Alias]) bool {
		return assertion.IsRowKey(a.Entry.Canonical) && a.Commit.Compare(s.Commit.Position) > 0
	})
	if err == nil && !regrouped {
		regrouped, err = r.lostRecord(rowKeys(names), names, s.Commit.Position)
	}
	if !regrouped || err != nil {
		return false, 0, err
	}
	past, err := r.LastDecision(s.Entry.Subject, s.Entry.Predicate)
	if past == nil {
		return false, 0, err
	}
	return true, past.LogIndex, nil
}

// noteRegrouping marks the rulings on a row of matched records that has lost a record since, or that has
// taken in a row with another decision. Deciding again withdraws that one.
func (r Reader) noteRegrouping(a Ask, q *QuestionInput, names []string, values []decidedValue) error {
	keys := rowKeys(names)
	if len(keys) == 0 || !a.Aliases {
		return nil
	}
	decisions, err := r.Settlements(keys, a.Filter.Predicate, q.Rules.Description, Until(a.Filter.AsOf))
	for i := 0; i < len(values) && err == nil; i++ {
		v, ruling := values[i], &q.Rules.Decision.Detail.Rulings[i]
		ruling.Regrouped = slices.ContainsFunc(decisions, func(other settlement) bool {
			return other.Entry.Subject != v.by.Entry.Subject && decidesOtherwise(q, other.Entry, v, assertion.ManyValued(a.Filter.Predicate, q.Rules.Description))
		})
		if !ruling.Regrouped {
			ruling.Regrouped, err = r.lostRecord(keys, names, v.by.Commit.Position)
		}
	}
	return err
}

// decidesOtherwise reports whether a decision cannot hold beside a decided value.
func decidesOtherwise(q *QuestionInput, other *assertion.Settlement, v decidedValue, many bool) bool {
	same := func(a, b []assertion.DecidedValue) bool { return q.SameValues(forComparing(a), forComparing(b)) }
	if !many {
		return !same(other.Standing(), v.by.Entry.Standing())
	}
	return slices.ContainsFunc(other.Standing(), func(w assertion.DecidedValue) bool {
		return q.Overrules(w, v.DecidedValue) && !same([]assertion.DecidedValue{w}, []assertion.DecidedValue{v.DecidedValue})
	})
}

func forComparing(decided []assertion.DecidedValue) (values []lens.Value) {
	for _, v := range decided {
		values = append(values, lens.Value{Object: v.Value, Denied: v.Denied})
	}
	return values
}

// lostRecord reports whether one of some keys had a record at a position that is not among the names now.
func (r Reader) lostRecord(keys, names []string, since assertion.Position) (bool, error) {
	for _, key := range keys {
		then, err := r.View.AliasesBefore(key, since)
		if lost := slices.ContainsFunc(then, func(a assertion.Recorded[*assertion.Alias]) bool {
			_, _, isRecord := a.Entry.Record()
			return isRecord && !slices.Contains(names, a.Entry.Name)
		}); lost || err != nil {
			return lost, err
		}
	}
	return false, nil
}
