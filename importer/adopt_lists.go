package importer

import (
	"context"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// completeLists marks the lists of a plain import as complete. A list that is stored for the same time without that
// mark, as by an edition, stays as it is. Importing its file again then adds nothing, and brings no retracted value back.
func (a *adopter) completeLists(ctx context.Context, rows []mapping.MappedRow) error {
	if a.options.Edition != nil {
		return nil
	}

	for _, row := range rows {
		for _, u := range row.Claims {
			if !u.WholeList {
				continue
			}

			stored, err := a.incompleteClaims(ctx, sourceColumn{u.Claim.SourceHash, u.Claim.Predicate})
			if err != nil {
				return fmt.Errorf("look for an earlier import of the column %s: %w", table.Name(u.Column), err)
			}
			if len(stored) > 0 && stored[u.Claim.ContentHash()] {
				continue
			}

			if err := mapping.MarkCompleteCell(u.Claim); err != nil {
				return err
			}
		}
	}
	return nil
}

// incompleteClaims returns the hashes of a column's stored claims that are not complete and may be the file's. It reads them once.
func (a *adopter) incompleteClaims(ctx context.Context, column sourceColumn) (map[assertion.Hash]bool, error) {
	if hashes, known := a.incomplete[column]; known || a.earlier == nil {
		return hashes, nil
	}

	hashes := map[assertion.Hash]bool{}
	err := a.eachStated(ctx, column, func(claim *v1.Assertion) {
		if !claim.Signed().Complete() {
			hashes[claim.Hash] = true
		}
	})
	if err != nil {
		return nil, err
	}

	if a.incomplete == nil {
		a.incomplete = map[sourceColumn]map[assertion.Hash]bool{}
	}
	a.incomplete[column] = hashes
	return hashes, nil
}
