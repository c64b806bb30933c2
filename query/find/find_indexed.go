package find

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
)

// maxLag bounds the events that are read to cover what the search index lacks.
const maxLag = 5000

// matched are the aspects that decide which claims match a condition.
const matched = effects.Answers&^effects.Imports | effects.Erasures

// indexedCount returns how many subjects with a prefix have a predicate, and whether that
// count is up to date.
func indexedCount(r query.Reader, predicate, prefix string, wait bool) (count int, current bool) {
	open := r.Engine.SearchIndex().Snapshot
	if wait {
		open = func() (*search.Snapshot, error) { return searchSnapshot(r) }
	}
	ok := query.TrySearch(open, func(s *search.Snapshot) (err error) {
		count, err = s.Count(predicate, prefix)
		current = s.Index() >= r.Index()
		return err
	})
	return count, ok && current
}

// IndexedEntities returns the sorted main names of all entities under the prefix of an Ask that may have an answer
// on a predicate. It reports false unless the search index can tell at once.
func IndexedEntities(r query.Reader, a query.Ask, predicate string) (names []string, ok bool, _ error) {
	if demand.Gates(r.Ctx, demand.Search) {
		return nil, false, nil
	}

	c, err := newCondition(r, clause{Predicate: predicate})
	if err != nil {
		return nil, false, err
	}

	few, err := fewCandidates(r, a, []*Condition{c}, func(r query.Reader, f assertion.Filter, c *Condition) (candidateQuestions, error) {
		found := candidateQuestions{questions: map[assertion.Question]bool{}}
		err := addIndexed(r, f, c, &found, false)
		return found, err
	})
	return slices.Sorted(maps.Keys(few)), few != nil, err
}

// addIndexed adds the questions that the search index has for a condition, and those of
// claims that it has not seen yet. If those are too many, it may wait for the index.
func addIndexed(r query.Reader, f assertion.Filter, c *Condition, found *candidateQuestions, wait bool) (err error) {
	if r.KnownAt != nil || f.AsOf != nil || f.Lifecycles != nil || f.Superseded || f.Retracted || f.Quarantined {
		return nil // the index has only what is visible now
	}
	if err := r.NeedSearch(); err != nil {
		return err
	}

	// Waiting makes the index write a small batch, so try without it first.
	ways := []func() (*search.Snapshot, error){r.Engine.SearchIndex().Snapshot}
	if wait {
		ways = append(ways, func() (*search.Snapshot, error) { return searchSnapshot(r) })
	}
	for _, open := range ways {
		var indexed uint64
		var more bool
		ok := query.TrySearch(open, func(s *search.Snapshot) error {
			indexed = s.Index()
			for _, alternative := range append([]*Condition{c}, c.listed()...) {
				questions, truncated, err := s.ByValue(alternative.valueQuery(f.Subject), maxClaimed)
				for _, q := range questions {
					found.questions[q] = true
				}

				more = truncated || len(found.questions) > maxClaimed
				if more || err != nil {
					return err
				}
			}
			return nil
		})
		if !ok || more {
			found.final = ok && c.indexedExactly()
			return nil
		}
		if found.complete, err = addUnindexed(r, indexed, f.Subject, c, found); found.complete || err != nil {
			found.final = c.indexedExactly()
			return err
		}
	}
	return nil
}

// addUnindexed adds the questions of the claims after a log index. It returns false if there
// are too many, or if an entry may have changed which older claims match.
func addUnindexed(r query.Reader, after uint64, prefix string, c *Condition, found *candidateQuestions) (complete bool, err error) {
	if published, err := tail.PublishedBehind(r.View, after); published || err != nil {
		return false, err
	}
	at, changed := assertion.EndOf(after), false
	for left := maxLag; left > 0; {
		events, more, err := r.View.Feed(at, left, matched.Kinds()...)
		if err != nil {
			return false, err
		}
		for _, event := range events {
			switch claim := event.Stated(); {
			case claim == nil:
				changed = changed || matched.ChangedBy(event.Entry)
			case claim.ParentHash != nil:
				changed = true
			case strings.HasPrefix(claim.Subject, prefix) && c.concerns(claim.Predicate) && c.mayDecide(claim.Object):
				found.questions[assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}] = true
			}
			at = event.Commit.Position
		}
		if !more {
			return !changed, nil
		}
		left -= len(events)
	}
	return false, nil
}

// listed returns the items of a list that select further questions. Those of != only leave some out.
func (c *Condition) listed() []*Condition {
	if !c.isEquality() {
		return nil
	}
	return c.alternatives
}

// indexedExactly reports whether valueQuery selects hardly more than the condition accepts.
func (c *Condition) indexedExactly() bool {
	if c.anyValueMayDecide() {
		return false
	}

	typed := len(c.bounds) > 0 && c.equals[0].Type == c.bounds[0].Type && c.bounds[0].scale != dateReader
	return c.operator == "" || c.isEquality() && (typed || len(c.bounds) == 0) || c.isOrdering() && (typed || c.amongNumbers)
}

// anyValueMayDecide reports whether the index cannot tell the values that fail a comparison from the others.
func (c *Condition) anyValueMayDecide() bool { return c.order != nil || c.partial }

// valueQuery asks the search index for at least the values that the condition accepts.
func (c *Condition) valueQuery(prefix string) search.ValueQuery {
	q := search.ValueQuery{SubjectPrefix: prefix}
	if c.isEquality() && !c.anyValueMayDecide() {
		for i, name := range c.names {
			q.Folds = append(q.Folds, measure.Fold(assertion.Text(name)), c.equals[i].Text)
		}
	}
	if c.Predicate == "" {
		return q
	}
	q.Predicates = c.predicates
	if c.leadsTo.narrows() {
		q.Names = c.leadsTo.folds
	}
	if c.operator == "" || c.anyValueMayDecide() {
		return q
	}

	if c.isOrdering() && c.isNumeric() { // a value with a stray unit fails the comparison, whatever its number
		q.Amounts, q.NoUnit = c.isBare() && len(c.units) == 0, !c.isBare()
	}
	if c.isEquality() {
		q.Folds = append(q.Folds, booleanReader.Read(assertion.Text(c.operand)).Text)
	}
	if c.isEquality() && c.equals[0].Type == assertion.TypeBoolean { // version 0.6 has indexed Y and 1 only by their folds
		q.Folds = append(q.Folds, measure.BooleanFolds(c.equals[0].Text == "true")...)
	}
	include := func(low, high float64) {
		if q.Range != nil {
			low, high = min(low, q.Range.Low), max(high, q.Range.High)
		}
		q.Range = &search.Range{Low: low, High: high}
	}
	for _, reading := range c.equals {
		if c.isEquality() && (reading.Type == assertion.TypeNumber || reading.Type == assertion.TypeDate) {
			include(c.values.Reach(reading))
		}
	}
	bounds := slices.Clone(c.bounds)
	for _, amount := range c.inUnits {
		bounds = append(bounds, scaleBound{c.amounts, amount})
	}
	for _, bound := range bounds {
		if bound.Type == assertion.TypeDate {
			bound.Low, bound.High = c.values.Reach(bound.Reading)
		}

		switch {
		case bound.scale == dateReader: // the index orders dates only if they are described
		case c.isEquality():
			include(bound.Low, bound.High)
		case strings.HasPrefix(c.operator, "<"):
			include(math.Inf(-1), bound.High)
		case strings.HasPrefix(c.operator, ">"):
			include(bound.Low, math.Inf(1))
		}
	}
	return q
}
