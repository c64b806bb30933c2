package table

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/pass"
)

// maxChosenEntities bounds the names that are held to merge several prefixes.
const maxChosenEntities = 100_000

// entities returns the list of those that the table is about. It notes the chosen names that select nothing.
func (t *Table) entities() (pass.List, error) {
	if len(t.req.Entities) == 0 {
		return t.listOf(t.req.Ask, t.req.Exact)
	}
	chosen, unknown := map[string]bool{}, 0
	for _, written := range query.Union(nil, t.req.Entities) {
		a := t.req.Ask
		a.Filter.Subject, a.Filter.SubjectPrefix = strings.CutSuffix(written, "*")
		list, err := t.listOf(a, !a.Filter.SubjectPrefix)
		if err != nil {
			return nil, err
		}
		found := false
		err = list("")(func(name string) (err error) {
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
	return t.listOfNames(slices.Sorted(maps.Keys(chosen))), nil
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

// listOf returns the list of the entities that have a name which the filter of a selects.
func (t *Table) listOf(a query.Ask, exact bool) (pass.List, error) {
	if !exact {
		pairs := slices.ContainsFunc(t.namedPredicates(), assertion.IsReserved)
		return pass.EntityList(t.r, a, pairs, &t.maker.starts), nil
	}
	mainName, err := t.r.MainNames(a)
	if err != nil {
		return nil, err
	}
	name, err := mainName(a.Filter.Subject)
	return pass.ListOf(name), err
}
