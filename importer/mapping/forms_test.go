package mapping

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
)

// statements renders the claims and refusals of a plan.
func statements(t *testing.T, plan *Plan) (all []string) {
	t.Helper()
	err := plan.Each(t.Context(), func(row MappedRow) error {
		for _, u := range row.Claims {
			c := u.Claim
			all = append(all, fmt.Sprintf("%s|%s|%s %s|%s|%.10s", c.Subject, c.Predicate, c.Object.Kind(), c.Object, u.Source, formatTime(c.Timestamp)))
		}
		for _, refusal := range row.Refusals {
			all = append(all, refusal.String())
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// form is one way to save a table.
type form struct{ encoding, separator, lineEnd, quoting, dateLayout, number string }

var encodings = map[string]encoding.Encoding{
	"utf-8": unicode.UTF8, "utf-8 with mark": unicode.UTF8BOM, "windows-1252": charmap.Windows1252,
	"utf-16le with mark": unicode.UTF16(unicode.LittleEndian, unicode.UseBOM),
	"utf-16be":           unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
}

func allForms() []form {
	forms := []form{{}}
	vary := func(field func(*form) *string, values ...string) {
		var product []form
		for _, f := range forms {
			for _, *field(&f) = range values {
				product = append(product, f)
			}
		}
		forms = product
	}
	vary(func(f *form) *string { return &f.encoding }, slices.Sorted(maps.Keys(encodings))...)
	vary(func(f *form) *string { return &f.separator }, ",", ";", "\t", "|")
	vary(func(f *form) *string { return &f.lineEnd }, "\n", "\r\n", "\r")
	vary(func(f *form) *string { return &f.quoting }, "minimal", "all", "backslash")
	vary(func(f *form) *string { return &f.dateLayout }, time.DateOnly, "20060102", "02.01.2006", "1/2/2006 3:04 PM", "2 Jan 2006", "02/01/06")
	vary(func(f *form) *string { return &f.number }, "1234.5", "1234,5", "1,234.50", "1.234,5", "1\u00a0234,5")
	return forms
}

func (f form) save() (string, error) {
	date := func(day int) string { return time.Date(2024, 3, day, 0, 0, 0, 0, time.UTC).Format(f.dateLayout) }
	var text strings.Builder
	for _, cells := range [][]string{
		{"lake", "level", "remark", "office", "measured"},
		{"Müritz", f.number, `calm; "clear", cold`, "Güstrow", date(4)},
		{"Léman", "-7", "two" + f.lineEnd + "lines", "Genève", date(25)},
		{"Ness", "NA", "007", "Genève", date(5)},
	} {
		for i, cell := range cells {
			if f.quoting == "backslash" {
				cells[i] = `"` + strings.ReplaceAll(cell, `"`, `\"`) + `"`
			} else if f.quoting == "all" || strings.ContainsAny(cell, f.separator+"\"\r\n") {
				cells[i] = `"` + strings.ReplaceAll(cell, `"`, `""`) + `"`
			}
		}
		text.WriteString(strings.Join(cells, f.separator) + f.lineEnd)
	}
	return encodings[f.encoding].NewEncoder().String(text.String())
}

func TestEveryFormGivesTheSameClaims(t *testing.T) {
	want := []string{
		"Müritz|level|Number 1234.5|Güstrow|2024-03-04", `Müritz|remark|Text calm; "clear", cold|Güstrow|2024-03-04`,
		"Léman|level|Number -7|Genève|2024-03-25", "Léman|remark|Text two\nlines|Genève|2024-03-25",
		"Ness|remark|Text 007|Genève|2024-03-05",
	}
	// Every seventh of the 5,400 forms is enough to have each combination of any three choices.
	for forms := range slices.Chunk(allForms(), 7) {
		f := forms[0]
		content, err := f.save()
		if err != nil {
			t.Fatal(err)
		}
		m := Mapping{SubjectColumn: "lake", ValueColumns: []string{"level", "remark"}, SourceColumn: "office", TimestampColumn: "measured", ObjectType: "auto"}
		asksFor := func(flag string) {
			if _, err := planOf(m, content); err == nil || !strings.Contains(err.Error(), flag) {
				t.Fatalf("%q: got %v, want a refusal that names %s", f, err, flag)
			}
		}
		if f.encoding == "windows-1252" || f.encoding == "utf-16be" {
			asksFor("--encoding")
			m.File.Encoding = f.encoding
		}
		if f.dateLayout == "02/01/06" {
			asksFor("--date-format dmy")
			m.DateFormat = "dmy"
		}
		plan, err := planOf(m, content)
		if err != nil {
			t.Fatalf("%q: %v", f, err)
		}
		if got := statements(t, plan); !slices.Equal(got, want) {
			t.Fatalf("%q: got %q", f, got)
		}
	}
}

func TestNamesAreCleanedAndPredicatesTypedApart(t *testing.T) {
	plan, err := planOf(Mapping{
		SubjectColumn: "s", PredicateColumn: "p", ObjectColumn: "o", SourceColumn: "by", SourceClassColumn: "class",
		ConfidenceColumn: "sure", Timestamp: "20251104", ObjectType: "auto", Columns: map[string]ColumnOptions{"twin": {ObjectType: "reference"}},
	}, "s;p;o;by;class;sure\n x ; size ;1;Ze\u0301 ; expert; 0,9\nx;zip;01;Zé;EXPERT;90 %\nx;twin; y;Zé;Expert;1\n")
	if err != nil {
		t.Fatal(err)
	}
	want := []string{"x|size|Number 1|Zé|2025-11-04", "x|zip|Text 01|Zé|2025-11-04", "x|twin|Reference →y|Zé|2025-11-04"}
	if got := statements(t, plan); !slices.Equal(got, want) || plan.FirstClaims[1].Claim.Confidence != 0.9 {
		t.Errorf("got %q", got)
	}
}

func TestRepairedRefusalsCompleteTheImport(t *testing.T) {
	m := Mapping{
		SubjectColumn: "s", ValueColumns: []string{"a", "b"}, Source: "me", TimestampColumn: "t", ObjectType: "auto",
		Columns: map[string]ColumnOptions{"a": {ObjectType: "number"}},
	}
	for _, content := range []string{
		"title\ns;a;b;t\nx;1,5;2.1;13/01/2024\ny;oops;5;02/01/2024\nz;;2.10;oops/01/2024\n",
		`[{"s":"x","a":1.5,"t":"13/01/2024"},{"s":"y","a":"oops","b":"5","t":"02/01/2024"},{"s":"z","b":"2.10","t":"3/01/2024","c":oops}]`,
	} {
		plan, err := planOf(m, content)
		if err != nil {
			t.Fatal(err)
		}
		var refused strings.Builder
		write := plan.RefusalWriter(&refused)
		for _, refusal := range plan.FirstRefusals {
			write(refusal)
		}
		repaired, err := planOf(plan.RefusalMapping(), strings.ReplaceAll(refused.String(), "oops", "3"))
		if err != nil {
			t.Fatal(err)
		}
		if got := statements(t, repaired); !slices.Equal(got, []string{"y|a|Number 3|me|2024-01-02", "z|b|Text 2.10|me|2024-01-03"}) {
			t.Errorf("got %q from\n%s", got, &refused)
		}
	}
}
