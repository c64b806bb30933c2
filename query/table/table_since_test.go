package table_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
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

func TestACellEndsWithItsDecision(t *testing.T) {
	f := tracking(querytest.Empty(t))
	f.Write(&assertion.Schema{Name: "owner", Type: assertion.TypeEntity, Values: assertion.ValuesOne})
	f.Write(querytest.Offer("barn", "owner", assertion.Reference("ann"), "lease", ""), querytest.Says("barn", "state", "let", "lease"))
	f.Write(&assertion.Settlement{Subject: "barn", Predicate: "state", Value: new(assertion.Text("sold")), ValidUntil: now + 500, Reason: "a test"},
		&assertion.Settlement{Subject: "ann", Predicate: "town", Value: new(assertion.Text("Ely")), ValidUntil: now + 900, Reason: "a test"})

	req := table.TableRequest{}
	req.Filter, req.Show = query.Under("barn", ""), []string{"state", "owner", "owner.town"}
	for at, want := range map[uint64][3]uint64{now + 499: {now + 500, 0, now + 900}, now + 500: {0, 0, now + 900}} {
		f.Options.At = at
		cells := f.table(req).Rows[0].Cells
		for i, column := range req.Show {
			if got := cells[column].ValidUntil; got != want[i] {
				t.Errorf("at %d, %s is valid until %d, want %d", at, column, got, want[i])
			}
		}
	}
}

func TestAHopHasTheLaterSinceAndTheEarlierEnd(t *testing.T) {
	f := tracking(querytest.Empty(t))
	until := func(end uint64) string {
		return fmt.Sprintf(`{"valid_until":%q}`, time.Unix(int64(end), 0).UTC().Format(time.RFC3339))
	}
	f.Write(&assertion.Schema{Name: "owner", Type: assertion.TypeEntity, Values: assertion.ValuesOne})
	f.Write(querytest.Offer("barn", "owner", assertion.Reference("ann"), "lease", until(now+100)))
	f.Write(querytest.Offer("ann", "town", assertion.Text("Ely"), "lease", until(now+200)))
	f.Write(querytest.Offer("loft", "owner", assertion.Reference("ann"), "lease", ""))
	f.Options.At = f.Store.Clock

	want := map[string]v1.Held{"barn": {Since: now + 20, ValidUntil: now + 100}, "loft": {Since: now + 30, ValidUntil: now + 200}}
	req := table.TableRequest{Answers: true}
	req.Filter, req.Lens, req.Since = query.Under("", ""), query.ParsedDefaultLens, true
	req.Where, req.Show, req.Window = []string{"owner.town"}, []string{"owner.town"}, paging.Window{Limit: 100}

	rows := f.table(req).Rows
	found, err := query.Run(impatient{f.Context()}, f.Engine, f.Options, find.Find, req.FindRequest)
	if err != nil {
		t.Fatal(err)
	}
	if len(rows) != len(want) || len(found.Response.Matches) != len(want) {
		t.Fatalf("the table has %d rows, and find %d matches", len(rows), len(found.Response.Matches))
	}

	for _, row := range rows {
		if cell, held := row.Cells["owner.town"], want[row.Subject]; cell.Held != held || cell.Answer.Held != held {
			t.Errorf("the cell of %s is %+v, want %+v", row.Subject, cell, held)
		}
	}
	for _, match := range found.Response.Matches {
		if got := match.Answers[0].Held; got != want[match.Subject] {
			t.Errorf("find has %+v for %s, want %+v", got, match.Subject, want[match.Subject])
		}
	}
}
