package bookkeeping

import (
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// ShownImport returns an import without its internal sources and their claims. One that has only matched records
// anew is left with a SourceCount of 0.
func ShownImport(made v1.Import) v1.Import {
	shown := made
	shown.Sources = slices.DeleteFunc(slices.Clone(made.Sources), func(s v1.ImportSource) bool { return IsSource(s.Name) })
	// The list also tells of an import that has no steps yet.
	shown.SourceCount -= max(made.Internal.SourceCount, len(made.Sources)-len(shown.Sources))
	shown.Added -= made.Internal.Added
	shown.Withdrawn -= made.Internal.Withdrawn
	shown.Internal = v1.ImportCounts{}
	return shown
}
