package measure

import (
	"cmp"

	"github.com/stemedb/stemedb/assertion"
)

// Aliases are the stored aliases of values. Package index documents the methods.
type Aliases interface {
	CommonValue(predicates []string, value string) string
	AliasSpellings(name string) ([]string, error)
}

// CommonNames returns CommonValue for all spellings of a predicate's values. An alias of "New York" also holds for
// "new york", since the two are one value. It does not if such spellings name different entities.
func CommonNames(aliases Aliases, predicate string, description *assertion.Schema) func(string) string {
	predicates := assertion.PredicateNames(predicate, description)
	lookUp := func(value string) (common string) {
		common = aliases.CommonValue(predicates, value)
		if common != "" || value == "" {
			return common
		}
		others, err := aliases.AliasSpellings(value)
		if err != nil || len(others) == 0 { // a value that cannot be placed stays a value of its own
			return ""
		}
		reader := NewReader(description)
		for _, other := range others {
			if reader.Read(assertion.Text(other)) != reader.Read(assertion.Text(value)) {
				continue
			}
			name := aliases.CommonValue(predicates, other)
			common = cmp.Or(common, name)
			if name != "" && name != common {
				return ""
			}
		}
		return common
	}
	var known map[string]string // a lens asks about each value many times
	return func(value string) string {
		common, asked := known[value]
		if asked {
			return common
		}
		if known == nil {
			known = map[string]string{}
		}
		known[value] = lookUp(value)
		return known[value]
	}
}
