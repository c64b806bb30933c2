package query

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
)

// ApplySpellings gives the rules of a reading the chosen spellings of a judgement's values, unless they have them.
func (r Reader) ApplySpellings(q *QuestionInput, j *lens.Judgement) (err error) {
	if j == nil || q.Rules.Alias == nil || q.Rules.Spelling != nil || !q.Rules.TakesAliases() {
		return nil
	}
	chosen := map[string]string{}
	for _, v := range slices.Concat(j.Shown, paging.First(j.Rivals, maxOthers), paging.First(j.Compatible, maxOthers)) {
		name, isName := v.Object.Text()
		if !isName {
			name, isName = v.Object.Reference()
		}
		if isName && len(name) <= assertion.MaxNameBytes {
			if chosen[name], err = r.chosenSpelling(q, name, q.Rules.Alias(name)); err != nil {
				return err
			}
		}
	}
	q.Rules.Spelling = func(name string) string { return chosen[name] }
	return nil
}

// chosenSpelling returns the name that the aliases of a value lead to, or "" if one of its names is a subject.
// Such aliases identify an entity, and its code must not take the place of its name. An alias for one predicate
// identifies no entity, so its canonical name is always shown.
func (r Reader) chosenSpelling(q *QuestionInput, value, common string) (string, error) {
	if common == "" || common == value || !r.Sees(common) {
		return "", nil
	}
	_, joins, err := r.View.EqualValues(assertion.PredicateNames(q.Predicate, q.Rules.Description), common)
	if err != nil {
		return "", err
	}
	for _, join := range joins {
		if join.Entry.Predicate != "" && join.Entry.Canonical == common {
			return common, nil
		}
	}
	if isSubject, err := r.HasClaims(Ask{Aliases: true}.About(common, "")); isSubject || err != nil {
		return "", err
	}
	return common, nil
}
