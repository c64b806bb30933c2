package console

import (
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// withoutOvertaken drops the staged editions whose sources have a later edition in the list. Such a stage is what a
// failed attempt has left. It can no longer be published, and the node lists it first until it expires.
func withoutOvertaken(imports []v1.Import) []v1.Import {
	edited := map[assertion.Hash]uint64{}
	for _, made := range imports {
		for _, s := range made.Sources {
			if s.Edition != nil && made.State == v1.ImportComplete {
				edited[s.SourceHash] = max(edited[s.SourceHash], s.Edition.LogIndex)
			}
		}
	}

	return slices.DeleteFunc(imports, func(made v1.Import) bool {
		overtakes := func(s v1.ImportSource) bool { return edited[s.SourceHash] > made.LogIndex }
		return made.State == v1.ImportStaged && slices.ContainsFunc(made.Sources, overtakes)
	})
}
