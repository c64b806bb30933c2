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
	err := a.eachStated(ctx, column, a.plan.Earliest(), func(claim *v1.Assertion) {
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

// addUnsets makes claims of the empty lists of a plain import.
func (a *adopter) addUnsets(rows []mapping.MappedRow) {
	if a.options.Edition != nil {
		return
	}

	for i := range rows {
		row := &rows[i]
		row.Claims, row.Nulls = append(row.Claims, row.EmptyLists...), row.Nulls-len(row.EmptyLists)
	}
}

// dropNeedlessUnsets takes those back whose source has never given a value, so that a file with many empty lists
// stores nothing for them. Rows with dates of their own keep theirs, since a later row may have an earlier value.
func (a *adopter) dropNeedlessUnsets(ctx context.Context, rows []mapping.MappedRow) error {
	if a.options.Edition != nil || a.plan.Dated() {
		return nil
	}

	for i := range rows {
		row := &rows[i]
		first := len(row.Claims) - len(row.EmptyLists)
		kept := row.Claims[:first]
		for _, u := range row.Claims[first:] {
			subjects, err := a.statedSubjects(ctx, sourceColumn{u.Claim.SourceHash, u.Claim.Predicate})
			if err != nil {
				return fmt.Errorf("look for earlier values of the column %s: %w", table.Name(u.Column), err)
			}

			if subjects[u.Claim.Subject] {
				kept = append(kept, u)
			} else {
				row.Nulls++
			}
		}
		row.Claims = kept
	}
	return nil
}

// statedSubjects returns those on which a column has stored claims. It reads them once.
func (a *adopter) statedSubjects(ctx context.Context, column sourceColumn) (map[string]bool, error) {
	if subjects, known := a.subjects[column]; known || a.earlier == nil {
		return subjects, nil
	}

	subjects := map[string]bool{}
	if err := a.eachStated(ctx, column, 1, func(claim *v1.Assertion) { subjects[claim.Subject] = true }); err != nil {
		return nil, err
	}

	if a.subjects == nil {
		a.subjects = map[sourceColumn]map[string]bool{}
	}
	a.subjects[column] = subjects
	return subjects, nil
}
