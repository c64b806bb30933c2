package query

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

const (
	MaxSuggestions = 5
	// maxChecked bounds the similar names that are checked for claims.
	maxChecked = 50
	// comparedSubjects bounds each run of subjects that is compared with a name.
	comparedSubjects = 500
)

// Suggest returns did_you_mean for a request that found nothing. It returns nil if the
// names have claims, because then a filter left nothing and other names would mislead.
// Every suggestion has a claim that the request's filters and key let through.
func (r Reader) Suggest(a Ask) ([]v1.Suggestion, error) {
	f := a.Filter
	if f.Subject == "" && f.Predicate == "" || max(len(f.Subject), len(f.Predicate)) > assertion.MaxNameBytes {
		return nil, nil
	}
	unfiltered := assertion.Filter{Subject: f.Subject, SubjectPrefix: f.SubjectPrefix, Predicate: f.Predicate}
	if found, err := r.HasClaims(Ask{Filter: unfiltered, Aliases: a.Aliases}); found || err != nil {
		return nil, err
	}
	unfiltered.Predicate = ""
	subjectKnown, err := r.HasClaims(Ask{Filter: unfiltered, Aliases: a.Aliases})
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
	for _, subject := range paging.First(subjects, MaxSuggestions) {
		out = append(out, v1.Suggestion{Subject: subject})
	}
	return out, nil
}

// suggestForList is Suggest for a list of claims. A list has one name of its predicate only,
// so the claims may be under another.
func (r Reader) suggestForList(a Ask) (out []v1.Suggestion, err error) {
	names, _, err := r.PredicateNames(a.Filter.Predicate)
	if err != nil {
		return nil, err
	}
	subjects, _, err := r.SubjectNames(a)
	if err != nil {
		return nil, err
	}
	names, err = paging.Keep(names, MaxSuggestions, func(name string) (bool, error) { return r.existsUnder(a.Filter, subjects, []string{name}) })
	if err == nil && len(names) == 0 {
		return r.Suggest(a)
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
		stated, _, err := r.StatedPredicates(a.About(subject, ""))
		if err != nil {
			return nil, err
		}
		answered := func(predicate string) (bool, error) { return r.HasClaims(a.About(subject, predicate)) }
		similar := spelling.Nearest(a.Filter.Predicate, append([]string{a.Filter.Predicate}, stated...))
		predicates, err := paging.Keep(paging.First(similar, maxChecked), MaxSuggestions, answered)
		into := &near
		if err == nil && len(predicates) == 0 && i == 0 {
			into = &others
			predicates, err = paging.Keep(paging.First(stated, maxChecked), MaxSuggestions, answered)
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
	return paging.First(near, MaxSuggestions), nil
}

// nearPredicates returns similar predicates that have claims under a subject prefix.
func (r Reader) nearPredicates(a Ask) ([]string, error) {
	names, err := r.PredicatesInUse("", MaxNames)
	if err != nil {
		return nil, err
	}
	if a.Filter.Subject == "" {
		a.Filter.Subject, a.Filter.SubjectPrefix = r.Scope, r.Scope != ""
	}
	similar := spelling.Nearest(a.Filter.Predicate, names)
	return paging.Keep(paging.First(similar, maxChecked), MaxSuggestions, func(name string) (bool, error) {
		a.Filter.Predicate = name
		return r.HasClaims(a)
	})
}

// nearSubjects returns subjects with claims that the asked one may mean, best first. If it
// exists in some spelling, those are all: whoever asks about CVE-1 does not mean CVE-2.
func (r Reader) nearSubjects(a Ask) ([]string, error) {
	asked := a.Filter.Subject
	best := func(names []string) ([]string, error) {
		names = slices.DeleteFunc(names, func(name string) bool { return !r.Sees(name) || assertion.IsReservedSubject(name) })
		return paging.Keep(paging.First(spelling.Nearest(asked, names), maxChecked), 2*MaxSuggestions, func(name string) (bool, error) {
			return r.HasClaims(a.About(name, ""))
		})
	}
	spellings, err := r.View.SubjectSpellings(asked)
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
	names, next, err := r.SubjectsInUse(r.Scope, "", comparedSubjects)
	if err != nil {
		return nil, err
	}
	aliases, err := r.View.AliasPage(nil, MaxNames)
	if err != nil {
		return nil, err
	}
	for _, alias := range aliases {
		names = append(names, alias.Entry.Name, alias.Entry.Canonical)
	}
	if next == "" {
		return names, nil
	}
	indexed, err := r.indexedSubjects(asked)
	if err != nil {
		return nil, err
	}
	names = append(names, indexed...)
	rest := strings.TrimPrefix(asked, r.Scope)
	_, size := utf8.DecodeRuneInString(rest)
	capitalized := strings.ToUpper(rest[:size]) + rest[size:]
	for _, form := range SortedSet([]string{rest, strings.ToLower(rest), strings.ToUpper(rest), capitalized}) {
		// Widen the prefix until it covers too many subjects.
		for end, next := len(form), ""; end > 0 && next == ""; end = end * 3 / 4 {
			var alike []string
			if alike, next, err = r.SubjectsInUse(r.Scope+form[:end], "", comparedSubjects); err != nil {
				return nil, err
			}
			names = append(names, alike...)
		}
	}
	return SortedSet(names), nil
}
