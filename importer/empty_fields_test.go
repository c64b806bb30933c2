package importer

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/importer/compare"
)

func TestEmptyingAFieldOfManyRecordsNeedsConsent(t *testing.T) {
	records := func(withField int) string {
		var all strings.Builder
		for i := range 10 {
			field := ""
			if i < withField {
				field = `,"w":2`
			}
			fmt.Fprintf(&all, `{"id":"s%d","v":1%s} `, i, field)
		}
		return all.String()
	}
	u := newUser(t)
	u.header, u.mapping.ValueColumns = "", []string{"v", "w"}

	u.run(records(5))
	if removed := u.run(records(0)).Edition.Removed; removed != 5 {
		t.Errorf("%d values were removed", removed)
	}
	u.run(records(0) + `{"id":"new","v":1}`)

	u.run(records(6))
	_, err := u.try(records(0))
	u.expectError(err, ErrNoEdition, "no record has w, which would retract 6 values")

	u.options.Edition.Consents = []compare.Consent{compare.AllowRemovals}
	u.run(records(0))
}
