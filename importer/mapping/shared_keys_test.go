package mapping

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/table"
)

func shelfMapping(asList bool) Mapping {
	return Mapping{SubjectColumn: "s", ValueColumns: []string{"v", "w"}, SourceColumn: "src", TimestampColumn: "at",
		Confidence: 1, Split: ";", RowsAsList: asList, KeepLast: !asList,
		Columns: map[string]ColumnOptions{"v": {Ordered: new(false)}}}
}

const shelfHeader = "s,v,w,src,at\n"

func TestReportNamesRowsWithOneKey(t *testing.T) {
	var many strings.Builder
	for i := range 6000 {
		fmt.Fprintf(&many, "k%d,%d,,x,2020\n", i%30, i)
	}
	for _, tc := range []struct {
		name, rows string
		want       []string
	}{
		{"the same values", "a,1;2,3,x,2020\na,2;1,3,x,2020\n", nil},
		{"another source or time", "a,1,,x,2020\na,2,,y,2020\na,3,,x,2021\n", nil},
		{"one column", "a,1,3,x,2020\nb,1,3,x,2020\na,2,3,x,2020\n", []string{"on 1 question;", "the last row counts", "a (line 2, line 4): v\n"}},
		{"back to the first", "a,1,3,x,2020\na,2,4,x,2020\na,1,3,x,2020\n", []string{"a (line 2, line 3, line 4): v, w\n"}},
		{"a part of a list", "a,1;2,,x,2020\na,2,,x,2020\n", []string{"a (line 2, line 3): v\n"}},
		{"many", many.String(), []string{"on 30 questions", "k0 (line 2, line 32,", "and 194 more): v\n  k1 (", "k19 (", "only the first 20"}},
	} {
		plan, err := planOf(shelfMapping(false), shelfHeader+tc.rows)
		if err != nil {
			t.Fatal(err)
		}
		report := strings.Join(plan.Understood, "\n")
		if strings.Contains(report, "differ") != (tc.want != nil) ||
			slices.ContainsFunc(tc.want, func(part string) bool { return !strings.Contains(report, part) }) {
			t.Errorf("%s: want %q in\n%s", tc.name, tc.want, report)
		}
	}
}

// The rehearsal finds repeated claims and counts cells without encoding a claim.
func TestRepeatsAndKeysAreThoseOfTheWholeClaims(t *testing.T) {
	m := shelfMapping(false)
	m.ConfidenceColumn, m.SourceClassColumn, m.ValidFromColumn = "sure", "class", "from"
	choices := [][]string{{"a", "b"}, {"1", "2", "1;2", "1;1"}, {"", "1"}, {"x", "y"}, {"2020", "2021"}, {"1", "0.5"}, {"Expert", "Clinical"}, {"", "1999"}}
	rapid.Check(t, func(t *rapid.T) {
		text, cells := "s,v,w,src,at,sure,class,from\n", []string{"a", "1", "", "x", "2020", "1", "Expert", ""}
		for range rapid.IntRange(1, 12).Draw(t, "rows") {
			column := rapid.IntRange(0, len(choices)-1).Draw(t, "column")
			cells[column] = rapid.SampledFrom(choices[column]).Draw(t, "cell")
			text += strings.Join(cells, ",") + "\n"
		}
		plan, err := planOf(m, text)
		if err != nil {
			t.Fatal(err)
		}
		var hashes []assertion.Hash
		keys := map[string]bool{}
		_ = plan.table.Each(t.Context(), func(row table.Row) error {
			for _, u := range plan.mapRow(row, new(claimBuffer)).Claims {
				hashes, keys[fmt.Sprint(u.Source, u.Claim.Timestamp, u.Claim.Subject, u.Claim.Predicate)] = append(hashes, u.Claim.ContentHash()), true
			}
			return nil
		})
		if plan.Refused > 0 || plan.shared.keys != len(keys) {
			t.Fatalf("%d refusals and %d keys, want %d", plan.Refused, plan.shared.keys, len(keys))
		}
		for n, hash := range hashes {
			if want := slices.Contains(hashes[n+1:], hash); plan.shared.repeated.Has(n) != want {
				t.Fatalf("that claim %d comes again should be %v in\n%s", n, want, text)
			}
		}
	})
}

func TestRowsAsList(t *testing.T) {
	marks := func(rows string) (all []string) {
		plan, err := planOf(shelfMapping(true), shelfHeader+rows)
		if err == nil {
			err = plan.Each(t.Context(), func(row MappedRow) error {
				for _, u := range row.Claims {
					all = append(all, u.Claim.List())
				}
				return nil
			})
		}
		if err != nil {
			t.Fatal(err)
		}
		return all
	}
	got := marks("a,1,,x,2020\nb,1,,x,2020\na,2;3,,x,2020\na,4,,y,2020\n")
	if list := got[0]; list == "" || !slices.Equal(got, []string{list, "", list, list, ""}) {
		t.Errorf("marks %q", got)
	}
	if again := marks("a,3,,x,2020\na,2,,x,2020\na,3,,x,2020\na,1,,x,2020\n"); !slices.Equal(again, []string{got[0], got[0], got[0]}) {
		t.Errorf("the same values in another order have the marks %q, not %q", again, got[0])
	}
	if fewer := marks("a,1,,x,2020\na,2,,x,2020\n"); fewer[0] == got[0] {
		t.Error("a shorter list has the same mark, so it would not replace the longer one")
	}
	rows := []byte(shelfHeader)
	for i := range 1001 {
		rows = fmt.Appendf(rows, "a,%d,,x,2020\n", i)
	}
	if _, err := planOf(shelfMapping(true), string(rows)); err == nil || !strings.Contains(err.Error(), "more than 1000 values") {
		t.Errorf("a list without end: %v", err)
	}
}

func TestPlanRefusesImpossibleTimes(t *testing.T) {
	for text, want := range map[string]string{
		"2150-01": "in the future", "99991231": "in the future", "1 May 67": "(2067-05-01T00:00:00Z) is in the future",
		"1969-12-31": "before 1970", "1912": "before 1970", "18480315": "before 1970", "May 1945": "before 1970", "-1000000000": "before 1970",
	} {
		m := shelfMapping(false)
		plan, err := planOf(m, shelfHeader+"a,1,,x,2020\nb,1,,x,"+text+"\n")
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if got := fmt.Sprint(plan.FirstRefusals); plan.Claims != 1 || !strings.Contains(got, want) || !strings.Contains(got, "valid_from") {
			t.Errorf("%s: %d claims, refused %s", text, plan.Claims, got)
		}
		m.TimestampColumn, m.Timestamp = "", text
		if _, err := NewMapper(m); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("--timestamp %s: %v", text, err)
		}
	}
}
