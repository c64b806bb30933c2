package label

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
)

// AnyRows reports whether the reader sees any row of matched records.
func AnyRows(r query.Reader) (bool, error) {
	sources, err := r.View.RecordSources(r.Scope, func(a *assertion.Alias) (bool, error) { return r.Inside.HasAlias(a), nil })
	return len(sources) > 0, err
}

// Rows returns the rows that have a text as their label, whatever its case and spacing, sorted by key. The
// candidates are the questions on which a claim or a decision has that value.
func Rows(r query.Reader, text string, candidates []assertion.Question) ([]v1.LabelledRow, error) {
	wanted := measure.Fold(assertion.Text(text))
	return rowsAsked(r, candidates, func(texts []string) bool {
		return slices.ContainsFunc(texts, func(label string) bool { return measure.Fold(assertion.Text(label)) == wanted })
	})
}

// RowsNamedBy returns the rows whose labels are the answers to some questions, sorted by key. The questions
// may have any name of a row and of its predicate.
func RowsNamedBy(r query.Reader, questions []assertion.Question) ([]v1.LabelledRow, error) {
	return rowsAsked(r, questions, func([]string) bool { return true })
}

// rowsAsked is RowsNamedBy for the rows whose texts pass a test.
func rowsAsked(r query.Reader, questions []assertion.Question, test func(texts []string) bool) (rows []v1.LabelledRow, _ error) {
	seen := map[string]bool{}
	for _, q := range questions {
		if err := r.Step(); err != nil {
			return nil, err
		}
		row, err := rowOf(r, q.Subject)
		if err != nil {
			return nil, err
		}
		if row.Key == "" || seen[row.Key] {
			continue
		}
		predicate, err := predicateOf(r, row)
		if err != nil {
			return nil, err
		}
		names, _, err := r.PredicateNames(q.Predicate)
		if err != nil {
			return nil, err
		}
		if !slices.Contains(names, predicate) {
			continue
		}
		seen[row.Key] = true
		texts, err := values(r, row.Key, predicate)
		if err != nil {
			return nil, err
		}
		if test(texts) {
			row.Label = first(texts)
			rows = append(rows, row)
		}
	}
	slices.SortFunc(rows, func(a, b v1.LabelledRow) int { return cmp.Compare(a.Key, b.Key) })
	return rows, nil
}
