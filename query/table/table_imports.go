package table

import (
	"fmt"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/pass"
)

// maxListedClaims bounds the claims that are read to list the entities of some sources. If the sources have
// more, or if the request selects by name too, each entity is tested instead.
const maxListedClaims = 20_000

// sourcesOf returns the sources of some imports. It refuses an import that the reader cannot see.
func sourcesOf(r query.Reader, imports []assertion.Hash) (map[assertion.Hash]bool, error) {
	sources := map[assertion.Hash]bool{}
	for _, id := range imports {
		found := false
		err := r.View.ImportSteps(id, nil, assertion.Position{}, func(step assertion.Recorded[*assertion.ImportStep]) bool {
			found = true
			sources[step.Entry.Source] = true
			return r.Ctx.Err() == nil
		})
		if err != nil {
			return nil, err
		}

		if err := r.Step(); err != nil {
			return nil, err
		}
		if !found {
			return nil, fault.Invalid("imports", fmt.Sprintf("there is no import %s", id), "give an id that /v1/imports lists")
		}
	}
	return sources, nil
}

// imported narrows a list to the entities on which a source of the request's imports has a current claim.
func (t *Table) imported(entities pass.List) (pass.List, error) {
	if len(t.sources) == 0 {
		return entities, nil
	}

	if len(t.req.Entities) == 0 && !t.req.Exact && t.req.Filter.Subject == t.r.Scope {
		names, complete, err := t.entitiesOfSources()
		if err != nil {
			return nil, err
		}
		if complete {
			return t.listOfNames(names), nil
		}
	}

	if err := t.findImportedPredicate(); err != nil {
		return nil, err
	}
	return t.onlyImported(entities), nil
}

// onlyImported tests each entity of a list. The claims on one predicate can be read ahead, which all claims of a subject cannot.
func (t *Table) onlyImported(entities pass.List) pass.List {
	ahead := pass.ReadAheadPlan{Ask: t.req.Ask}
	if t.importedPredicate != "" {
		ahead.Predicates = []string{t.importedPredicate}
	}
	return t.passing(entities, ahead, t.isImported)
}

// findImportedPredicate takes the most common one among the newest claims of the sources.
func (t *Table) findImportedPredicate() error {
	counts := map[string]int{}
	for source := range t.sources {
		_, err := t.r.View.Walk(assertion.Filter{Source: &source}, probedClaims, func(c *assertion.Claim) bool {
			if t.isFromSources(c) {
				counts[c.Predicate]++
			}
			return true
		})
		if err != nil {
			return err
		}
	}

	for _, predicate := range slices.Sorted(maps.Keys(counts)) {
		if counts[predicate] > counts[t.importedPredicate] {
			t.importedPredicate = predicate
		}
	}
	return nil
}

// entitiesOfSources finds the sorted main names from the claims of the sources, so that a small import
// costs the same in a store of any size. It gives up after maxListedClaims.
func (t *Table) entitiesOfSources() (_ []string, complete bool, _ error) {
	subjects, left := map[string]bool{}, maxListedClaims
	for source := range t.sources {
		filter := query.Under(t.r.Scope, "")
		filter.Source, filter.AsOf = &source, t.req.Filter.AsOf
		ended, err := t.r.View.Walk(filter, maxListedClaims, func(c *assertion.Claim) bool {
			if t.isFromSources(c) {
				subjects[c.Subject] = true
			}
			left--
			return left > 0
		})
		if err != nil || !ended {
			return nil, false, err
		}

		if err := t.r.Step(); err != nil {
			return nil, false, err
		}
	}

	mainName, err := t.r.MainNames(t.req.Ask)
	if err != nil {
		return nil, false, err
	}

	names := map[string]bool{}
	for subject := range subjects {
		name, err := mainName(subject)
		if err != nil {
			return nil, false, err
		}
		names[name] = true
	}
	return slices.Sorted(maps.Keys(names)), true, nil
}

// isImported reports whether one of the sources has a current claim on any name of an entity.
func (t *Table) isImported(r query.Reader, entity string) (found bool, _ error) {
	names, _, err := r.SubjectNames(t.req.About(entity, ""))
	if err != nil {
		return false, err
	}

	for _, predicate := range slices.Compact([]string{t.importedPredicate, ""}) { // the last stands for all
		for i := 0; i < len(names) && !found; i++ {
			_, err := r.View.Walk(assertion.Filter{Subject: names[i], Predicate: predicate, AsOf: t.req.Filter.AsOf}, 0, func(c *assertion.Claim) bool {
				found = t.isFromSources(c)
				return !found && r.Ctx.Err() == nil
			})
			if err != nil {
				return false, err
			}
		}
	}
	return found, r.Ctx.Err()
}

// isFromSources leaves out passages and the notes on matched records, which answer no question.
func (t *Table) isFromSources(c *assertion.Claim) bool {
	return t.sources[c.SourceHash] && !assertion.IsReserved(c.Predicate)
}
