package console

import (
	"net/http"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/claims/bookkeeping"
)

// This file takes internal sources out of what the API lists, because no page shows or counts them.

// internalRefusal answers the address of an internal source, or of one of its claims.
func internalRefusal() error {
	return &refusal{http.StatusNotFound, "This address leads to StemeDB's own notes on matched records, which the console does not show."}
}

// unlessInternal refuses an address in which a parameter names a predicate that only internal sources state.
func unlessInternal(parameter string, show pageFunc) pageFunc {
	return func(v *visit) (*page, error) {
		if slices.ContainsFunc(v.params[parameter], assertion.IsMatching) {
			return nil, internalRefusal()
		}
		return show(v)
	}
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
	for i := range found.Imports {
		found.Imports[i] = bookkeeping.ShownImport(found.Imports[i])
	}
	found.Imports = withoutOvertaken(found.Imports)
	return found, nil
}
