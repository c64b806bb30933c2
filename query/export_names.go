package query

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// narrowed reports whether claims are chosen by what they are about.
func (x *exporting) narrowed() bool {
	return x.Filter.Subject != "" || x.Filter.SubjectPrefix || x.Filter.Predicate != ""
}

// about reports whether a question is selected, under any of its names.
func (x *exporting) about(subject, predicate string) bool {
	return (x.namesSubject(subject) || x.otherSubjects[subject]) && (x.predicates == nil || slices.Contains(x.predicates, predicate))
}

// namesSubject reports whether the request selects a subject under this very name.
func (x *exporting) namesSubject(subject string) bool {
	f := &x.Filter
	return f.Subject == "" || f.Subject == subject || f.SubjectPrefix && strings.HasPrefix(subject, f.Subject)
}

// findNames finds the other names of the selected subjects and predicate, and the aliases that the
// export needs: those of its subjects and those of its values.
func (x *exporting) findNames() (err error) {
	if x.Filter.Predicate != "" {
		described, err := x.view.Predicate(x.Filter.Predicate)
		if err != nil {
			return err
		}
		if x.predicates = []string{x.Filter.Predicate}; described != nil {
			x.predicates = namesOf(x.Filter.Predicate, described.Entry)
		}
	}
	if x.aliases, err = x.view.AliasPage(nil, math.MaxInt); err != nil || len(x.aliases) == 0 || x.Filter.Subject == "" {
		return err
	}
	links := aliasLinks{}
	for _, a := range x.aliases {
		links[a.Entry.Name] = append(links[a.Entry.Name], a.Entry.Canonical)
		links[a.Entry.Canonical] = append(links[a.Entry.Canonical], a.Entry.Name)
	}
	needed := map[string]bool{}
	for name := range links {
		if x.namesSubject(name) {
			links.reach(name, needed)
		}
	}
	x.otherSubjects = maps.Clone(needed)
	maps.DeleteFunc(x.otherSubjects, func(name string, _ bool) bool { return x.namesSubject(name) })
	// A new alias may join values that an earlier export had, so this reads from the start.
	err = x.records(0, func(e *assertion.Event) error {
		if value := x.selectedValue(e); value != nil {
			name, ok := value.Reference()
			if !ok {
				name, _ = value.Text()
			}
			links.reach(name, needed)
		}
		return nil
	}, assertion.KindAssertion, assertion.KindLabel, assertion.KindSettlement)
	x.aliases = slices.DeleteFunc(x.aliases, func(a assertion.Recorded[*assertion.Alias]) bool { return !needed[a.Entry.Name] })
	return err
}

// selectedValue is the value that a claim, gold label or decision gives to a selected question, or nil.
func (x *exporting) selectedValue(e *assertion.Event) *assertion.ObjectValue {
	if c := e.Claim; c != nil && !withheld(c) && x.about(c.Subject, c.Predicate) {
		return &c.Object
	}
	if l, ok := e.Entry.(*assertion.Label); ok && x.about(l.Subject, l.Predicate) {
		return &l.Object
	}
	if s, ok := e.Entry.(*assertion.Settlement); ok && x.about(s.Subject, s.Predicate) {
		return s.Value
	}
	return nil
}

// aliasLinks has, for each name, those that one alias joins it with.
type aliasLinks map[string][]string

// reach adds to found all names of an entity that has several.
func (l aliasLinks) reach(name string, found map[string]bool) {
	for queue := []string{name}; len(queue) > 0; queue = queue[1:] {
		if next := queue[0]; !found[next] && l[next] != nil {
			found[next], queue = true, append(queue, l[next]...)
		}
	}
}
