package tableview

import (
	"slices"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestTheOrderOfColumnsIsPiecedTogetherFromRows(t *testing.T) {
	// A log has its entries between semicolons, and a row is its subject followed by its predicates.
	for log, want := range map[string]string{
		"":                                    "",
		"a z y x":                             "z y x",
		"a name lat lon, b code name":         "code name lat lon",
		"a z x w, b z y, c y x":               "z y x w",
		"a z tags tags x":                     "z tags x",
		"a y x; a z; b z y":                   "z y x",
		"a z y x, b x y":                      "z y x",
		"a one two; b two one":                "two one",
		"a name lat lon; a lat; b name, c id": "name lat lon id",
	} {
		var claims []v1.Assertion
		for index, entry := range strings.Split(log, ";") {
			for row := range strings.SplitSeq(entry, ",") {
				subject, predicates, _ := strings.Cut(strings.TrimSpace(row), " ")
				for predicate := range strings.FieldsSeq(predicates) {
					var claim v1.Assertion
					claim.Subject, claim.Predicate, claim.LogIndex = subject, predicate, uint64(index)
					claims = append(claims, claim)
				}
			}
		}
		slices.Reverse(claims)
		if got := strings.Join(ColumnOrder(claims), " "); got != want {
			t.Errorf("%s: got %q, want %q", log, got, want)
		}
	}
}
