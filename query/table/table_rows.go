package table

import (
	"errors"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/pass"
)

// A page that needs no total tests the entities as they come, for as long as it has tested at most
// untargetedEntities and entitiesPerRow for each match. It is then full sooner than the candidates are collected.
const (
	untargetedEntities = 64
	entitiesPerRow     = 8
)

// shortList is up to how many entities are tested sooner than candidates may be collected among all subjects.
const shortList = 1000

// errFewMatches ends a walk over all entities, in favour of one over the candidates.
var errFewMatches = errors.New("few entities match")

// listOfNames returns the list of some main names that are all that the table is about.
func (t *Table) listOfNames(sorted []string) pass.List {
	t.short = len(sorted) <= shortList
	return pass.ListOf(sorted...)
}

// worthTesting returns a walk over the entities of a list that may meet the conditions. chosen is what entities has returned.
func (t *Table) worthTesting(all, chosen pass.List) pass.Walk {
	req := t.req
	if !t.selection.Narrows() || req.Exact || t.short {
		return all(req.After)
	}

	return func(visit func(string) error) error {
		last, tested := req.After, 0
		if req.NoTotal && req.Window.Limit > 0 && req.Sort == "" && !req.ByLabel {
			err := all(last)(func(name string) error {
				if tested >= untargetedEntities+entitiesPerRow*t.end.Total {
					return errFewMatches
				}
				last, tested = name, tested+1
				return visit(name)
			})
			if !errors.Is(err, errFewMatches) {
				return err
			}
		}

		candidates, err := t.candidatesAmong(all, chosen)
		if err != nil {
			return err
		}
		return candidates(last)(visit)
	}
}

// candidatesAmong narrows a list to the candidates of the selection, if those can be collected.
func (t *Table) candidatesAmong(all, chosen pass.List) (pass.List, error) {
	a := t.req.Ask
	if len(t.req.Entities) > 0 {
		a.Filter.Subject, a.Filter.SubjectPrefix = t.r.Scope, t.r.Scope != ""
	}

	names, collected, err := t.selection.Candidates(t.r, a)
	if !collected || err != nil {
		return all, err
	}

	candidates := pass.ListOf(names...)
	if len(t.req.Entities) > 0 {
		var among []string
		err = chosen("")(func(name string) error {
			if _, found := slices.BinarySearch(names, name); found {
				among = append(among, name)
			}
			return nil
		})
		candidates = pass.ListOf(among...)
	}
	if len(t.sources) > 0 {
		candidates = t.onlyImported(candidates)
	}
	if t.req.Contains != "" {
		candidates = t.passing(candidates, pass.ReadAheadPlan{}, t.containsWords())
	}
	return candidates, err
}

// passing narrows a list to the entities that pass a test.
func (t *Table) passing(entities pass.List, ahead pass.ReadAheadPlan, test func(query.Reader, string) (bool, error)) pass.List {
	return func(after string) pass.Walk {
		return func(visit func(string) error) error {
			return pass.InOrderAhead(t.r, entities(after), 1, ahead, test, func(entity string, passed bool) error {
				if !passed {
					return nil
				}
				return visit(entity)
			})
		}
	}
}

// tableMatch says whether an entity has a row, and by which values that is sorted.
type tableMatch struct {
	matches  bool
	sortedBy []assertion.ObjectValue
	// conditions is what they make of it.
	conditions find.Match
	// leftOut says that it would have a row if the table had all columns.
	leftOut bool
}

// record keeps what the notes say of an entity, whether or not it has a row.
func (t *Table) record(name string, m tableMatch) {
	t.selection.Record(name, m.conditions)
	if m.leftOut {
		t.leftOut++
	}
}

// tested is what match is likely to read of an entity.
func (t *Table) tested() pass.ReadAheadPlan {
	if len(t.req.Verdicts) > 0 { // which few have
		return pass.ReadAheadPlan{}
	}
	return t.selection.ReadAheadPlan(t.req.Ask, t.req.Sort)
}

// match gives a row to an entity that meets the conditions and has an answer.
func (t *Table) match(r query.Reader, name string) (m tableMatch, err error) {
	if t.candidates != nil {
		if candidate, err := t.candidates.Has(r.View, name); !candidate || err != nil {
			return m, err
		}
	}

	m.conditions, err = t.selection.Test(name, func(predicate string) (find.Tested, error) { return t.toTest(r, name, predicate) })
	if m.conditions.Untested {
		t.untested.Store(true)
	}
	if !m.conditions.Met || err != nil {
		return m, err
	}

	if len(t.req.Verdicts) > 0 {
		if ok, err := t.hasVerdict(r, name); !ok || err != nil {
			return m, err
		}
	}

	if t.req.Sort != "" {
		q, err := t.toTest(r, name, t.req.Sort)
		if err != nil {
			return m, err
		}
		if q.Expired {
			t.untested.Store(true)
		}
		m.sortedBy = q.Held
	}

	m.matches = t.selection.Narrows() || len(t.req.Verdicts) > 0 || len(m.sortedBy) > 0 && t.columns[t.req.Sort] != nil
	if m.matches {
		return m, nil
	}

	m.matches, err = t.hasAnswer(r, name)
	if m.matches || err != nil {
		return m, err
	}
	m.matches, m.leftOut, err = t.withoutCells(r, name)
	return m, err
}

// toTest resolves a question that selects or sorts.
func (t *Table) toTest(r query.Reader, name, predicate string) (find.Tested, error) {
	if kept, err := pass.WithoutAgentName(r, t.req.Filter.Subject, name, []string{predicate}); err != nil || len(kept) == 0 {
		return find.Tested{}, err
	}

	if err := pass.ReadAhead(r, t.req.About(name, ""), []string{t.selection.OnRow(predicate)}); err != nil {
		return find.Tested{}, err
	}

	q, err := t.selection.ToTest(r, name, predicate)
	if q.Truncated && !q.Expired {
		t.partlyTested.Store(true)
	}
	return q, err
}

// withoutCells says what becomes of an entity that has no answer in any column. If it has one elsewhere, it stays in a table
// that selects its rows in any way. Only the table of all subjects leaves it out, since that has other kinds of things too.
func (t *Table) withoutCells(r query.Reader, name string) (stays, leftOut bool, _ error) {
	req := t.req
	selects := req.KeepEmpty || req.Filter.Subject != r.Scope || !t.hasWholePrefix() || len(req.Where) > 0
	if len(req.Show) == 0 || !selects && req.NoTotal {
		return false, false, nil
	}

	predicates, _, err := t.statedPredicates(r, name)
	for i := 0; i < len(predicates) && err == nil; i++ {
		var answered bool
		answered, err = t.isAnswered(r, name, predicates[i])
		if answered {
			return selects, !selects, err
		}
	}
	return false, false, err
}

// leftOutNote counts the entities that have answers only outside the columns.
func leftOutNote(n int) string {
	if n == 1 {
		return "1 subject is left out, since it has no answer in these columns; select subjects by a prefix, even *, to keep it"
	}
	return fmt.Sprintf("%d subjects are left out, since they have no answer in these columns; select subjects by a prefix, even *, to keep them", n)
}
