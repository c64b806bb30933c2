package pass

import (
	"cmp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

// listing finds the entities that have a name with a prefix, in the order of their main names. It reads a few
// names at first and more each time, so that a walk which ends early has done little work.
type listing struct {
	r query.Reader
	a query.Ask
	// pairs keeps the subjects of doubtful pairs of records, although only reserved predicates have claims on them.
	pairs bool
	// starts may be nil. start is what this listing has taken from there or has found out, and nil before the first walk.
	starts *Starts
	start  *listingStart
	// expired are the sorted subjects with a question whose past has expired. The view need not know any claim of theirs.
	expired []string
}

// Entities returns a walk over the entities that have a name with the prefix in the filter of a. Some may have
// no answer. With pairs, it includes the subjects of doubtful pairs of records. starts may be nil.
func Entities(r query.Reader, a query.Ask, pairs bool, starts *Starts) Walk {
	return EntityList(r, a, pairs, starts)("")
}

// List returns a walk over those of its entities whose main names come after a name, or over all for "".
type List func(after string) Walk

// EntityList is Entities for walks that may begin anywhere, and read nothing of the entities before.
func EntityList(r query.Reader, a query.Ask, pairs bool, starts *Starts) List {
	l := &listing{r: r, a: a, pairs: pairs, starts: starts}
	return func(after string) Walk {
		return func(visit func(string) error) error { return l.walk(after, visit) }
	}
}

// ListOf is the List of some sorted main names.
func ListOf(names ...string) List {
	return func(after string) Walk {
		return func(visit func(string) error) error {
			for _, name := range namesAfter(names, after) {
				if err := visit(name); err != nil {
					return err
				}
			}
			return nil
		}
	}
}

func namesAfter(sorted []string, after string) []string {
	first, _ := slices.BinarySearch(sorted, after+"\x00")
	return sorted[first:]
}

func (l *listing) walk(after string, visit func(string) error) error {
	if l.start == nil {
		if err := cmp.Or(l.begin(), l.findExpired()); err != nil {
			return err
		}
	}
	visitAll := func(names []string) error {
		for _, name := range names {
			if err := l.r.Ctx.Err(); err != nil {
				return err
			}
			if err := visit(name); err != nil {
				return err
			}
		}
		return nil
	}

	outside := namesAfter(l.start.outside, after)
	before, _ := slices.BinarySearch(outside, l.a.Filter.Subject)
	if err := visitAll(outside[:before]); err != nil {
		return err
	}
	if err := l.walkInside(after, visitAll); err != nil {
		return err
	}
	return visitAll(outside[before:])
}

// begin sets the start. Unless that is remembered, it finds the main names outside the prefix.
func (l *listing) begin() (err error) {
	l.start, err = l.starts.get(l)
	if l.start != nil || err != nil {
		return err
	}
	r := Fork(l.r)
	defer func() { err = cmp.Or(err, r.View.Close()) }()
	joined, err := r.JoinedOutside(l.a)
	if err != nil {
		return err
	}
	mainName, err := r.MainNames(l.a)
	if err != nil {
		return err
	}
	var outside []string
	for _, name := range joined {
		main, err := mainName(name)
		err = cmp.Or(err, r.Ctx.Err())
		if err != nil {
			return err
		}
		if !strings.HasPrefix(main, l.a.Filter.Subject) {
			outside = append(outside, main)
		}
	}
	l.start = &listingStart{outside: query.SortedSet(outside), saved: len(joined)}
	return nil
}

func (l *listing) findExpired() error {
	if l.r.KnownAt == nil { // the view then knows the claims that are kept
		return nil
	}

	err := l.r.EachExpired(l.a, func(q assertion.Question) bool {
		if strings.HasPrefix(q.Subject, l.a.Filter.Subject) {
			l.expired = append(l.expired, q.Subject)
		}
		return true
	})
	l.expired = query.SortedSet(l.expired)
	return err
}

// walkInside visits the main names that have the prefix and come after a name, some at a time. It moves
// the start past the names that come before the first of all, as the records of a matched table may come before its rows.
func (l *listing) walkInside(after string, visit func([]string) error) error {
	switch prefix := l.a.Filter.Subject; {
	case after < prefix:
		after = ""
	case !strings.HasPrefix(after, prefix):
		return nil
	}
	begun := after > l.start.after // such a walk learns nothing about the start
	after = max(after, l.start.after)

	view := l.r.View
	subjects := &nameList{read: view.SubjectsAfter, after: after}
	decided := &nameList{read: view.DecidedSubjects, after: after}
	aliases := &nameList{read: view.AliasNames, after: after, ended: !l.a.Aliases}
	expired := &nameList{held: namesAfter(l.expired, after), ended: true}
	for size := FirstBatch; !subjects.done() || !decided.done() || !aliases.done(); size = min(2*size, v1.MaxLimit) {
		var ends []string // of the lists that go on
		for _, list := range []*nameList{subjects, decided, aliases} {
			if err := cmp.Or(l.r.Ctx.Err(), list.fill(l.a.Filter.Subject, size)); err != nil {
				return err
			}
			if !list.ended {
				ends = append(ends, list.after)
			}
		}
		claimed := query.SortedSet(slices.Concat(subjects.take(ends), expired.take(ends)))
		settled := decided.take(ends)
		names := query.SortedSet(slices.Concat(claimed, settled, aliases.take(ends)))
		main, err := l.mainNames(names, claimed, settled)
		if err != nil {
			return err
		}
		if !begun {
			l.start.pass(names, main)
			begun = len(main) > 0 || ends == nil
			if begun {
				err = l.starts.put(l)
			}
		}
		if err == nil {
			err = visit(main)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// mainNames returns those of some names that are the main names of entities. Of these names, claimed have claims,
// and settled have ever had a decision. All are sorted.
func (l *listing) mainNames(names, claimed, settled []string) (main []string, err error) {
	r := Fork(l.r)
	defer func() { err = cmp.Or(err, r.View.Close()) }()
	aliased, err := r.View.HasAliases()
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		if aliased && l.a.Aliases {
			joined, err := query.SubjectField.Joined(r, name)
			if err != nil {
				return nil, err
			}
			if len(joined) > 1 {
				if joined[0] == name {
					main = append(main, name)
				}
				continue
			}
		}
		_, isClaimed := slices.BinarySearch(claimed, name)
		_, wasSettled := slices.BinarySearch(settled, name)
		exists, err := l.exists(r, name, isClaimed, wasSettled)
		if err != nil {
			return nil, err
		}
		if exists {
			main = append(main, name)
		}
	}
	return main, nil
}

// exists reports whether a name without aliases is an entity.
func (l *listing) exists(r query.Reader, name string, isClaimed, wasSettled bool) (bool, error) {
	if _, isPair := assertion.FirstOfPair(name); isClaimed && isPair && !l.pairs {
		stated, _, err := r.StatedPredicates(l.a.About(name, ""))
		if err != nil {
			return false, err
		}
		isClaimed = len(stated) > 0
	}
	if isClaimed || !wasSettled {
		return isClaimed, nil
	}
	settled, err := r.SettledPredicates(l.a.About(name, ""))
	return len(settled) > 0, err
}

// nameList is a cursor in a sorted list of names. It holds what has been read but is not due yet.
type nameList struct {
	read  func(prefix, after string, limit int) ([]string, error)
	held  []string
	after string
	ended bool
}

func (l *nameList) done() bool { return l.ended && len(l.held) == 0 }

// fill reads up to size names, unless some are held.
func (l *nameList) fill(prefix string, size int) (err error) {
	if l.ended || len(l.held) > 0 {
		return nil
	}
	l.held, err = l.read(prefix, l.after, size)
	l.ended = len(l.held) < size
	if !l.ended {
		l.after = l.held[size-1]
	}
	return err
}

// take removes the names up to the first of some ends, or all if there is no end.
func (l *nameList) take(ends []string) (due []string) {
	n := len(l.held)
	if len(ends) > 0 {
		n, _ = slices.BinarySearch(l.held, slices.Min(ends)+"\x00")
	}
	due = l.held[:n]
	l.held = l.held[n:]
	return due
}

// WithoutAgentName returns the predicates of an entity that a table or report has. An agent's name is
// among them only if the subject or prefix that was asked for is one of agents.
func WithoutAgentName(r query.Reader, asked, entity string, predicates []string) ([]string, error) {
	if !assertion.IsAgentName(entity, assertion.AgentNamePredicate) || strings.HasPrefix(asked, assertion.AgentSubjectPrefix) {
		return predicates, nil
	}
	names, _, err := r.PredicateNames(assertion.AgentNamePredicate)
	return slices.DeleteFunc(slices.Clone(predicates), func(p string) bool { return slices.Contains(names, p) }), err
}
