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

// entityWalk visits the main names of some entities in order, each once.
type entityWalk func(visit func(name string) error) error

// tableEntities returns a walk over the entities that have a name which the filter of a selects.
// Some of them may have no answer.
func (r Reader) tableEntities(a Ask, exact bool) (entityWalk, error) {
	mainName, err := r.mainNames(a)
	if err != nil {
		return nil, err
	}
	if exact {
		name, err := mainName(a.Filter.Subject)
		return func(visit func(string) error) error { return visit(name) }, err
	}
	unlisted, err := r.unlistedMainNames(a, mainName)
	return func(visit func(string) error) error {
		waiting := unlisted
		for cursor, more := "", true; more; more = cursor != "" {
			subjects, next, err := r.view.Subjects(a.Filter.Subject, cursor, v1.MaxLimit)
			if err != nil {
				return err
			}
			names, err := keep(subjects, len(subjects), func(subject string) (bool, error) {
				main, err := mainName(subject)
				return main == subject, err
			})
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

// unlistedMainNames returns, sorted, the main names that a list of the subjects with a prefix
// lacks: those that only an alias or a decision has, and those outside the prefix.
func (r Reader) unlistedMainNames(a Ask, mainName func(string) (string, error)) ([]string, error) {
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
	for after := (assertion.Question{Subject: prefix}); strings.HasPrefix(after.Subject, prefix); {
		decisions, err := r.view.Settlements(after, until(a.Filter.AsOf), v1.MaxLimit)
		if err != nil {
			return nil, err
		}
		if len(decisions) == 0 {
			break
		}
		for _, d := range decisions {
			after = assertion.Question{Subject: d.Entry.Subject, Predicate: d.Entry.Predicate}
			if err := consider(after.Subject); err != nil {
				return nil, err
			}
		}
	}
	return slices.Sorted(maps.Keys(unlisted)), nil
}
