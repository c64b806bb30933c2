package exporter

import (
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// narrowed reports whether claims are chosen by what they are about.
func (x *exportRun) narrowed() bool {
	return x.Filter.Subject != "" || x.Filter.SubjectPrefix || x.Filter.Predicate != ""
}

// about reports whether a question is selected, under any of its names.
func (x *exportRun) about(subject, predicate string) bool {
	return (x.namesSubject(subject) || x.otherSubjects[subject]) && (x.predicates == nil || slices.Contains(x.predicates, predicate))
}

// namesSubject reports whether the request selects a subject under this very name.
func (x *exportRun) namesSubject(subject string) bool {
	f := &x.Filter
	return f.Subject == "" || f.Subject == subject || f.SubjectPrefix && strings.HasPrefix(subject, f.Subject)
}

// findNames finds the other names of the selected subjects and predicate, and the aliases that the
// export needs: those of its subjects and those of its values. It notes the predicates and epochs in use.
func (x *exportRun) findNames() (err error) {
	if x.Filter.Predicate != "" {
		described, err := x.view.Predicate(x.Filter.Predicate)
		if err != nil {
			return err
		}
		x.predicates = []string{x.Filter.Predicate}
		if described != nil {
			x.predicates = described.Entry.Names()
		}
	}
	if x.aliases, err = x.view.AliasPage(nil, math.MaxInt); err != nil {
		return err
	}
	ofValues, err := x.view.ValueAliasPage("", nil, math.MaxInt)
	x.aliases = append(x.aliases, ofValues...)
	if err != nil || !x.narrowed() {
		return err
	}
	x.aliases, x.stated, x.epochs = slices.DeleteFunc(x.aliases, x.crosses), map[string]bool{}, map[assertion.Hash]bool{}
	for _, name := range x.predicates {
		x.stated[name] = true
	}
	links, valueLinks := aliasLinks{}, aliasLinks{}
	for _, a := range x.aliases {
		valueLinks.add(spelling.Loose(a.Entry.Name), spelling.Loose(a.Entry.Canonical)) // it holds for other spellings too
		if a.Entry.Predicate == "" {
			links.add(a.Entry.Name, a.Entry.Canonical)
		}
	}
	needed := map[string]bool{}
	for name := range links {
		if x.namesSubject(name) {
			links.reach(name, needed)
		}
	}
	x.otherSubjects = maps.Clone(needed)
	maps.DeleteFunc(x.otherSubjects, func(name string, _ bool) bool { return x.namesSubject(name) })
	values, formerValues, formerLinks := map[string]bool{}, map[string]bool{}, x.removed.valueLinks()
	// A new alias may join values that an earlier export had, so this reads from the start.
	err = x.records(0, func(e *assertion.Event) error {
		if predicate, value := x.selectedValue(e); value != nil {
			x.stated[predicate] = true
			if e.Claim != nil && e.Claim.Epoch != nil {
				x.epochs[*e.Claim.Epoch] = true
			}
			name, ok := value.Reference()
			if !ok {
				name, _ = value.Text()
			}
			valueLinks.reach(spelling.Loose(name), values)
			formerLinks.reach(spelling.Loose(name), formerValues)
		}
		return nil
	}, assertion.KindAssertion, assertion.KindLabel, assertion.KindSettlement)
	if err != nil {
		return err
	}
	x.selectRemovals(formerValues)
	return x.keepAliasesOf(needed, values)
}

// keepAliasesOf drops the aliases that join none of some subjects and values, and those for a predicate that is not in use.
// The values are given by their spelling.Loose keys.
func (x *exportRun) keepAliasesOf(subjects, values map[string]bool) error {
	inUse := maps.Clone(x.stated)
	for predicate := range x.stated {
		described, err := x.view.Predicate(predicate)
		if err != nil {
			return err
		}
		if described == nil {
			continue
		}
		for _, name := range described.Entry.Names() {
			inUse[name] = true
		}
	}
	x.aliases = slices.DeleteFunc(x.aliases, func(a assertion.Recorded[*assertion.Alias]) bool {
		if a.Entry.Predicate != "" {
			return !inUse[a.Entry.Predicate] || !values[spelling.Loose(a.Entry.Name)]
		}
		return !subjects[a.Entry.Name] && !values[spelling.Loose(a.Entry.Name)]
	})
	return nil
}

// findEpochs adds to the epochs in use those that supersede them, and those without which these
// could not be stored.
func (x *exportRun) findEpochs() error {
	if len(x.epochs) == 0 {
		return nil
	}
	older := map[assertion.Hash]assertion.Hash{}
	err := x.records(0, func(e *assertion.Event) error {
		var h assertion.Hash
		var supersedes *assertion.Hash
		if epoch, ok := e.Entry.(*assertion.Epoch); ok {
			h, supersedes = epoch.Hash(), epoch.Supersedes
		} else if t, ok := e.Entry.(*assertion.Tombstone); ok && t.ErasedKind() == assertion.KindEpoch {
			h, supersedes = t.Hash, t.Supersedes
		}
		if supersedes != nil {
			older[h] = *supersedes
			if x.epochs[*supersedes] {
				x.epochs[h] = true
			}
		}
		return nil
	}, assertion.KindEpoch, assertion.KindTombstone)
	for _, h := range slices.Collect(maps.Keys(x.epochs)) {
		for next, ok := older[h]; ok && !x.epochs[next]; next, ok = older[next] {
			x.epochs[next] = true
		}
	}
	return err
}

// selectedValue is the value that a claim, gold label or decision gives to a selected question, or nil.
func (x *exportRun) selectedValue(e *assertion.Event) (predicate string, _ *assertion.ObjectValue) {
	if c := e.Claim; c != nil && !x.withheld(c) && x.about(c.Subject, c.Predicate) {
		return c.Predicate, &c.Object
	}
	if l, ok := e.Entry.(*assertion.Label); ok && x.about(l.Subject, l.Predicate) {
		return l.Predicate, &l.Object
	}
	if s, ok := e.Entry.(*assertion.Settlement); ok && x.about(s.Subject, s.Predicate) {
		return s.Predicate, s.Value
	}
	return "", nil
}

// aliasLinks has, for each name, those that one alias joins it with.
type aliasLinks map[string][]string

func (l aliasLinks) add(name, canonical string) {
	l[name], l[canonical] = append(l[name], canonical), append(l[canonical], name)
}

// reach adds to found all names of an entity that has several.
func (l aliasLinks) reach(name string, found map[string]bool) {
	for queue := []string{name}; len(queue) > 0; queue = queue[1:] {
		if next := queue[0]; !found[next] && l[next] != nil {
			found[next], queue = true, append(queue, l[next]...)
		}
	}
}
