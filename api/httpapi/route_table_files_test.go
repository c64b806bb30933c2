package httpapi_test

import (
	"bytes"
	"context"
	"encoding/csv"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"
	"github.com/xuri/excelize/v2"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestTableComesAsAFile(t *testing.T) {
	f := drugs(newFixture(t))
	const page = "/v1/table?show=dose&sort=-dose&limit=1&verdicts=true&format="
	bodies := map[string][]byte{}
	for format, media := range map[string]string{"csv": "text/csv; charset=utf-8", "parquet": v1.MediaParquet, "xlsx": v1.MediaXLSX} {
		w := f.get(page + format)
		header := w.Result().Header
		prints(t, format, []any{w.Code, header.Get("Content-Type"), header.Get(v1.HeaderTotal), header.Get(v1.HeaderNextCursor)}, "[200 "+media+" 2 1]")
		bodies[format] = w.Body.Bytes()
	}
	prints(t, "csv", string(bodies["csv"]), "subject,dose,dose.verdict\nOrlistat,120,single_source\n")
	type row struct {
		Subject string  `parquet:"subject,optional"`
		Dose    float64 `parquet:"dose,optional"`
	}
	rows, err := parquet.Read[row](bytes.NewReader(bodies["parquet"]), int64(len(bodies["parquet"])))
	prints(t, "parquet", fmt.Sprint(rows, err), "[{Orlistat 120}] <nil>")
	book, err := excelize.OpenReader(bytes.NewReader(bodies["xlsx"]))
	if err != nil {
		t.Fatal(err)
	}
	cells, err := book.GetRows("Sheet1")
	prints(t, "xlsx", fmt.Sprint(cells, err), "[[subject dose dose.verdict] [Orlistat 120 single_source]] <nil>")

	w := f.get("/v1/table?format=csv&show=gr%C3%B6%C3%9Fe&with=answers")
	prints(t, "no rows", w.Body.String()+w.Header().Get(v1.HeaderNote), "subject,größe,größe.sources\n"+`"no claim with the predicate \"gr\u00f6\u00dfe\" was found; check its spelling"`)
	refused(t, f.get("/v1/table?format=pdf"), http.StatusBadRequest, v1.CodeInvalidParameter)
	for i := range 9 {
		f.record(fact("essay", "parts", fmt.Sprint(i, strings.Repeat("x", 4000))))
	}
	f.record(&assertion.Schema{Name: "parts", Values: assertion.ValuesMany})
	refused(t, f.get("/v1/table?format=xlsx"), http.StatusBadRequest, v1.CodeInvalidParameter)
}

// interrupting ends a request when the first piece of its answer is sent.
type interrupting struct {
	*httptest.ResponseRecorder
	cancel func()
}

func (w interrupting) Write(b []byte) (int, error) {
	w.cancel()
	return w.ResponseRecorder.Write(b)
}

func TestALongCSVTableIsWholeRefusedOrCutOff(t *testing.T) {
	f := newFixture(t)
	var entries []assertion.Entry
	for i := range 1600 {
		entries = append(entries, fact(fmt.Sprintf("peak-%04d", i), "route", strings.Repeat("up ", 150)))
	}
	f.record(entries...)
	held := f.get("/v1/table?format=csv")
	whole := f.get("/v1/table?format=csv&strict=false")
	prints(t, "held", []any{held.Body.String() == whole.Body.String(), held.Result().Header.Get(v1.HeaderTotal)}, "[true 1600]")

	rows, err := csv.NewReader(whole.Body).ReadAll()
	prints(t, "whole", []any{len(rows), err, whole.Result().Trailer.Get(v1.HeaderTotal)}, "[1601 <nil> 1600]")

	f.record(&assertion.Schema{Name: "rank", Type: assertion.TypeInteger, Values: assertion.ValuesOne}, fact("peak-1599", "rank", "last"))
	refused(t, f.get("/v1/table?format=csv&strict=true"), http.StatusBadRequest, v1.CodeInvalidParameter)

	ctx, cancel := context.WithCancel(t.Context())
	w := interrupting{httptest.NewRecorder(), cancel}
	defer func() {
		cut := recover()
		if _, err := csv.NewReader(w.Body).ReadAll(); cut != http.ErrAbortHandler || err == nil {
			t.Errorf("the handler ended with %v, and a parser says %v", cut, err)
		}
	}()
	f.server.ServeHTTP(w, httptest.NewRequestWithContext(ctx, http.MethodGet, "http://localhost/v1/table?format=csv&strict=false", nil))
}

func TestVerdictsKeepToTheScopeOfAKey(t *testing.T) {
	f := drugs(guarded(t))
	counts := func(key, query string) string {
		got := read[v1.VerdictsResponse](t, f.do(http.MethodGet, "/v1/verdicts?"+query, "", key), http.StatusOK)
		return text(t, got.Counts) + text(t, got.Predicates)
	}
	all := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly}).Secret
	scoped := "X-API-Key: " + f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "Orli"}).Secret
	if got := counts(scoped, ""); got != counts(all, "subject=Orli") || got == counts(all, "") {
		t.Errorf("a key with a scope gets %s", got)
	}
	refused(t, f.do(http.MethodGet, "/v1/verdicts?subject=S", "", scoped), http.StatusForbidden, v1.CodeOutOfScope)
	page := read[v1.VerdictsResponse](t, f.do(http.MethodGet, "/v1/verdicts?limit=1&cursor=2", "", all), http.StatusOK)
	prints(t, "a page", []any{len(page.Predicates), page.Predicates[0].Predicate, page.Predicates[0].Counts.Total, page.NextCursor}, "[1 dose 2 3]")
}

func TestATableFileCanBeStrictAndExact(t *testing.T) {
	f := newFixture(t)
	f.record(&assertion.Schema{Name: "floors", Type: assertion.TypeInteger, Values: assertion.ValuesOne}, fact("@mill", "floors", "2.5"))
	w := f.get("/v1/table?format=csv")
	notes := w.Header().Values(v1.HeaderNote)
	prints(t, "guarded", []any{w.Body.String(), len(notes), strings.Contains(fmt.Sprint(notes), "apostrophe")}, "[subject,floors\n'@mill,2.5\n 2 true]")
	prints(t, "exact", f.get("/v1/table?format=csv&exact_csv=true").Body.String(), "subject,floors\n@mill,2.5\n")
	refused(t, f.get("/v1/table?format=csv&strict=true"), http.StatusBadRequest, v1.CodeInvalidParameter)

	for format, want := range map[string]string{"parquet": "[400 true 200]", "xlsx": "[200 false 200]"} {
		misfit := f.get("/v1/table?format=" + format)
		prints(t, format, []any{misfit.Code, strings.Contains(misfit.Body.String(), "CSV"), f.get("/v1/table?strict=false&format=" + format).Code}, want)
	}
}

func TestDatesWithTimesBecomeTimestamps(t *testing.T) {
	f := newFixture(t)
	f.record(&assertion.Schema{Name: "sailed", Type: assertion.TypeDate, Values: assertion.ValuesOne},
		fact("ark", "sailed", "2024-03-05"), fact("brig", "sailed", "2024-03-05T23:30:00.25-02:00"))

	type row struct {
		Sailed int64 `parquet:"sailed,optional,timestamp(microsecond)"`
	}
	body := f.get("/v1/table?format=parquet").Body.Bytes()
	rows, err := parquet.Read[row](bytes.NewReader(body), int64(len(body)))
	prints(t, "parquet", fmt.Sprint(rows, err), "[{1709596800000000} {1709688600250000}] <nil>")

	book, err := excelize.OpenReader(f.get("/v1/table?format=xlsx").Body)
	if err != nil {
		t.Fatal(err)
	}
	cells, err := book.GetRows("Sheet1")
	prints(t, "xlsx", fmt.Sprint(cells, err), "[[subject sailed] [ark 2024-03-05] [brig 2024-03-06 01:30:00]] <nil>")
}
