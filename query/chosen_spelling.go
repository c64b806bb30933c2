package query

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// chosenSpelling returns lens.Rules.Spelling. A value is shown under the name that its aliases lead to, unless
// one of its names is a subject. Those aliases identify an entity, and its code must not take the place of its name.
func (r Reader) chosenSpelling(commonName func(string) string) func(string) string {
	return func(value string) string {
		if value == "" || len(value) > assertion.MaxNameBytes {
			return ""
		}
		common := commonName(value)
		if common == "" || common == value || !r.Sees(common) {
			return ""
		}
		names, _, err := r.View.Aliases(common)
		if err != nil || slices.ContainsFunc(names, func(name string) bool {
			isSubject, err := r.Exists(assertion.Filter{Subject: name})
			return isSubject || err != nil // what the source wrote is never wrong
		}) {
			return ""
		}
		return common
	}
}
