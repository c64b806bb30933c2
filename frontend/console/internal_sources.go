package console

import (
	"net/http"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/bookkeeping"
)

// This file takes internal sources out of what the API lists, because no page shows or counts them.

// internalImportPages bounds the pages of an internal source's imports that are searched for one import.
const internalImportPages = 10

// internalRefusal answers the address of an internal source, or of one of its claims.
func internalRefusal() error {
	return &refusal{http.StatusNotFound, "This address leads to StemeDB's own notes on matched records, which the console does not show."}
}

// registeredSources is a page of api.Sources without the internal ones.
func (v *visit) registeredSources(query client.Query) (*v1.SourcesResponse, error) {
	found, err := v.api.Sources(v.ctx, query)
	if err != nil {
		return nil, err
	}
	found.Sources = slices.DeleteFunc(found.Sources, func(s v1.Source) bool { return bookkeeping.IsSource(s.Title) })
	return found, nil
}

// withoutInternalClaims removes the claims of internal sources from a list.
func (v *visit) withoutInternalClaims(claims []v1.Assertion) []v1.Assertion {
	return slices.DeleteFunc(claims, func(claim v1.Assertion) bool { return v.isInternal(&claim) })
}

func (v *visit) isInternal(claim *v1.Assertion) bool {
	return assertion.IsMatching(claim.Predicate) && bookkeeping.IsSource(v.sourceTitle(claim))
}

// imports is a page of api.Imports without the internal sources and their claims.
func (v *visit) imports(cursor string, limit int) (*v1.ImportsResponse, error) {
	found, err := v.api.Imports(v.ctx, nil, cursor, limit)
	if err != nil {
		return nil, err
	}
	return found, v.subtractInternalSources(found.Imports)
}

// subtractInternalSources removes the internal sources from some imports, and their claims from the counts.
// An import that has only matched records anew is left without any source.
func (v *visit) subtractInternalSources(imports []v1.Import) error {
	importsOf := map[assertion.Hash]map[assertion.Hash]*v1.Import{} // by source, and then by id
	for i := range imports {
		made := &imports[i]
		var shown []v1.ImportSource
		for _, source := range made.Sources {
			if !bookkeeping.IsSource(source.Name) {
				shown = append(shown, source)
				continue
			}
			made.SourceCount--
			if importsOf[source.SourceHash] == nil {
				importsOf[source.SourceHash] = map[assertion.Hash]*v1.Import{}
			}
			importsOf[source.SourceHash][made.ID] = made
		}
		made.Sources = shown
	}
	for source, byID := range importsOf {
		if err := v.subtractClaims(source, byID); err != nil {
			return err
		}
	}
	return nil
}

// subtractClaims takes what some imports have done to one source out of their counts. It empties byID as it finds them.
func (v *visit) subtractClaims(source assertion.Hash, byID map[assertion.Hash]*v1.Import) error {
	cursor := ""
	for range internalImportPages {
		parts, err := v.api.Imports(v.ctx, &source, cursor, importsPerPage)
		if err != nil {
			return err
		}
		for _, part := range parts.Imports {
			if whole := byID[part.ID]; whole != nil {
				whole.Added -= part.Added
				whole.Withdrawn -= part.Withdrawn
				delete(byID, part.ID)
			}
		}
		cursor = parts.NextCursor
		if cursor == "" || len(byID) == 0 {
			break
		}
	}
	return nil
}
