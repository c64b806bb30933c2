package query

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/spelling"
)

const (
	maxSuggestions = 5
	// maxChecked bounds the similar names that are checked for claims.
	maxChecked = 50
	// comparedSubjects bounds each run of subjects that is compared with a name.
	comparedSubjects = 500
)

// suggest returns did_you_mean for a request that found nothing. It returns nil if the
// names have claims, because then a filter left nothing and other names would mislead.
// Every suggestion has a claim that the request's filters and key let through.
func (r Reader) suggest(a Ask) ([]v1.Suggestion, error) {
	f := a.Filter
	if f.Subject == "" && f.Predicate == "" || max(len(f.Subject), len(f.Predicate)) > assertion.MaxNameBytes {
		return nil, nil
	}
	unfiltered := assertion.Filter{Subject: f.Subject, SubjectPrefix: f.SubjectPrefix, Predicate: f.Predicate}
	if found, err := r.hasClaims(Ask{Filter: unfiltered, Aliases: a.Aliases}); found || err != nil {
		return nil, err
	}
	unfiltered.Predicate = ""
	subjectKnown, err := r.hasClaims(Ask{Filter: unfiltered, Aliases: a.Aliases})
	if err != nil {
		return nil, err
	}
	var out []v1.Suggestion
	if f.Subject == "" || f.SubjectPrefix && subjectKnown {
		predicates, err := r.nearPredicates(a)
		for _, predicate := range predicates {
			out = append(out, v1.Suggestion{Predicate: predicate})
		}
		return out, err
	}
	subjects, err := r.nearSubjects(a)
	if err != nil {
		return nil, err
	}
	if f.Predicate != "" {
		return r.nearQuestions(a, subjects)
	}
	for _, subject := range firstN(subjects, maxSuggestions) {
		out = append(out, v1.Suggestion{Subject: subject})
	}
	return out, nil
}

// suggestForList is suggest for a list of claims. A list has one name of its predicate only,
// so the claims may be under another.
func (r Reader) suggestForList(a Ask) (out []v1.Suggestion, err error) {
	names, _, err := r.predicateNames(a.Filter.Predicate)
	if err != nil {
		return nil, err
	}
	subjects, _, err := r.entity(a)
	if err != nil {
		return nil, err
	}
	names, err = keep(names, maxSuggestions, func(name string) (bool, error) { return r.existsUnder(a.Filter, subjects, []string{name}) })
	if err == nil && len(names) == 0 {
		return r.suggest(a)
	}
	if a.Filter.SubjectPrefix {
		a.Filter.Subject = ""
	}
	for _, name := range names {
		out = append(out, v1.Suggestion{Subject: a.Filter.Subject, Predicate: name})
	}
	return out, err
}

// nearQuestions pairs subjects with their predicates that are similar to the one asked
// for. If none is, it offers what the first subject does have.
func (r Reader) nearQuestions(a Ask, subjects []string) ([]v1.Suggestion, error) {
	var near, others []v1.Suggestion
	for i, subject := range subjects {
		stated, _, err := r.statedPredicates(a.about(subject, ""))
		if err != nil {
			return nil, err
		}
		answered := func(predicate string) (bool, error) { return r.hasClaims(a.about(subject, predicate)) }
		similar := spelling.Nearest(a.Filter.Predicate, append([]string{a.Filter.Predicate}, stated...))
		predicates, err := keep(firstN(similar, maxChecked), maxSuggestions, answered)
		into := &near
		if err == nil && len(predicates) == 0 && i == 0 {
			into = &others
			predicates, err = keep(firstN(stated, maxChecked), maxSuggestions, answered)
		}
		if err != nil {
			return nil, err
		}
		for _, predicate := range predicates {
			*into = append(*into, v1.Suggestion{Subject: subject, Predicate: predicate})
			if predicate == a.Filter.Predicate {
				break
			}
		}
	}
	if len(near) == 0 {
		return others, nil
	}
	score := func(s v1.Suggestion) float64 {
		return spelling.Similarity(a.Filter.Subject, s.Subject) * spelling.Similarity(a.Filter.Predicate, s.Predicate)
	}
	slices.SortStableFunc(near, func(x, y v1.Suggestion) int { return cmp.Compare(score(y), score(x)) })
	return firstN(near, maxSuggestions), nil
}

// nearPredicates returns similar predicates that have claims under a subject prefix.
func (r Reader) nearPredicates(a Ask) ([]string, error) {
	names, err := r.predicatesInUse("", maxNames)
	if err != nil {
		return nil, err
	}
	if a.Filter.Subject == "" {
		a.Filter.Subject, a.Filter.SubjectPrefix = r.scope, r.scope != ""
	}
	similar := spelling.Nearest(a.Filter.Predicate, names)
	return keep(firstN(similar, maxChecked), maxSuggestions, func(name string) (bool, error) {
		a.Filter.Predicate = name
		return r.hasClaims(a)
	})
}

// nearSubjects returns subjects with claims that the asked one may mean, best first. If it
// exists in some spelling, those are all: whoever asks about CVE-1 does not mean CVE-2.
func (r Reader) nearSubjects(a Ask) ([]string, error) {
	asked := a.Filter.Subject
	best := func(names []string) ([]string, error) {
		names = slices.DeleteFunc(names, func(name string) bool { return !r.sees(name) || assertion.IsPassageSubject(name) })
		return keep(firstN(spelling.Nearest(asked, names), maxChecked), 2*maxSuggestions, func(name string) (bool, error) {
			return r.hasClaims(a.about(name, ""))
		})
	}
	spellings, err := r.view.SubjectSpellings(asked)
	if err != nil {
		return nil, err
	}
	if same, err := best(append(spellings[asked], asked)); len(same) > 0 || err != nil {
		return same, err
	}
	names, err := r.subjectsToCompare(asked)
	if err != nil {
		return nil, err
	}
	return best(names)
}

// subjectsToCompare returns the names among which to look for one similar to asked: all of
// them if there are few, else those that begin alike and those that the search index offers.
func (r Reader) subjectsToCompare(asked string) ([]string, error) {
	names, next, err := r.subjects(r.scope, "", comparedSubjects)
	if err != nil {
		return nil, err
	}
	aliases, err := r.view.AliasPage(nil, maxNames)
	if err != nil {
		return nil, err
	}
	for _, alias := range aliases {
		names = append(names, alias.Entry.Name, alias.Entry.Canonical)
	}
	if next == "" {
		return names, nil
	}
	names = append(names, r.indexedSubjects(asked)...)
	rest := strings.TrimPrefix(asked, r.scope)
	_, size := utf8.DecodeRuneInString(rest)
	capitalized := strings.ToUpper(rest[:size]) + rest[size:]
	for _, form := range sortedSet([]string{rest, strings.ToLower(rest), strings.ToUpper(rest), capitalized}) {
		// Widen the prefix until it covers too many subjects.
		for end, next := len(form), ""; end > 0 && next == ""; end = end * 3 / 4 {
			var alike []string
			if alike, next, err = r.subjects(r.scope+form[:end], "", comparedSubjects); err != nil {
				return nil, err
			}
			names = append(names, alike...)
		}
	}
	return sortedSet(names), nil
}
