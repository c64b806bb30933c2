package table

import (
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/pass"
)

// containing narrows a list to the entities that pass containsWords, and notes if there is none.
func (t *Table) containing(entities pass.List) pass.List {
	if strings.TrimSpace(t.req.Contains) == "" {
		return entities
	}

	entities = t.passing(entities, pass.ReadAheadPlan{}, t.containsWords())
	noted := false // the entities are walked more than once
	walk := func(after string, visit func(string) error) error {
		err := entities(after)(func(entity string) error {
			noted = true
			return visit(entity)
		})
		if err == nil && !noted && after == "" {
			noted, t.end.Notes = true, append(t.end.Notes, fmt.Sprintf("no name contains %.80q", t.req.Contains))
		}
		return err
	}
	return func(after string) pass.Walk {
		return func(visit func(string) error) error { return walk(after, visit) }
	}
}

// containsWords returns a test of whether an entity has a name or a label with all words of the request's Contains in it.
func (t *Table) containsWords() func(query.Reader, string) (bool, error) {
	words := strings.Fields(spelling.Unaccented(t.req.Contains))
	matches := func(name string) bool {
		name = spelling.Unaccented(name)
		return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(name, word) })
	}
	return func(r query.Reader, entity string) (bool, error) {
		names, _, err := r.SubjectNames(t.req.About(entity, ""))
		if found := slices.ContainsFunc(names, matches); found || err != nil {
			return found, err
		}
		labels, err := t.labels.Texts(r, entity)
		return slices.ContainsFunc(labels, matches), err
	}
}
