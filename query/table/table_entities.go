package table

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
)

// maxChosenEntities bounds the names that are held to merge several prefixes.
const maxChosenEntities = 100_000

// entities returns a walk over those that the table is about. It notes the chosen names that select nothing.
func (t *Table) entities() (entityWalk, error) {
	if len(t.req.Entities) == 0 {
		return t.walkOf(t.req.Ask, t.req.Exact)
	}
	chosen, unknown := map[string]bool{}, 0
	for _, written := range query.Union(nil, t.req.Entities) {
		a := t.req.Ask
		a.Filter.Subject, a.Filter.SubjectPrefix = strings.CutSuffix(written, "*")
		walk, err := t.walkOf(a, !a.Filter.SubjectPrefix)
		if err != nil {
			return nil, err
		}
		found := false
		err = walk(func(name string) (err error) {
			chosen[name] = true
			if len(chosen) > maxChosenEntities {
				return fault.Invalid("entity", fmt.Sprintf("the prefixes select more than %d entities", maxChosenEntities), "use longer prefixes, or only one")
			}
			if !found {
				found, err = t.isInTable(name)
			}
			return err
		})
		if err == nil && !found {
			unknown++
			err = t.noteUnknown(written, a, unknown <= maxSuggestedEntities)
		}
		if err != nil {
			return nil, err
		}
	}
	return func(visit func(string) error) error {
		for _, name := range slices.Sorted(maps.Keys(chosen)) {
			if err := visit(name); err != nil {
				return err
			}
		}
		return nil
	}, nil
}

// isInTable reports whether an entity has an answer in any column.
func (t *Table) isInTable(name string) (found bool, _ error) {
	predicates, err := t.predicatesOf(t.r, name)
	for i := 0; i < len(predicates) && err == nil && !found; i++ {
		found, err = t.isAnswered(t.r, name, predicates[i])
	}
	return found, err
}

// maxSuggestedEntities bounds the searches for similar names.
const maxSuggestedEntities = 10

func (t *Table) noteUnknown(written string, a query.Ask, suggest bool) error {
	note := fmt.Sprintf("%.80q has no answer in any column", written)
	if suggest {
		similar, err := t.r.Suggest(query.Ask{Filter: assertion.Filter{Subject: a.Filter.Subject, SubjectPrefix: a.Filter.SubjectPrefix}, Aliases: a.Aliases})
		if err != nil {
			return err
		}
		if len(similar) > 0 && similar[0].Subject != "" {
			note += fmt.Sprintf("; a similar name is %.80q", similar[0].Subject)
		}
	}
	t.end.Notes = append(t.end.Notes, note)
	return nil
}

// walkOf is tableEntities that remembers where a listing starts.
func (t *Table) walkOf(a query.Ask, exact bool) (entityWalk, error) {
	if exact {
		return tableEntities(t.r, a, true)
	}
	l := &listing{r: t.r, a: a, starts: t.starts, pairs: slices.ContainsFunc(t.namedPredicates(), assertion.IsReserved)}
	return l.walk, nil
}

// tableEntities returns a walk over the entities that have a name which the filter of a selects.
// Some of them may have no answer.
func tableEntities(r query.Reader, a query.Ask, exact bool) (entityWalk, error) {
	if !exact {
		l := &listing{r: r, a: a, pairs: true}
		return l.walk, nil
	}
	mainName, err := find.MainNames(r, a)
	if err != nil {
		return nil, err
	}
	name, err := mainName(a.Filter.Subject)
	return func(visit func(string) error) error { return visit(name) }, err
}

// withoutAgentName returns the predicates of an entity that a table or report has. An agent's name is
// among them only if the subject or prefix that was asked for is one of agents.
func withoutAgentName(r query.Reader, asked, entity string, predicates []string) ([]string, error) {
	if !assertion.IsAgentName(entity, assertion.AgentNamePredicate) || strings.HasPrefix(asked, assertion.AgentSubjectPrefix) {
		return predicates, nil
	}
	names, _, err := r.PredicateNames(assertion.AgentNamePredicate)
	return slices.DeleteFunc(slices.Clone(predicates), func(p string) bool { return slices.Contains(names, p) }), err
}
