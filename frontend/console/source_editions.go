package console

import (
	"cmp"
	"errors"
	"net/http"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const (
	editionsPerPage = 10
	// changesShown is how many added claims of an edition are listed, and how many withdrawn ones.
	changesShown = 20
)

// editionsView lists the imports of one source, of which some have made an edition.
type editionsView struct {
	Rows []editionRow
	Next string
	// Opened is the import whose claims are listed, if any.
	Opened *editionChanges
}

type editionRow struct {
	v1.Import
	// Edition is nil if the import has only added claims.
	Edition *v1.ImportStep
	By      *agent
	Changes string
}

type editionChanges struct {
	editionRow
	New, Gone []claimRow
}

func (v *visit) editions(source assertion.Hash) (*editionsView, error) {
	found, err := v.api.Imports(v.ctx, &source, v.Param("editions"), editionsPerPage)
	if err != nil {
		return nil, err
	}
	view := &editionsView{}
	if found.NextCursor != "" {
		view.Next = v.With("editions", found.NextCursor, "import", "") + "#editions"
	}
	for i := range found.Imports {
		row := editionRow{Import: found.Imports[i], Changes: v.With("import", found.Imports[i].ID.String()) + "#changes"}
		for _, s := range row.Sources {
			row.Edition, row.By = s.Edition, v.author(s.AgentID, source)
		}
		view.Rows = append(view.Rows, row)
		if row.ID.String() == v.Param("import") {
			if view.Opened, err = v.editionChanges(source, row); err != nil {
				return nil, err
			}
		}
	}
	return view, nil
}

// editionChanges reads the first claims that an import has added to a source, and withdrawn from it.
func (v *visit) editionChanges(source assertion.Hash, row editionRow) (*editionChanges, error) {
	var added, gone []assertion.Hash
	for step, err := range v.api.ImportStepsOn(v.ctx, row.ID, &source) {
		if err != nil {
			return nil, err
		}
		switch step.Action {
		case assertion.ImportAdded, assertion.ImportRestored:
			added = append(added, first(changesShown-len(added), step.Hashes)...)
		case assertion.ImportGone:
			if row.Edition != nil && slices.Contains(row.Edition.Hashes, step.Hash) {
				gone = append(gone, first(changesShown-len(gone), step.Hashes)...)
			}
		case assertion.ImportRepeated, assertion.ImportEdition, assertion.ImportUndo:
		}
		if len(added) >= min(changesShown, row.Added) && len(gone) >= min(changesShown, row.Withdrawn) {
			break
		}
	}
	changes := &editionChanges{editionRow: row}
	var err error
	if changes.New, err = v.claimsByHash(added); err == nil {
		changes.Gone, err = v.claimsByHash(gone)
	}
	return changes, err
}

// claimsByHash leaves out claims that were erased, or never stored: a step can list any hash.
func (v *visit) claimsByHash(hashes []assertion.Hash) (rows []claimRow, _ error) {
	for _, hash := range hashes {
		found, err := v.api.Get(v.ctx, hash, v.consistency())
		if e, ok := errors.AsType[*client.Error](err); ok && (e.Status == http.StatusGone || e.Status == http.StatusNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		if !v.isInternal(&found.Assertion) {
			rows = append(rows, v.claimRow(&found.Assertion))
		}
	}
	showUnderRows(v, rows, questionOfClaim)
	slices.SortFunc(rows, func(a, b claimRow) int {
		return cmp.Or(cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Predicate, b.Predicate))
	})
	return rows, nil
}
