package table_test

import (
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/text/incomplete"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/costs"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/tabletest"
)

// countedLens counts the questions that it resolves.
type countedLens struct {
	lens.Lens
	runs *atomic.Int64
}

func (l countedLens) Resolve(in lens.Input) (*lens.Resolution, error) {
	l.runs.Add(1)
	return l.Lens.Resolve(in)
}

// flats has a rent for all but each tenth flat, a second opinion on the first, and a value in each further column.
func flats(t *testing.T, rows, columns int) *fixture {
	f := tracking(querytest.Empty(t))
	for i := range rows {
		var claims []assertion.Entry
		flat := fmt.Sprintf("flat/%03d", i)
		if i%10 != 9 {
			claims = append(claims, querytest.Rent(flat, float64(i), "agency", now))
		}
		for column := range columns - 1 {
			claims = append(claims, querytest.Rent(flat, 1, "agency", now, func(a *assertion.Assertion) { a.Predicate = fmt.Sprint("feature ", column) }))
		}
		f.Write(claims...)
	}

	f.Write(querytest.Rent("flat/000", 0, "tenant", now))
	return f
}

func TestCostOfASortedPage(t *testing.T) {
	const rows, page = 200, 5
	for _, columns := range []int{2, 8} {
		f := flats(t, rows, columns)
		var keys, runs, lone atomic.Int64
		f.Wrap = func(view query.View) query.View {
			view.(*index.View).CountKeys(&keys)
			return loneView{view, &lone}
		}

		var req table.TableRequest
		req.Lens, req.Sort, req.Descending, req.Window.Limit = countedLens{f.Lens("skeptic"), &runs}, "rent", true, page
		got := f.table(req)
		if got.Total != rows || got.Rows[0].Subject != "flat/198" || runs.Load() != 1 {
			t.Errorf("with %d columns, the page has %+v, and the lens ran %d times instead of once", columns, got, runs.Load())
		}

		if most := int64(rows*9/10 + page*columns); lone.Load() > most {
			t.Errorf("with %d columns, %d claims were read, but the order and the page need only %d", columns, lone.Load(), most)
		}

		if columns == 2 { // the keys of further columns are stepped over, where that is cheaper than a seek
			costs.Check(t, "a row that is sorted for a page", costs.KeysRead, float64(keys.Load())/rows)
		}
	}
}

// cutView reads only the newest claim of a question.
type cutView struct{ query.View }

func (v cutView) Fork() io.Closer { return cutView{v.View.Fork().(query.View)} }

func (v cutView) Claims(f assertion.Filter, _, scan int) ([]*assertion.Claim, int, bool, error) {
	return v.View.Claims(f, 1, scan)
}

func TestATableIsMarkedIfATruncatedAnswerSelectsOrSortsIt(t *testing.T) {
	f := flats(t, 3, 2)
	f.Wrap = func(view query.View) query.View { return cutView{view} }
	for name, c := range map[string]struct {
		where  []string
		sort   string
		marked bool
	}{"neither": {}, "a condition": {where: []string{"rent>=0"}, marked: true}, "the order": {sort: "rent", marked: true}} {
		var req table.TableRequest
		req.Filter.MinConfidence = 0.1 // so that claims are scanned
		req.Show, req.Where, req.Sort = []string{"feature 0"}, c.where, c.sort

		end := tabletest.Read(f.Fixture, f.tables, req).TableEnd
		if slices.Contains(incomplete.Own(end), incomplete.TruncatedCells) != c.marked {
			t.Errorf("%s: the notes are %q", name, end.Notes)
		}
	}
}
