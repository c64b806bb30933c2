package query

import (
	"slices"
	"strings"
	"unicode"

	"github.com/stemedb/stemedb/internal/text/spelling"
)

const (
	// maxComparedNames bounds the new names of one request for which similar ones are looked up.
	maxComparedNames = 50
	// comparedPredicates and comparedNeighbours bound the names that each is compared with.
	comparedPredicates = 200
	comparedNeighbours = 32
)

// similarNames returns a function that finds stored names which resemble a new one, by
// spelling.Alike. They may have no visible claims. The function serves one request.
func (r Reader) similarNames(field *NameField) func(name string) ([]string, error) {
	left := maxComparedNames
	var stored []string // all predicates, if there are few
	return func(name string) (alike []string, err error) {
		// Subjects with digits are mostly identifiers, which come in great numbers.
		if left == 0 || field == &SubjectField && strings.ContainsFunc(name, unicode.IsDigit) {
			return nil, nil
		}
		left--
		if field == &PredicateField && stored == nil {
			if stored, err = r.PredicatesInUse("", comparedPredicates); err != nil {
				return nil, err
			}
		}
		if field == &PredicateField && len(stored) < comparedPredicates {
			return spelling.Alike(name, stored), nil
		}
		near, err := r.neighbours(field, name)
		return spelling.Alike(name, near), err
	}
}

// neighbours returns some names that begin like one. Subjects are those of the same scope.
func (r Reader) neighbours(field *NameField, name string) (names []string, _ error) {
	scope, list := "", func(begin string) ([]string, error) { return r.PredicatesInUse(begin, comparedNeighbours) }
	if field == &SubjectField {
		if !r.Sees(name) {
			return nil, nil
		}
		scope, list = name[:max(len(r.Scope), strings.LastIndexByte(name, '/')+1)], func(begin string) ([]string, error) {
			found, _, err := r.SubjectsInUse(begin, "", comparedNeighbours)
			return found, err
		}
	}
	rest := []rune(name[len(scope):])
	if len(rest) < 3 {
		return nil, nil
	}
	start := strings.ToLower(string(rest[:3]))
	capitalized := string(unicode.ToUpper(rest[0])) + strings.ToLower(string(rest[1:3]))
	for _, begin := range slices.Compact([]string{string(rest[:max(3, len(rest)*2/3)]), string(rest[:max(3, len(rest)/2)]), capitalized, start}) {
		found, err := list(scope + begin)
		if err != nil {
			return nil, err
		}
		names = append(names, found...)
	}
	return SortedSet(names), nil
}
