package imported_test

import (
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/claims/imported"
)

func TestAnAdministratorReliesOnlyOnAdministrators(t *testing.T) {
	for forAdmin, want := range map[bool]uint64{true: 10, false: 20} {
		s := imported.Search{File: v1.ImportedExport{Database: "d", Subject: "ward/bed"}, ForAdmin: forAdmin}
		s.Note(imported.Event(v1.ImportedExport{Database: "d", Index: 20, Subject: "ward/*"}, false))
		s.Note(imported.Event(v1.ImportedExport{Database: "d", Index: 10}, true))
		s.Note(imported.Event(v1.ImportedExport{Database: "d", Index: 30, Subject: "ward/*", Refresh: true}, true))
		s.Note(imported.Event(v1.ImportedExport{Database: "d", Index: 40, Subject: "yard/*"}, true))
		s.Note(imported.Event(v1.ImportedExport{Database: "other", Index: 50}, true))

		if s.Found.Index != want {
			t.Errorf("for an administrator: %t: the index is %d, want %d", forAdmin, s.Found.Index, want)
		}
	}
}
