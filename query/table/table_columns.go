package table

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/pass"
)

// probedClaims is how many claims with a predicate are looked at to see whether it is a column.
const probedClaims = 32

// errAllColumns ends the search for columns early.
var errAllColumns = errors.New("every predicate is a column")

// header chooses the columns. They do not depend on conditions or pages. The sample has entities
// that show what a row would be like.
func (t *Table) header(entities pass.Walk) (_ *v1.TableHeader, sample pass.Walk, err error) {
	names := t.req.Show
	if len(names) == 0 {
		names, err = t.answeredPredicates(entities, t.hasWholePrefix())
	}
	if err == nil && t.req.Typed {
		names, sample, err = t.schema(names, entities)
	}
	if err != nil {
		return nil, nil, err
	}
	header := &v1.TableHeader{Columns: []v1.TableColumn{}, Lens: t.req.Lens.Name(), Index: t.r.Index()}
	if t.req.Beside != "" {
		names = append(slices.Clone(names), t.req.Beside)
	}
	for _, name := range names {
		description, err := t.selection.Schema(t.r, name)
		if err != nil {
			return nil, nil, err
		}
		t.columns[name] = newTableColumn(name, description, t.req.Typed)
		if hop := t.selection.Hop(name); hop != nil && hop.ManyTargets {
			t.columns[name].List = t.req.Typed
		}
		header.Columns = append(header.Columns, t.columns[name].TableColumn)
	}
	return header, sample, nil
}

// hasWholePrefix reports whether the table is about every entity that has a name with the prefix of its filter.
func (t *Table) hasWholePrefix() bool {
	return !t.req.Exact && len(t.req.Entities) == 0 && t.req.Contains == "" && len(t.req.Imports) == 0
}

// answeredPredicates returns, sorted, the predicates that have an answer for any entity. It resolves
// a predicate only until it has found one. In a long table, it stops when no predicate is left. If the
// entities are all those of the prefix, it also looks for the remaining predicates among their claims.
func (t *Table) answeredPredicates(entities pass.Walk, wholePrefix bool) ([]string, error) {
	var taken sync.Map // what the batches have found so far
	answered, seen := map[string]bool{}, 0
	var open []string // may have an answer, but none is found yet
	listed := false
	err := pass.InOrder(t.r, entities, 1, func(r query.Reader, name string) (found []string, err error) {
		predicates, err := t.predicatesOf(r, name)
		for _, predicate := range predicates {
			if _, known := taken.Load(predicate); known {
				continue
			}
			if ok, err := t.isAnswered(r, name, predicate); err != nil {
				return nil, err
			} else if ok {
				taken.Store(predicate, true)
				found = append(found, predicate)
			}
		}
		return found, err
	}, func(_ string, found []string) (err error) {
		for _, predicate := range found {
			answered[predicate] = true
		}
		seen++
		if !listed && (seen == pass.FirstBatch || seen == pass.BatchEntities) {
			// Listing the predicates should not cost much more than the entities so far.
			open, listed, err = t.possiblePredicates(min(4*seen, v1.MaxLimit))
			if err == nil && wholePrefix {
				open, err = t.probe(open, answered)
			}
		}
		open = slices.DeleteFunc(open, func(p string) bool { return answered[p] })
		if err == nil && wholePrefix && seen == pass.BatchEntities {
			open, err = t.askSearchIndex(open, answered)
		}
		if listed && len(open) == 0 && err == nil {
			return errAllColumns
		}
		return err
	})
	if errors.Is(err, errAllColumns) {
		err = nil
	}
	return slices.Sorted(maps.Keys(answered)), err
}

// possiblePredicates returns the main names of all predicates that any claim, description or
// decision has. It reports false if there are as many as limit.
func (t *Table) possiblePredicates(limit int) (_ []string, listed bool, _ error) {
	names, err := t.r.PredicatesInUse("", limit)
	if err != nil || len(names) == limit {
		return nil, false, err
	}
	decided, err := t.r.View.DecidedPredicates()
	if err != nil {
		return nil, false, err
	}
	names, err = t.r.MainPredicates(query.Union(names, slices.DeleteFunc(decided, assertion.IsMatching)))
	return names, true, err
}

// probe returns those of some predicates that stay open.
func (t *Table) probe(predicates []string, answered map[string]bool) (_ []string, err error) {
	r := pass.Fork(t.r)
	defer func() { err = cmp.Or(err, r.View.Close()) }()
	decided, err := r.View.DecidedPredicates()
	if err != nil {
		return nil, err
	}
	return paging.Keep(predicates, len(predicates), func(p string) (bool, error) {
		open, err := t.staysOpen(r, p, decided, answered)
		if err != nil {
			return false, err
		}
		return open, r.Meter.Drop()
	})
}

// askSearchIndex is probe for the predicates whose newest claims are on other subjects. It stops at the first of which the
// index cannot tell, or has so many entities without an answer that going through the table costs less.
func (t *Table) askSearchIndex(predicates []string, answered map[string]bool) (open []string, err error) {
	r := pass.Fork(t.r)
	defer func() { err = cmp.Or(err, r.View.Close()) }()

	for i, predicate := range predicates {
		names, ok, err := find.IndexedEntities(r, t.req.Ask, predicate)
		if !ok || err != nil {
			return predicates[i:], err
		}

		found, err := paging.Keep(paging.First(names, probedClaims), 1, func(name string) (bool, error) { return t.hasColumn(r, name, predicate) })
		err = cmp.Or(err, r.Meter.Drop())
		if err != nil || len(found) == 0 && len(names) > probedClaims {
			return predicates[i:], err
		}
		if len(found) > 0 {
			answered[predicate] = true
		}
	}
	return nil, nil
}

// staysOpen looks at the newest claims with a predicate, and adds it to the answered ones if they lead to an answer
// under the table's prefix. It reports false if that is so, or if the table cannot have an answer on it.
func (t *Table) staysOpen(r query.Reader, predicate string, decided []string, answered map[string]bool) (bool, error) {
	if answered[predicate] {
		return false, nil
	}
	names, _, err := r.PredicateNames(predicate)
	if err != nil {
		return false, err
	}
	open := slices.ContainsFunc(names, func(name string) bool { return slices.Contains(decided, name) })
	for _, name := range names {
		anyState := assertion.Filter{Predicate: name, Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true, Quarantined: true, Transitions: true, Void: true}
		claims, _, more, err := r.View.Claims(anyState, probedClaims, probedClaims)
		if err != nil {
			return false, err
		}
		open = open || more
		for _, c := range claims {
			found, inTable, err := t.answeredBy(r, c, predicate)
			if found || err != nil {
				answered[predicate] = found
				return false, err
			}
			open = open || inTable
		}
	}
	return open, nil
}

// answeredBy reports whether the entity of a claim may be one of the table's, and whether it is one that has
// an answer on a predicate.
func (t *Table) answeredBy(r query.Reader, c *assertion.Claim, predicate string) (answered, inTable bool, _ error) {
	names := []string{c.Subject}
	if !r.Sees(c.Subject) {
		return false, false, nil
	}
	if t.req.Aliases {
		var err error
		if names, err = query.SubjectField.Joined(r, c.Subject); err != nil {
			return false, false, err
		}
	}
	inTable = slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, t.req.Filter.Subject) })
	if !inTable || c.Review.Hides() || c.Void { // such a claim does not make its subject an entity
		return false, inTable, nil
	}
	answered, err := t.hasColumn(r, names[0], predicate)
	return answered, true, err
}

// hasColumn reports whether an entity has an answer that makes a predicate a column.
func (t *Table) hasColumn(r query.Reader, name, predicate string) (bool, error) {
	predicates, err := t.predicatesOf(r, name)
	if err != nil || !slices.Contains(predicates, predicate) {
		return false, err
	}
	return t.isAnswered(r, name, predicate)
}

// predicatesOf returns the predicates that may have an answer for an entity.
func (t *Table) predicatesOf(r query.Reader, name string) ([]string, error) {
	if len(t.req.Show) > 0 {
		return pass.WithoutAgentName(r, t.req.Filter.Subject, name, t.req.Show)
	}

	predicates, complete, err := t.statedPredicates(r, name)
	if err == nil && !complete {
		return nil, fault.Invalid("show", fmt.Sprintf("%.80q has more than %d predicates", name, query.MaxNames), "name the predicates that you want")
	}
	return predicates, err
}

// statedPredicates is predicatesOf for a table that does not name its columns. It reports false if there are too many.
func (t *Table) statedPredicates(r query.Reader, name string) (_ []string, complete bool, _ error) {
	a := t.req.About(name, "")
	stated, complete, err := r.StatedPredicates(a)
	if err != nil {
		return nil, false, err
	}
	settled, err := r.SettledPredicates(a)
	if err != nil {
		return nil, false, err
	}
	for i, predicate := range stated {
		if t.columns[predicate] == nil { // a column has its main name already
			names, _, err := r.PredicateNames(predicate)
			if err != nil {
				return nil, false, err
			}
			stated[i] = names[0]
		}
	}

	predicates, err := pass.WithoutAgentName(r, t.req.Filter.Subject, name, query.SortedSet(append(stated, settled...)))
	return predicates, complete, err
}

// isAnswered reports whether a question has an answer. Most need not be resolved for that.
func (t *Table) isAnswered(r query.Reader, name, predicate string) (bool, error) {
	if t.selection.Hop(predicate) != nil {
		q, err := t.selection.ToTest(r, name, predicate)
		return err == nil && (q.Verdict != lens.Unclaimed || q.Expired), err
	}
	if t.plain {
		if ok, err := t.plainlyAnswered(r, name, predicate); ok || err != nil {
			return ok, err
		}
	}
	a := t.req.About(name, predicate)
	if err := pass.ReadAhead(r, a, []string{predicate}); err != nil {
		return false, err
	}
	q, resolution, err := r.ResolveValues(a, t.req.Lens)
	return err == nil && hasCell(&q, resolution), err
}

// plainlyAnswered reports whether a question of a plain table is sure to have an answer.
func (t *Table) plainlyAnswered(r query.Reader, name, predicate string) (bool, error) {
	subjects, _, err := r.SubjectNames(t.req.About(name, predicate))
	for i := 0; i < len(subjects) && err == nil; i++ {
		var values, qualified uint64
		if values, qualified, err = r.View.CountValues(subjects[i], predicate); err == nil && values > 0 && qualified == 0 {
			return true, nil
		}
	}
	return false, err
}
