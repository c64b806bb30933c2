package table

import (
	"cmp"
	"fmt"
	"maps"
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
	first := entityPages{unlisted: unlisted, moreSubjects: true, moreAliases: a.Aliases}
	return func(visit func(string) error) error {
		for pages, begun := first, false; pages.more(); {
			names, err := pages.next(r, a)
			if err != nil {
				return err
			}
			if begun = begun || len(names) > 0; !begun { // so the next walk skips the records that stand before their rows
				first = pages
			}
			for _, name := range names {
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

// entityPages is a place in the sorted lists that have the main names of entities. It holds what has been
// read of each but is not due yet.
type entityPages struct {
	subjects, aliases, unlisted []string
	cursor, lastAlias           string
	moreSubjects, moreAliases   bool
}

func (p *entityPages) more() bool { return p.moreSubjects || p.moreAliases }

// next returns the next main names, which may be none.
func (p *entityPages) next(r query.Reader, a query.Ask) (_ []string, err error) {
	if err := r.Ctx.Err(); err != nil {
		return nil, err
	}
	if p.moreSubjects && len(p.subjects) == 0 {
		if p.subjects, p.cursor, err = r.View.Subjects(a.Filter.Subject, p.cursor, v1.MaxLimit); err != nil {
			return nil, err
		}
		p.moreSubjects = p.cursor != ""
	}
	if p.moreAliases && len(p.aliases) == 0 {
		if p.aliases, err = r.View.AliasNames(a.Filter.Subject, p.lastAlias, v1.MaxLimit); err != nil {
			return nil, err
		}
		if p.moreAliases = len(p.aliases) == v1.MaxLimit; p.moreAliases {
			p.lastAlias = p.aliases[len(p.aliases)-1]
		}
	}
	var ends []string // of the lists that go on
	if p.moreSubjects {
		ends = append(ends, p.subjects[len(p.subjects)-1])
	}
	if p.moreAliases {
		ends = append(ends, p.lastAlias)
	}
	take := func(list *[]string) (due []string) {
		n := len(*list)
		if ends != nil {
			n, _ = slices.BinarySearch(*list, slices.Min(ends)+"\x00")
		}
		due, *list = (*list)[:n], (*list)[n:]
		return due
	}
	names, err := onlyMainNames(r, a, take(&p.subjects), take(&p.aliases))
	return query.SortedSet(append(names, take(&p.unlisted)...)), err
}

// onlyMainNames returns those of some subjects and names of aliases, both sorted, that are the main names of entities.
func onlyMainNames(r query.Reader, a query.Ask, subjects, aliases []string) (_ []string, err error) {
	if aliased, err := r.View.HasAliases(); err != nil || !aliased || !a.Aliases {
		return slices.Clone(subjects), err
	}
	r = forked(r)
	defer func() { err = cmp.Or(err, r.View.Close()) }()
	names := query.SortedSet(slices.Concat(subjects, aliases))
	return paging.Keep(names, len(names), func(name string) (bool, error) {
		joined, err := query.SubjectField.Joined(r, name)
		_, isSubject := slices.BinarySearch(subjects, name)
		return err == nil && joined[0] == name && (isSubject || len(joined) > 1), err
	})
}

// unlistedMainNames returns, sorted, the main names that the subjects and aliases with a prefix may
// lack: those that only a decision has, and those outside the prefix.
func unlistedMainNames(r query.Reader, a query.Ask) (_ []string, err error) {
	r = forked(r)
	defer func() { err = cmp.Or(err, r.View.Close()) }()
	mainName, err := find.MainNames(r, a)
	if err != nil {
		return nil, err
	}
	prefix, unlisted := a.Filter.Subject, map[string]bool{}
	for after, more := "", a.Aliases && prefix != r.Scope; more; { // no alias leads out of the scope
		names, err := r.View.AliasNames(prefix, after, v1.MaxLimit)
		if err = cmp.Or(err, r.Ctx.Err()); err != nil {
			return nil, err
		}
		for _, after = range names {
			if main, err := mainName(after); err != nil {
				return nil, err
			} else if !strings.HasPrefix(main, prefix) {
				unlisted[main] = true
			}
		}
		more = len(names) == v1.MaxLimit
	}
	err = r.EachDecision(prefix, query.Until(a.Filter.AsOf), func(q assertion.Question) error {
		main, err := mainName(q.Subject)
		unlisted[main] = true
		return err
	})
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
