package find

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// maxWarnedPredicates bounds the predicates that a warning names.
const maxWarnedPredicates = 5

// AliasWarnings says where an alias that was just stored may do more, or less, than its author has meant.
func AliasWarnings(r query.Reader, alias *assertion.Alias) ([]v1.NameWarning, error) {
	if alias.Predicate != "" {
		return ineffectiveAlias(r, alias)
	}
	predicates, complete, err := predicatesWithValue(r, alias.Name)
	if err != nil || len(predicates) == 0 {
		return nil, err
	}

	onlyReferences, err := allReferToSubjects(r, predicates)
	if onlyReferences || err != nil {
		return nil, err
	}

	var subjects []string
	for _, name := range []string{alias.Name, alias.Canonical} {
		isSubject, err := r.HasClaims(query.Ask{}.About(name, ""))
		if err != nil {
			return nil, err
		}
		if isSubject {
			subjects = append(subjects, name)
		}
	}
	if len(predicates) == 1 && len(subjects) == 0 && complete {
		return nil, nil
	}
	named := paging.First(predicates, maxWarnedPredicates)
	message := fmt.Sprintf("the alias makes %.80q and %.80q equal in every predicate, and they are values of %s", alias.Name, alias.Canonical, query.QuoteAll(named))
	switch {
	case len(named) < len(predicates):
		message += fmt.Sprintf(" and %d more", len(predicates)-len(named))
	case !complete:
		message += ", and perhaps of others"
	}
	switch len(subjects) {
	case 1:
		message += fmt.Sprintf("; it also gives the subject %.80q another name", subjects[0])
	case 2:
		message += "; it also merges the two subjects with these names"
	}
	message += "; if you meant the values of one predicate, remove the alias and make it again with that predicate"
	return []v1.NameWarning{{Field: "alias", Name: alias.Name, Existing: named, Message: message}}, nil
}

// allReferToSubjects reports whether some predicates have the type entity. Their values are meant to follow the aliases of subjects.
func allReferToSubjects(r query.Reader, predicates []string) (bool, error) {
	for _, predicate := range predicates {
		_, schema, err := r.PredicateNames(predicate)
		if err != nil || schema == nil || schema.Type != assertion.TypeEntity {
			return false, err
		}
	}
	return true, nil
}

// predicatesWithValue returns, sorted, the predicates in the reader's scope that have a name or one of its
// aliases as a value, apart from those whose values no alias can join.
func predicatesWithValue(r query.Reader, name string) (predicates []string, complete bool, _ error) {
	hasName, err := newCondition(r, clause{operator: ":", operand: name})
	if err != nil {
		return nil, false, err
	}
	var found candidateQuestions
	inScope := query.Under(r.Scope, "")
	if !demand.Gates(r.Ctx, demand.Search) { // an embedded node builds no search index for a warning
		found, err = lookUpClaimed(r, inScope, hasName)
	}
	if err == nil && !found.complete && len(found.questions) < maxClaimed {
		found, err = scanAllClaimed(r, inScope, hasName)
	}
	if err != nil {
		return nil, false, err
	}
	var stated []string
	for q := range found.questions {
		stated = append(stated, q.Predicate)
	}
	for _, predicate := range query.SortedSet(stated) {
		names, description, err := r.PredicateNames(predicate)
		if err != nil {
			return nil, false, err
		}
		rules := lens.Rules{Description: description}
		if rules.ValuesAreNames() && !slices.Contains(predicates, names[0]) {
			predicates = append(predicates, names[0])
		}
	}
	slices.Sort(predicates)
	return predicates, found.complete, nil
}

// ineffectiveAlias warns if the predicate of an alias is not in use, or has values that no alias can join.
func ineffectiveAlias(r query.Reader, alias *assertion.Alias) ([]v1.NameWarning, error) {
	_, description, err := r.PredicateNames(alias.Predicate)
	if err != nil {
		return nil, err
	}
	warning := v1.NameWarning{Field: "predicate", Name: alias.Predicate, Existing: []string{}}
	rules := lens.Rules{Description: description}
	if !rules.TakesAliases() {
		warning.Message = fmt.Sprintf("the alias has no effect, because the predicate %.80q has the type %s, and aliases join only texts, codes and entities",
			alias.Predicate, description.Type)
		return []v1.NameWarning{warning}, nil
	}
	inUse, err := r.HasClaims(query.Ask{Filter: query.Under(r.Scope, alias.Predicate)})
	if err != nil || inUse {
		return nil, err
	}
	warning.Message = fmt.Sprintf("no claim has the predicate %.80q, so the alias has no effect yet; check its spelling", alias.Predicate)
	return []v1.NameWarning{warning}, nil
}
