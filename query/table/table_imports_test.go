package table_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// A request for all subjects lists them from the claims of the sources, and one for the prefix * tests each entity.
func TestAnImportSelectsTheRowsOfItsSources(t *testing.T) {
	f := newFixture(t)
	random := rand.New(rand.NewPCG(1, 2))
	imports, rows := map[string]assertion.Hash{}, map[string][]string{}
	for i := range 120 {
		subject := fmt.Sprintf("%s/thing%03d", []string{"blue", "red"}[i/60], i)
		for _, source := range []string{"atlas", "census", "diary"} {
			if random.IntN(3) > 0 {
				continue
			}

			name := subject
			if source == "atlas" { // which knows it under another name
				name += "-old"
				f.Write(&assertion.Alias{Name: name, Canonical: subject})
			}

			claim := querytest.Says(name, "name", "by "+source, source)
			step := querytest.Importing(claim)
			f.Write(claim, step)
			if random.IntN(5) == 0 {
				f.Write(querytest.Undo(step))
				continue
			}
			imports[source], rows[source] = step.Import, append(rows[source], subject)
		}
	}

	for _, scope := range []string{"", "red/"} {
		f.Options.Scope = scope
		for _, sources := range [][]string{{"atlas"}, {"diary"}, {"atlas", "census"}} {
			var req table.TableRequest
			var want []string
			for _, source := range sources {
				req.Imports, want = append(req.Imports, imports[source]), append(want, rows[source]...)
			}
			want = slices.DeleteFunc(query.SortedSet(want), func(s string) bool { return !strings.HasPrefix(s, scope) })

			req.Filter = query.Under(scope, "")
			for _, req.Entities = range [][]string{nil, {scope + "*"}} {
				if got, _ := f.subjects(req); !slices.Equal(got, want) {
					t.Errorf("%q in %q with the entities %q has the rows\n%q, want\n%q", sources, scope, req.Entities, got, want)
				}
			}
		}
	}
}

func TestAnImportHasItsOwnColumnsAndEverybodysAnswers(t *testing.T) {
	f := newFixture(t)
	key := f.WriteRow("", "name", "atlas:1|name=Prague|river=Vltava", "census:7|name=Praha")
	var step *assertion.ImportStep
	for i := range 40 {
		claim := querytest.Says(fmt.Sprint("town", i), "name", "A town", "atlas")
		step = querytest.Importing(claim)
		f.Write(claim, step, querytest.Says(fmt.Sprint("lake", i), "depth", "deep", "survey"))
	}

	got := f.table(table.TableRequest{Imports: []assertion.Hash{step.Import}})
	if fmt.Sprint(got.Columns) != "[name river]" || len(got.Rows) != 41 {
		t.Fatalf("%d rows with the columns %q", len(got.Rows), got.Columns)
	}
	if row := got.Rows[0]; row.Subject != key || row.Cells["name"].Verdict != "tied" {
		t.Errorf("the matched row is %+v", row)
	}

	_, err := querytest.Try(f.Fixture, f.tables.Table, table.TableRequest{Imports: []assertion.Hash{{1}}})
	if !strings.Contains(fmt.Sprint(err), "there is no import 01") {
		t.Errorf("an unknown import gives %v", err)
	}
}
