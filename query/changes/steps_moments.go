package changes

import (
	"cmp"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/query"
)

// moment is a log entry, or with the index 0 the beginning of a second, at which periods begin and end.
type moment struct{ at, index uint64 }

func (m moment) compare(other moment) int {
	return cmp.Or(cmp.Compare(m.at, other.at), cmp.Compare(m.index, other.index))
}

// findMoments finds when the answer may have changed. An alias or a description may give the question another name, with
// claims and entries of its own, so it repeats the search until that has found no new name.
func (t *timeline) findMoments() error {
	question, err := t.presentNames()
	if err != nil {
		return err
	}

	for complete := false; !complete; {
		t.causes = map[moment][]assertion.Position{}
		if err := t.addClaims(question); err != nil {
			return err
		}

		names := question.Names()
		if err := t.addEntries(question); err != nil {
			return err
		}
		t.truncated = t.truncated || len(question.Subjects) > query.MaxNames
		complete = question.Names() == names || t.truncated
	}

	t.moments = append([]moment{{at: t.req.From}}, slices.SortedFunc(maps.Keys(t.causes), moment.compare)...)
	if t.moments[len(t.moments)-1].at < t.req.To { // ageing may have changed the answer since
		t.moments = append(t.moments, moment{at: t.req.To})
	}
	return nil
}

func (t *timeline) presentNames() (*effects.Question, error) {
	asked := assertion.Question{Subject: t.req.Filter.Subject, Predicate: t.req.Filter.Predicate}
	_, pairs, err := t.EveryName(asked)

	question := effects.NewQuestion(asked.Subject, asked.Predicate)
	for _, pair := range pairs {
		question.Subjects[pair.Subject], question.Predicates[pair.Predicate] = true, true
	}
	return question, err
}

// addClaims adds the moments of the claims under all names, whatever has become of them, and the horizons of those names.
func (t *timeline) addClaims(question *effects.Question) error {
	left := v1.MaxScannedClaims
	for _, subject := range slices.Sorted(maps.Keys(question.Subjects)) {
		if !t.Sees(subject) {
			continue
		}

		for _, predicate := range slices.Sorted(maps.Keys(question.Predicates)) {
			if left <= 0 {
				t.truncated = true
				return nil
			}

			read, err := t.addClaimsUnder(question, subject, predicate, left)
			if err != nil {
				return err
			}
			left -= max(read, 1)
		}
	}
	return nil
}

func (t *timeline) addClaimsUnder(question *effects.Question, subject, predicate string, most int) (read int, _ error) {
	horizon, err := t.View.Thinned(subject, predicate)
	if err != nil {
		return 0, err
	}
	t.addMoment(moment{at: horizon.KnownAt})

	anyState := assertion.Filter{Subject: subject, Predicate: predicate,
		Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true, Quarantined: true, Transitions: true, Void: true}
	var failed error
	complete, err := t.Walk(anyState, most, func(c *assertion.Claim) bool {
		read++
		question.AddClaim(c)
		t.addPeriod(c.Qualifiers(), c.Commit)
		failed = t.addRecord(c.Commit)
		return failed == nil
	})

	t.truncated = t.truncated || !complete
	return read, cmp.Or(failed, err)
}

// addPeriod adds the bounds of a claim or a decision.
func (t *timeline) addPeriod(period assertion.Qualifiers, stored assertion.Commit) {
	for _, bound := range []*int64{period.From, period.Until} {
		if bound != nil && *bound > int64(stored.At) {
			t.addMoment(moment{at: uint64(*bound)}, stored.Position)
		}
	}
}

// addEntries adds the moments of the other records. No index has them by question, so it reads all of them, but no claims.
func (t *timeline) addEntries(question *effects.Question) error {
	kinds := slices.DeleteFunc(compared.Kinds(), func(k assertion.Kind) bool { return k == assertion.KindAssertion })
	for after, more := (assertion.Position{}), true; more; {
		events, hasMore, err := t.View.Feed(after, t.Engine.Limits.Events, kinds...)
		if err := cmp.Or(err, t.Step()); err != nil {
			return err
		}

		for i := range events {
			if events[i].Commit.At > t.req.To {
				return nil
			}

			after = events[i].Commit.Position
			if !question.Follow(events[i].Entry) {
				continue
			}
			if decision, ok := events[i].Entry.(*assertion.Settlement); ok {
				t.addPeriod(decision.Period(), events[i].Commit)
			}
			if err := t.addRecord(events[i].Commit); err != nil {
				return err
			}
		}
		more = hasMore
	}
	return nil
}

func (t *timeline) addRecord(stored assertion.Commit) error {
	shown, err := t.View.ShownAt(stored)
	t.addMoment(moment{shown.At, shown.Index}, stored.Position)
	return err
}

func (t *timeline) addMoment(m moment, causes ...assertion.Position) {
	if t.req.From < m.at && m.at <= t.req.To {
		t.causes[m] = append(t.causes[m], causes...)
	}
}
