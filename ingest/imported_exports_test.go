package ingest_test

import (
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestTheNewestImportedExportIsFound(t *testing.T) {
	f, writer := newFixture(t), with(assertion.RoleWrite, "")
	for _, file := range []v1.ImportedExport{{Database: "d", Index: 9}, {Database: "d", Index: 300}, {Database: "d", Index: 20}, {Database: "e", Index: 400}} {
		_, err := f.RecordExport(t.Context(), writer, file)
		f.must(err)
	}

	for role, unconfirmed := range map[assertion.Role]bool{assertion.RoleWrite: false, assertion.RoleAdmin: true} {
		answer, err := f.RecordExport(t.Context(), with(role, ""), v1.ImportedExport{Database: "d"})
		f.must(err)

		want := v1.EarlierExports{Index: 300, Unconfirmed: unconfirmed}
		if *answer.Earlier != want {
			t.Errorf("%s: got %+v", role, answer.Earlier)
		}
	}
}
