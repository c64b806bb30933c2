package bookkeeping

import (
	"reflect"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestAnImportIsShownWithoutItsInternalSources(t *testing.T) {
	listed := []v1.ImportSource{{Name: assertion.MatchesOf + "atlas"}, {Name: "atlas"}}
	for name, tc := range map[string]struct{ made, want v1.Import }{
		"more sources than are listed": {
			v1.Import{Added: 90, Withdrawn: 5, SourceCount: 30, Sources: listed, Internal: v1.ImportCounts{Added: 40, Withdrawn: 2, SourceCount: 15}},
			v1.Import{Added: 50, Withdrawn: 3, SourceCount: 15, Sources: []v1.ImportSource{{Name: "atlas"}}},
		},
		"no internal counts": {
			v1.Import{Added: 9, SourceCount: 2, Sources: listed},
			v1.Import{Added: 9, SourceCount: 1, Sources: []v1.ImportSource{{Name: "atlas"}}},
		},
	} {
		if got := ShownImport(tc.made); !reflect.DeepEqual(got, tc.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}
	if !IsSource(listed[0].Name) {
		t.Errorf("the given list was changed to %+v", listed)
	}
}
