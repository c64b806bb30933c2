package table

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
)

// errAllColumns ends the search for columns early.
var errAllColumns = errors.New("every predicate is a column")

// header chooses the columns. They do not depend on conditions or pages. The sample has entities
// that show what a row would be like.
func (t *Table) header(entities entityWalk) (_ *v1.TableHeader, sample entityWalk, err error) {
	names := t.req.Show
	if len(names) == 0 {
		names, err = t.answeredPredicates(entities)
	}
	if err == nil && t.req.Typed {
		names, sample, err = t.schema(names, entities)
	}
	if err != nil {
		return nil, nil, err
	}
	header := &v1.TableHeader{Columns: []v1.TableColumn{}, Lens: t.req.Lens.Name(), Index: t.r.Index()}
	for _, name := range names {
		_, description, err := t.r.PredicateNames(name)
		if err != nil {
			return nil, nil, err
		}
		t.columns[name] = newTableColumn(name, description, t.req.Typed)
		header.Columns = append(header.Columns, t.columns[name].TableColumn)
	}
	return header, sample, nil
}

// AnsweredPredicates returns, sorted, the predicates that have an answer for any entity. It resolves
// a predicate only until it has found one. In a long table, it stops when no predicate is left.
func (t *Table) answeredPredicates(entities entityWalk) ([]string, error) {
	var taken sync.Map // what the batches have found so far
	answered, seen := map[string]bool{}, 0
	var possible []string
	err := inOrder(t.r, entities, 1, func(r query.Reader, name string) (found []string, err error) {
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
		if seen++; seen == batchEntities {
			possible, err = t.possiblePredicates()
		}
		if possible != nil && !slices.ContainsFunc(possible, func(p string) bool { return !answered[p] }) {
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
// decision has, or nil if they are many.
func (t *Table) possiblePredicates() ([]string, error) {
	names, err := t.r.PredicatesInUse("", v1.MaxLimit)
	if err != nil || len(names) == v1.MaxLimit {
		return nil, err
	}
	err = t.r.EachDecision("", query.Until(t.req.Filter.AsOf), func(q assertion.Question) error {
		if !slices.Contains(names, q.Predicate) {
			names = append(names, q.Predicate)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return t.r.MainPredicates(names)
}

// predicatesOf returns the predicates that may have an answer for an entity.
func (t *Table) predicatesOf(r query.Reader, name string) ([]string, error) {
	if len(t.req.Show) > 0 {
		return withoutAgentName(r, t.req.Filter.Subject, name, t.req.Show)
	}
	a := t.req.About(name, "")
	stated, complete, err := r.StatedPredicates(a)
	if err != nil {
		return nil, err
	}
	if !complete {
		return nil, fault.Invalid("show", fmt.Sprintf("%.80q has more than %d predicates", name, query.MaxNames), "name the predicates that you want")
	}
	settled, err := find.SettledPredicates(r, a)
	if err != nil {
		return nil, err
	}
	for i, predicate := range stated {
		if t.columns[predicate] == nil { // a column has its main name already
			names, _, err := r.PredicateNames(predicate)
			if err != nil {
				return nil, err
			}
			stated[i] = names[0]
		}
	}
	return withoutAgentName(r, t.req.Filter.Subject, name, query.SortedSet(append(stated, settled...)))
}

// isAnswered reports whether a question has an answer. Most need not be resolved for that.
func (t *Table) isAnswered(r query.Reader, name, predicate string) (bool, error) {
	if t.plain {
		if ok, err := t.plainlyAnswered(r, name, predicate); ok || err != nil {
			return ok, err
		}
	}
	a := t.req.About(name, predicate)
	if err := readAhead(r, a, []string{predicate}); err != nil {
		return false, err
	}
	_, resolution, err := r.ResolveOneOfMany(a, t.req.Lens)
	return err == nil && resolution.Judgement.Verdict != lens.Unclaimed, err
}

// plainlyAnswered reports whether a question of a plain table is sure to have an answer.
func (t *Table) plainlyAnswered(r query.Reader, name, predicate string) (bool, error) {
	subjects, _, err := r.Entity(t.req.About(name, predicate))
	for i := 0; i < len(subjects) && err == nil; i++ {
		var values, qualified uint64
		if values, qualified, err = r.View.Outline(subjects[i], predicate); err == nil && values > 0 && qualified == 0 {
			return true, nil
		}
	}
	return false, err
}
