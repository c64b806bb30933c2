package agents

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestAnImportCountsWhatWasRefusedOrQuarantined(t *testing.T) {
	var out strings.Builder
	sayImported(&out, map[v1.Status]int{v1.StatusCreated: 3, v1.StatusRefused: 2, v1.StatusQuarantined: 1})
	want := "Imported 3 claims.\nThe cluster has refused 2 claims.\nThe cluster has put 1 claim in quarantine.\n"
	if out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}
}
