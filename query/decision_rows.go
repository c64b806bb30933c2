package query

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/recordname"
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
		regrouped, err = r.lostRecord(rowKeys(names), names, s.Commit.Position, nil)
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
	decisions = r.inForce(decisions)
	for i := 0; i < len(values) && err == nil; i++ {
		v, ruling := values[i], &q.Rules.Decision.Detail.Rulings[i]
		ruling.Regrouped = slices.ContainsFunc(decisions, func(other settlement) bool {
			return other.Entry.Subject != v.by.Entry.Subject && decidesOtherwise(q, other.Entry, v, assertion.ManyValued(a.Filter.Predicate, q.Rules.Description))
		})
		if !ruling.Regrouped {
			ruling.Regrouped, err = r.lostRecord(keys, names, v.by.Commit.Position, a.Filter.AsOf)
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

// lostRecord reports whether one of some keys had a record at a position that is not among the names now,
// under that id or another.
func (r Reader) lostRecord(keys, names []string, since assertion.Position, asOf *uint64) (bool, error) {
	for _, key := range keys {
		then, err := r.View.AliasesBefore(key, since)
		if err != nil {
			return false, err
		}
		for _, a := range then {
			if _, _, isRecord := a.Entry.Record(); !isRecord || slices.Contains(names, a.Entry.Name) {
				continue
			}
			if !wasReused(a.Entry.Name, then, names) {
				return true, nil
			}
			if stays, err := r.hasSourceOf(a.Entry, names, asOf); err != nil || !stays {
				return err == nil, err
			}
		}
	}
	return false, nil
}

// wasReused reports whether the id of a record has passed to something else since its row had some aliases.
// The row has then gained a name for what the record was before.
func wasReused(record string, then []assertion.Recorded[*assertion.Alias], names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		of, _, isEarlier := recordname.Parse(name)
		return isEarlier && of == record && !slices.ContainsFunc(then, func(a assertion.Recorded[*assertion.Alias]) bool { return a.Entry.Name == name })
	})
}

// hasSourceOf reports whether one of a row's names is a current record of the same source as another record.
func (r Reader) hasSourceOf(record *assertion.Alias, names []string, asOf *uint64) (bool, error) {
	source, _, _ := record.Record()
	for _, name := range names {
		if own, _, _ := (&assertion.Alias{Name: name, Canonical: record.Canonical}).Record(); own != source {
			continue
		}
		if current, err := r.Exists(assertion.Filter{Subject: name, Predicate: assertion.RecordPredicate, AsOf: asOf, Retracted: true}); current || err != nil {
			return current, err
		}
	}
	return false, nil
}
