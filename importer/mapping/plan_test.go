package mapping

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/table"
)

func TestAFileThatIsRewrittenAfterPlanningIsNoticed(t *testing.T) {
	path := filepath.Join(t.TempDir(), "flights.csv")
	if err := os.WriteFile(path, []byte(flights), 0o600); err != nil {
		t.Fatal(err)
	}
	in, err := OpenPath(t.Context(), path, "", table.Resources{})
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	plan, err := in.Plan(t.Context(), flightsMapping(), "")
	if err != nil {
		t.Fatal(err)
	}
	for content, want := range map[string]error{flights: nil, strings.Replace(flights, "8:00", "8:30", 1): errChanged} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := plan.Each(t.Context(), func(MappedRow) error { return nil }); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}

func TestAReadingInTheLocalZoneIsNotKept(t *testing.T) {
	for zone, want := range map[string]bool{"Asia/Tokyo": true, "Local": false} {
		m := flightsMapping()
		m.Timezone = zone
		plan, err := planOf(m, flights)
		if err != nil {
			t.Fatal(err)
		}
		plan.Basis = new(basis.ClusterLookup)
		if kept := plan.Reading(); (kept != nil) != want {
			t.Errorf("%s: %v", zone, kept)
		}
	}
}

func TestValuesAreNormalisedWhereTheyNeedIt(t *testing.T) {
	plan, err := planOf(flightsMapping(), "src,flight,dep,arr\naa,AA-1,e\u0301,用户\n")
	if err != nil || plan.Claims != 2 || plan.FirstClaims[0].Value() != "é" || plan.FirstClaims[1].Value() != "用户" {
		t.Fatalf("%+v, %v", plan, err)
	}
}
