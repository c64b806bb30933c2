package console

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
)

// changesField is the hidden field with the digest of an edition's preview.
const changesField = "changes"

// changedCells has a digest for each cell that an edition would change, also if its preview does not list it.
type changedCells struct{ cells []string }

// collectChanges listens to the comparison that is made with some options. A plain import makes none.
func collectChanges(o importer.Options) *changedCells {
	changes := new(changedCells)
	if o.Edition != nil {
		o.Edition.OnChange = changes.add
	}
	return changes
}

// add leaves out the period, because "3 days ago" is another time in each request.
func (e *changedCells) add(c compare.Change) {
	e.cells = append(e.cells, digest(string(c.Kind), c.Source, c.Subject, c.Predicate, c.Before, c.After))
}

func (e *changedCells) digest() string {
	slices.Sort(e.cells)
	return digest(e.cells...)
}

// check refuses an edition that would make other changes than the preview in its form.
func (e *changedCells) check(form *importForm) error {
	if shown := form.Get(changesField); shown == "" || shown == e.digest() {
		return nil
	}
	return &refusal{http.StatusConflict, "Nothing was signed, because the edition would make other changes by now. Check them first."}
}
