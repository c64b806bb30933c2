package table

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

// ExpiryForecast returns a note if the table is likely to need a past that has expired, and otherwise "". It reads no
// row, so it also counts a question whose row is left out for another reason.
func (t *Table) ExpiryForecast() (note string, _ error) {
	var needed []string // all predicates, unless the table names its columns
	for _, predicate := range t.namedPredicates() {
		if predicate == "" || len(t.req.Show) == 0 {
			continue
		}

		names, _, err := t.r.PredicateNames(predicate)
		if err != nil {
			return "", err
		}
		needed = append(needed, names...)
	}

	subjects := t.req.Entities
	if len(subjects) == 0 {
		subjects = []string{t.req.Filter.Subject}
	}

	for _, subject := range subjects {
		a := t.req.Ask
		a.Filter.Subject = strings.TrimSuffix(subject, "*")
		err := t.r.EachExpired(a, func(q assertion.Question) bool {
			if needed == nil || slices.Contains(needed, q.Predicate) {
				note = "a cell may be empty or a row missing " + query.WhyExpired
			}
			return note == ""
		})
		if err != nil || note != "" {
			return note, err
		}
	}
	return "", nil
}
