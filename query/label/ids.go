package label

import (
	"cmp"
	"slices"
	"sync"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

// AnyRow reads the labels of matched rows, and also those of rows that were imported under their own ids.
// It serves one request, and is safe for concurrent use. Its zero value is ready.
type AnyRow struct {
	// imported says of the hash of a source whether it has an import. Finding that out decodes long steps.
	imported sync.Map
}

// Of returns the label of the row that has a key or an id, or "".
func (a *AnyRow) Of(r query.Reader, subject string) (string, error) {
	texts, err := a.Texts(r, subject)
	return first(texts), err
}

// Texts returns what a row can be found by: its label, and then the values that are tied with that or hold beside it.
func (a *AnyRow) Texts(r query.Reader, subject string) ([]string, error) {
	if !assertion.IsRowKey(subject) {
		return a.textsOfID(r, subject)
	}
	_, texts, err := keyAndTexts(r, subject)
	return texts, err
}

// textsOfID is Texts for a subject that is no key. Only the main name of an entity has any, so that neither
// a list of its aliases nor the records of a matched row repeat the label.
func (a *AnyRow) textsOfID(r query.Reader, id string) ([]string, error) {
	if !r.Sees(id) {
		return nil, nil
	}
	predicate, err := predicateOf(r, v1.LabelledRow{Key: id})
	if predicate == "" || err != nil {
		return nil, err
	}
	names, joins, err := r.SubjectNames(ask(id, ""))
	if err != nil || query.CanonicalName(slices.Sorted(slices.Values(names)), joins) != id {
		return nil, err
	}
	predicates, _, err := r.PredicateNames(predicate)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		for _, stated := range predicates {
			imported, err := a.citesImport(r, assertion.Filter{Subject: name, Predicate: stated})
			if err != nil {
				return nil, err
			}
			if imported {
				return values(r, id, predicate)
			}
		}
	}
	return nil, nil
}

// citesImport reports whether one of the newest claims that a filter selects has a source with an import.
func (a *AnyRow) citesImport(r query.Reader, claims assertion.Filter) (found bool, _ error) {
	var failed error
	_, err := r.Walk(claims, query.ShortScan, func(c *assertion.Claim) bool {
		found, failed = a.isImported(r, c.SourceHash)
		return !found && failed == nil
	})
	return found, cmp.Or(err, failed)
}

// isImported reports whether a source has an import. That tells the row of a table from a subject of
// a memory, which may have a name too. It ignores scopes, because a team may read some rows of another's import.
func (a *AnyRow) isImported(r query.Reader, source assertion.Hash) (found bool, _ error) {
	if known, ok := a.imported.Load(source); ok {
		return known.(bool), nil
	}
	err := r.Whole.Imports(&source, nil, func(assertion.Hash, assertion.Position) (bool, error) {
		found = true
		return false, nil
	})
	if err == nil {
		a.imported.Store(source, found)
	}
	return found, err
}
