package table

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
)

// maxChosenEntities bounds the names that are held to merge several prefixes.
const maxChosenEntities = 100_000

// entities returns a walk over those that the table is about. It notes the chosen names that select nothing.
func (t *Table) entities() (entityWalk, error) {
	if len(t.req.Entities) == 0 {
		return tableEntities(t.r, t.req.Ask, t.req.Exact)
	}
	chosen, unknown := map[string]bool{}, 0
	for _, written := range query.Union(nil, t.req.Entities) {
		a := t.req.Ask
		a.Filter.Subject, a.Filter.SubjectPrefix = strings.CutSuffix(written, "*")
		walk, err := tableEntities(t.r, a, !a.Filter.SubjectPrefix)
		if err != nil {
			return nil, err
		}
		found := false
		err = walk(func(name string) (err error) {
			if chosen[name] = true; len(chosen) > maxChosenEntities {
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

// tableEntities returns a walk over the entities that have a name which the filter of a selects.
// Some of them may have no answer.
func tableEntities(r query.Reader, a query.Ask, exact bool) (entityWalk, error) {
	if exact {
		mainName, err := find.MainNames(r, a)
		if err != nil {
			return nil, err
		}
		name, err := mainName(a.Filter.Subject)
		return func(visit func(string) error) error { return visit(name) }, err
	}
	unlisted, err := unlistedMainNames(r, a)
	return func(visit func(string) error) error {
		waiting := unlisted
		for cursor, more := "", true; more; more = cursor != "" {
			subjects, next, err := r.View.Subjects(a.Filter.Subject, cursor, v1.MaxLimit)
			if err != nil {
				return err
			}
			names, err := onlyMainNames(r, a, subjects)
			if err != nil {
				return err
			}
			due := len(waiting)
			if cursor = next; cursor != "" {
				due, _ = slices.BinarySearch(waiting, subjects[len(subjects)-1])
			}
			names, waiting = append(names, waiting[:due]...), waiting[due:]
			for _, name := range query.SortedSet(names) {
				if err := r.Ctx.Err(); err != nil {
					return err
				}
				if err := visit(name); err != nil {
					return err
				}
			}
		}
		return nil
	}, err
}

// onlyMainNames leaves out the subjects that are other names of an entity.
func onlyMainNames(r query.Reader, a query.Ask, subjects []string) (_ []string, err error) {
	r = forked(r)
	defer func() { err = cmp.Or(err, r.View.Close()) }()
	mainName, err := find.MainNames(r, a)
	if err != nil {
		return nil, err
	}
	return paging.Keep(subjects, len(subjects), func(subject string) (bool, error) {
		main, err := mainName(subject)
		return main == subject, err
	})
}

// unlistedMainNames returns, sorted, the main names that a list of the subjects with a prefix
// lacks: those that only an alias or a decision has, and those outside the prefix.
func unlistedMainNames(r query.Reader, a query.Ask) (_ []string, err error) {
	r = forked(r)
	defer func() { err = cmp.Or(err, r.View.Close()) }()
	mainName, err := find.MainNames(r, a)
	if err != nil {
		return nil, err
	}
	prefix, unlisted := a.Filter.Subject, map[string]bool{}
	consider := func(name string) error {
		if !strings.HasPrefix(name, prefix) {
			return nil
		}
		main, err := mainName(name)
		if err != nil {
			return err
		}
		first, _, err := r.View.Subjects(main, "", 1)
		if !strings.HasPrefix(main, prefix) || !slices.Contains(first, main) {
			unlisted[main] = true
		}
		return cmp.Or(err, r.Ctx.Err())
	}
	if a.Aliases {
		aliases, err := r.View.AliasPage(nil, math.MaxInt) // each page would read all of them
		if err != nil {
			return nil, err
		}
		seen := map[string]bool{} // by canonical name, since one name of an entity tells as much as any
		for _, alias := range aliases {
			name := alias.Entry.Canonical
			if !strings.HasPrefix(name, prefix) {
				name = alias.Entry.Name
			}
			if seen[alias.Entry.Canonical] || !strings.HasPrefix(name, prefix) {
				continue
			}
			seen[alias.Entry.Canonical] = true
			if err := consider(name); err != nil {
				return nil, err
			}
		}
	}
	err = r.EachDecision(prefix, query.Until(a.Filter.AsOf), func(q assertion.Question) error { return consider(q.Subject) })
	return slices.Sorted(maps.Keys(unlisted)), err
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
