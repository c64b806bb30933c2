package basis

import (
	"context"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// ImportsPerPage is how many imports are read at once. The latest edition is nearly always among the first.
const ImportsPerPage = 20

// ImportLister lists imports, as client.Client does.
type ImportLister interface {
	Imports(ctx context.Context, source *assertion.Hash, cursor string, limit int) (*v1.ImportsResponse, error)
}

// EachImport visits the imports of a source, or all if it is nil, newest first, until visit returns false or
// an error. It returns the hash of the source's current edition, as it was when the first import was read.
func EachImport(ctx context.Context, node ImportLister, source *assertion.Hash, visit func(*v1.Import) (bool, error)) (edition assertion.Hash, _ error) {
	for cursor := ""; ; {
		page, err := node.Imports(ctx, source, cursor, ImportsPerPage)
		if err != nil {
			return edition, err
		}
		if cursor == "" {
			edition = page.Edition
		}
		for i := range page.Imports {
			if more, err := visit(&page.Imports[i]); !more || err != nil {
				return edition, err
			}
		}
		if page.NextCursor == "" {
			return edition, nil
		}
		cursor = page.NextCursor
	}
}

// LatestImport returns the latest import of a source that was not undone, or nil.
func LatestImport(ctx context.Context, node ImportLister, source assertion.Hash) (latest *v1.Import, _ error) {
	_, err := EachImport(ctx, node, &source, func(made *v1.Import) (bool, error) {
		if made.State != v1.ImportUndone {
			latest = made
		}
		return latest == nil, nil
	})
	return latest, err
}

// LatestEdition is like LatestImport, but passes over plain imports. It also returns the hash of that edition.
func LatestEdition(ctx context.Context, node ImportLister, source assertion.Hash) (latest *v1.Import, edition assertion.Hash, err error) {
	edition, err = EachImport(ctx, node, &source, func(made *v1.Import) (bool, error) {
		if made.State != v1.ImportUndone && made.Sources[0].Edition != nil {
			latest = made
		}
		return latest == nil, nil
	})
	return latest, edition, err
}
