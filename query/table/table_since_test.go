package table_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestCellsSayForWhatTimeTheyHold(t *testing.T) {
	f := tracking(querytest.Empty(t))
	until := func(value, source string, end uint64) *assertion.Assertion {
		period := fmt.Sprintf(`{"valid_until":%q}`, time.Unix(int64(end), 0).UTC().Format(time.RFC3339))
		return querytest.Offer("loft", "state", assertion.Text(value), source, period)
	}
	f.Write(querytest.Says("barn", "state", "let", "lease"), until("let", "lease", now+100))
	f.Write(until("let", "advert", now+200), querytest.Says("barn", "roof", "slate", "lease"))
	f.Write(querytest.Offer("barn", "state", assertion.Text("let"), "advert", `{"valid_until":"2040"}`))

	want := map[string]v1.Held{"barn state": {Since: now}, "barn roof": {Since: now + 10}, "loft state": {Since: now, ValidUntil: now + 200}}
	for _, since := range []bool{true, false} {
		req := table.TableRequest{Answers: true}
		req.Since = since

		cells := 0
		for _, row := range f.table(req).Rows {
			for predicate, cell := range row.Cells {
				held := want[row.Subject+" "+predicate]
				if !since {
					held.Since = 0
				}
				if cell.Held != held || cell.Answer.Held != held {
					t.Errorf("%s %s has %+v, and its answer %+v, want %+v", row.Subject, predicate, cell.Held, cell.Answer.Held, held)
				}
				cells++
			}
		}
		if cells != len(want) {
			t.Errorf("the table has %d cells", cells)
		}
	}
}
