package httpapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

type table struct {
	v1.TableEnd
	columns, subjects []string
	rows              map[string]map[string]v1.TableCell
}

func tableOf(f *fixture, query string, headers ...string) table {
	f.t.Helper()
	w, got := f.do(http.MethodGet, "/v1/table?"+query, "", headers...), table{rows: map[string]map[string]v1.TableCell{}}
	for lines := json.NewDecoder(w.Body); ; {
		var line v1.TableLine
		switch err := lines.Decode(&line); {
		case err != nil || line.Error != "" || w.Code != http.StatusOK:
			f.t.Fatalf("%s: status %d, %v, %s", query, w.Code, err, line.Error)
		case line.Header != nil:
			for _, c := range line.Header.Columns {
				got.columns = append(got.columns, c.Predicate)
			}
		case line.Row != nil:
			got.subjects, got.rows[line.Row.Subject] = append(got.subjects, line.Row.Subject), line.Row.Cells
		case line.End != nil:
			got.TableEnd = *line.End
			return got
		}
	}
}

func TestTableHasTheAnswersOfEachEntity(t *testing.T) {
	f := drugs(newFixture(t))
	f.record(&assertion.Settlement{Subject: "Aspirin", Predicate: "price", Value: new(assertion.Number(3)), Reason: "counted"},
		fact("Liraglutide", "price", 5), fact("Liraglutide", "price", 7))
	got := tableOf(f, "with=answers")
	prints(t, "rows", got.subjects, "[Aspirin Liraglutide Metformin Orlistat Semaglutide Semaglutide:oral]")
	prints(t, "columns", got.columns, "[approved dc:source dose generic nausea_rate price successor treats]")
	for subject, cells := range got.rows {
		for _, predicate := range got.columns {
			alone := fetched[v1.AnswerResponse](f, "/v1/answer?subject="+subject+"&predicate="+predicate).Answer
			if cell, ok := cells[predicate]; ok != (alone.Verdict != v1.VerdictNone) || ok && text(t, cell.Answer) != text(t, alone) {
				t.Errorf("%s %s: %s, but asked alone %s", subject, predicate, text(t, cell), text(t, alone))
			}
		}
	}
	got = tableOf(f, "with=sources")
	for question, want := range map[string]string{
		"Aspirin price": "float64 3 settled 0", "Semaglutide price": "float64 900 single_source 1", "Orlistat dose": "float64 120 single_source 1",
		"Orlistat nausea_rate": "float64 8 single_source 1", "Orlistat generic": "bool true single_source 1",
		"Liraglutide nausea_rate": "string 18-40 % single_source 1",
	} {
		subject, predicate, _ := strings.Cut(question, " ")
		cell := got.rows[subject][predicate]
		prints(t, question, fmt.Sprintf("%T %[1]v %s %d", cell.Value, cell.Verdict, len(cell.Sources)), want)
	}
	tie := got.rows["Liraglutide"]["price"]
	prints(t, "a list and a tie", fmt.Sprintf("%T %T %s", got.rows["Semaglutide"]["treats"].Value, tie.Value, tie.Verdict), "[]interface {} float64 tied")
	prints(t, "notes", got.Notes, `[cells that do not fit the type number of the column "nausea_rate": 1, such as "18-40 %" of "Liraglutide"; `+
		"Parquet, SQL and DataFrames need strict=false, and then leave them out 1 cell is tied, and holds the first of its values]")
}

func TestTableSelectsAsFindDoes(t *testing.T) {
	f := drugs(newFixture(t))
	for query, want := range findCases {
		if strings.HasPrefix(query, "where") {
			prints(t, query, tableOf(f, query).subjects, want)
		}
	}
	for query, want := range map[string]string{
		"limit=2":                        "[Liraglutide Metformin] 5 2",
		"limit=2&cursor=4":               "[Semaglutide:oral] 5 ",
		"sort=-dose&limit=3":             "[Orlistat Semaglutide:oral Liraglutide] 5 3",
		"show=dose":                      "[Orlistat Semaglutide:oral] 2 ",
		"subject=Semaglutide&exact=true": "[Semaglutide] 1 ",
		"subject=Oz&aliases=false":       "[Ozempic] 1 ",
		"as_of=@1000":                    "[] 0 ",
	} {
		got := tableOf(f, query)
		prints(t, query, fmt.Sprintf("%v %d %s", got.subjects, got.Total, got.NextCursor), want)
	}
	prints(t, "a typing error", tableOf(f, "show=prize").Notes[0], `no claim with the predicate "prize" was found; check its spelling`)
	for _, query := range []string{"where=price<low", "limit=0", "with=all", "sort=-"} {
		refused(t, f.get("/v1/table?"+query), http.StatusBadRequest, v1.CodeInvalidParameter)
	}
}

func TestTableKeepsToTheScopeOfAKey(t *testing.T) {
	f := drugs(guarded(t))
	key := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "Sema"}).Secret
	got := tableOf(f, "", key)
	prints(t, "in scope", fmt.Sprint(got.subjects, got.columns), "[Semaglutide Semaglutide:oral] [approved dose nausea_rate treats]")
	for _, query := range []string{"subject=O", "subject=Ozempic&exact=true"} {
		refused(t, f.do(http.MethodGet, "/v1/table?"+query, "", key), http.StatusForbidden, v1.CodeOutOfScope)
	}
}

func TestAListContinuesAfterAName(t *testing.T) {
	f := newFixture(t)
	for _, subject := range []string{"a", "b & é", "c"} {
		f.put(signed(claim(func(a *assertion.Assertion) { a.Subject = subject }), "x"))
	}

	after := f.get("/v1/table?limit=2&format=csv").Header().Get(v1.HeaderNextAfter)
	rest := tableOf(f, "limit=2&after="+after)
	prints(t, "the table", []any{rest.subjects, rest.Total, rest.NextCursor + rest.NextAfter}, "[[c] 1 ]")
	found := read[v1.FindResponse](t, f.get("/v1/find?where=nausea_rate&limit=1&after=a"), http.StatusOK)
	prints(t, "find", []any{found.Total, found.NextCursor, found.NextAfter}, "[2 1 b & é]")

	for _, refused := range []string{"after=", "after=%00", "after=%ff", "after=a&sort=nausea_rate", "after=a&sort=stemedb:label", "after=" + strings.Repeat("x", assertion.MaxNameBytes+1)} {
		for _, route := range []string{"/v1/table?", "/v1/find?where=nausea_rate&"} {
			if problem := read[v1.Problem](t, f.get(route+refused), http.StatusBadRequest); problem.Field != "after" {
				t.Errorf("%.60s: %+v", route+refused, problem)
			}
		}
	}
}
