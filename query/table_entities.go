package query

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// tableEntities returns a walk over the entities that have a name which the filter of a selects.
// Some of them may have no answer.
func (r Reader) tableEntities(a Ask, exact bool) (entityWalk, error) {
	if exact {
		mainName, err := r.mainNames(a)
		if err != nil {
			return nil, err
		}
		name, err := mainName(a.Filter.Subject)
		return func(visit func(string) error) error { return visit(name) }, err
	}
	unlisted, err := r.unlistedMainNames(a)
	return func(visit func(string) error) error {
		waiting := unlisted
		for cursor, more := "", true; more; more = cursor != "" {
			subjects, next, err := r.view.Subjects(a.Filter.Subject, cursor, v1.MaxLimit)
			if err != nil {
				return err
			}
			names, err := r.onlyMainNames(a, subjects)
			if err != nil {
				return err
			}
			due := len(waiting)
			if cursor = next; cursor != "" {
				due, _ = slices.BinarySearch(waiting, subjects[len(subjects)-1])
			}
			names, waiting = append(names, waiting[:due]...), waiting[due:]
			for _, name := range sortedSet(names) {
				if err := r.ctx.Err(); err != nil {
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
func (r Reader) onlyMainNames(a Ask, subjects []string) (_ []string, err error) {
	r = r.forked()
	defer func() { err = cmp.Or(err, r.view.Close()) }()
	mainName, err := r.mainNames(a)
	if err != nil {
		return nil, err
	}
	return keep(subjects, len(subjects), func(subject string) (bool, error) {
		main, err := mainName(subject)
		return main == subject, err
	})
}

// unlistedMainNames returns, sorted, the main names that a list of the subjects with a prefix
// lacks: those that only an alias or a decision has, and those outside the prefix.
func (r Reader) unlistedMainNames(a Ask) (_ []string, err error) {
	r = r.forked()
	defer func() { err = cmp.Or(err, r.view.Close()) }()
	mainName, err := r.mainNames(a)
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
		first, _, err := r.view.Subjects(main, "", 1)
		if !strings.HasPrefix(main, prefix) || !slices.Contains(first, main) {
			unlisted[main] = true
		}
		return cmp.Or(err, r.ctx.Err())
	}
	if a.Aliases {
		aliases, err := r.view.AliasPage(nil, math.MaxInt) // each page would read all of them
		if err != nil {
			return nil, err
		}
		for _, alias := range aliases {
			if err := cmp.Or(consider(alias.Entry.Name), consider(alias.Entry.Canonical)); err != nil {
				return nil, err
			}
		}
	}
	err = r.eachDecision(prefix, until(a.Filter.AsOf), func(q assertion.Question) error { return consider(q.Subject) })
	return slices.Sorted(maps.Keys(unlisted)), err
}

// withoutAgentName returns the predicates of an entity that a table or report has. An agent's name is
// among them only if the subject or prefix that was asked for is one of agents.
func (r Reader) withoutAgentName(asked, entity string, predicates []string) ([]string, error) {
	if !assertion.IsAgentName(entity, assertion.AgentNamePredicate) || strings.HasPrefix(asked, assertion.AgentSubjectPrefix) {
		return predicates, nil
	}
	names, _, err := r.predicateNames(assertion.AgentNamePredicate)
	return slices.DeleteFunc(slices.Clone(predicates), func(p string) bool { return slices.Contains(names, p) }), err
}
