package mapping

import (
	"fmt"
	"strings"
	"testing"
)

func TestTheReportSaysHowATableIsUnderstood(t *testing.T) {
	const fixedTime = "time of all claims: 2024-01-01T00:00:00Z"
	const differ = "rows with the same subject, source and time differ on "
	const replaces = "; the last row counts"
	for _, c := range []struct {
		keys, content string
		want          []string // after the layout
	}{
		{"", "s,v\na,1\n", []string{"v: 1 text", fixedTime}},
		{"value_columns: [v, w, x], object_type: auto, columns: {w: {object_type: reference}}", "s,v,w,x\na,1,b,\nb,true,c,\nc,2,,\n", []string{
			`v: 1 boolean, 2 numbers; partly text because "true" in line 3 is not a number (2 of 3 cells are)`, "w: 2 references", "x: no values", fixedTime}},
		{"value_columns: [start date]", "S,StartDate, note ,,$id,start\na,1,2,3,4,5\n", []string{
			"start date: 1 text", `columns matched: "S" as s, "StartDate" as start date`, "columns not used: note, column 4, start", fixedTime}},
		{"fields: {v: {from: [o.x, gone]}}, skip: [{column: t, if: z}]", `{"s":"a","o":{"x":1},"t":0,"u":0}`, []string{
			"v: 1 text", "columns not used: u", "field v: no row has gone", fixedTime}},
		{longTable + "columns: {p1: {}, p2: {}, o: {}}", "s,p,o\na,p1,1\n", []string{"p1: 1 text", "options that apply to no row: p2", fixedTime}},
		{"null_pattern: NA", "s,v\na,1\n", []string{
			"v: 1 text", `--null-pattern "NA" also drops values that only contain it; --missing "NA" drops that value alone`, fixedTime}},
		{"null_pattern: ^NA$", "s,v\na,1\n", []string{"v: 1 text", fixedTime}},
		{"timestamp_column: t", "s,v,t\na,1,2021\nb,1,2020\nc,1,2023\nd,1,2022\ne,,2019\n", []string{
			"v: 4 texts", "t: times from 2020-01-01T00:00:00Z to 2023-01-01T00:00:00Z; UTC where no zone is given"}},
		{"timestamp_column: t, timezone: Asia/Tokyo, valid_from_column: t", "s,v,t\na,1,13/01/2020\n", []string{"v: 1 text",
			"valid_from: from the column t, and open where that is empty",
			"t: times from 2020-01-12T15:00:00Z to 2020-01-12T15:00:00Z; Asia/Tokyo where no zone is given; date format dmy"}},
		{"timestamp_column: t", "s,v,t\na,,2020\n", []string{"v: no values"}},
		{"valid_from: '1900', valid_until_column: u", "s,v,u\na,1,13/01/2020\n", []string{"v: 1 text", "valid_from of all claims: 1900",
			"valid_until: from the column u, and open where that is empty; the end is excluded", "date format dmy", fixedTime}},
		{"valid_from_column: u", "s,v,u\na,1,2020\n", []string{"v: 1 text", "valid_from: from the column u, and open where that is empty", fixedTime}},
		{"valid_until: '1900', date_format: dmy", "s,v\na,1\n", []string{"v: 1 text", "valid_until of all claims: 1900; the end is excluded", fixedTime}},
		{"fields: {v: {from: v, normalize: x}}, skip: [{column: v, if: '2'}]", "s,v\na,1\nb,2\n", []string{"v: 1 text", `line 3: is skipped, because v matches "2"`, fixedTime}},
		{"fields: {v: {from: v, lookup: {x: y}}}, skip: [{column: v, if: '2'}]", "s,v\na,x\nb,2\nc,3\n", []string{"v: 2 texts",
			`line 3: is skipped, because v matches "2"`, "line 4: has a value that is not in the lookup table of v", fixedTime}},
		{"fields: {v: {from: [a, b]}}", "s,a,b\nk,x,y\nl,NA,\nm,-,y\n", []string{"v: 3 texts; 2 cells kept as text may mean missing (NA, -): see --missing",
			`line 4: v takes "-" although a later alternative has a value: if it means no value, add --missing "-"`, fixedTime}},
		{"fields: {v: {from: [a, b]}}, missing: [x]", "s,a,b\nk,NA,y\n", []string{"v: 1 text", fixedTime}},
		{"rows_as_list: true", "s,v\na,1\na,2\n", []string{"v: 2 texts", differ + "1 question; they are read as lists", "  a (line 2, line 3): v", fixedTime}},
		{"keep_last: true, value_columns: [w, v]", "s,v,w\nb,1,1\na,1,1\na,2,2\n" + strings.Repeat("b,2,2\n", 5) + "b,,2\n", []string{"w: 9 texts", "v: 8 texts", differ + "4 questions" + replaces,
			"  b (line 2, line 5, line 6, line 7, line 8, line 9): v", "  b (line 2, line 5, line 6, line 7, line 8, line 9 and 1 more): w", "  a (line 3, line 4): v, w", fixedTime}},
		{"keep_last: true", `[{"s":"a","v":[1,2]},{"s":"a","v":3}]`, []string{"v: 3 texts", differ + "1 question" + replaces, "  a (line 1, line 1): v", fixedTime}},
	} {
		same(t, c.keys, mustPlan(t, mappingWith(t, c.keys), c.content).Understood[1:], c.want)
	}
	same(t, "the first line", mustPlan(t, mappingWith(t, ""), "s,v\na,1\n,2").Understood[0], "CSV, UTF-8, separator comma, line ends LF, header in line 1, 2 rows")
}

func TestALongReportIsCut(t *testing.T) {
	report := func(keys, row string, rows int, last string) []string {
		content := "s,p,o\n"
		for i := range rows {
			content += strings.ReplaceAll(row, "#", fmt.Sprint(i))
		}
		return mustPlan(t, mappingWith(t, longTable+keys), content+last).Understood
	}
	const remarked = "last: 1 text; 1 cell kept as text may mean missing (NA): see --missing"
	lines := report("", "k,p#,x\n", 29, "k,last,NA\n")
	same(t, "thirty predicates", []string{lines[1], lines[30], lines[31][:4]}, []string{"p0: 1 text", remarked, "time"})
	lines = report("", "k,p#,x\n", 31, "k,last,NA\n")
	same(t, "more predicates", []string{lines[1], lines[30], lines[31], lines[32][:4]}, []string{remarked, "p28: 1 text", "and 2 more predicates", "time"})

	for rows, want := range map[int]string{20: "  k19 (line 40, line 41): p", 21: "  these are only the first 20 sets of rows"} {
		lines = report("keep_last: true", "k#,p,x\nk#,p,y\n", rows, "")
		same(t, "the last conflict", lines[len(lines)-2], want)
		same(t, "the conflicts", strings.Count(strings.Join(lines, "\n"), "\n  k"), 20)
	}
}

func TestWarningsAndGuessesLeaveOutWhatIsRoutine(t *testing.T) {
	for _, c := range []struct{ keys, content, warnings, guesses string }{
		{"object_type: auto", "s,v,unused\na,hand,1\n", "", ""},
		{"object_type: auto", "s,v\na,1.5\nb,NA\n", "", ""},
		{"object_type: auto", "s,v\na,007\n", "", `v: text because "007" in line 2 would lose its leading zero or plus sign`},
		{"", "s,v\na,NA\n", "", "v: 1 cell kept as text may mean missing (NA): see --missing"},
		{"", "s,v\na,1\ns,v\nb,2\n", "", "line 3: repeats the header and is skipped"},
		{"keep_last: true", "s,v\na,1\na,2\n", "", ""},
		{"rows_as_list: true", "s,v\na,1\na,2\n", "", ""},
	} {
		plan := mustPlan(t, mappingWith(t, c.keys), c.content)
		same(t, "the warnings on "+c.content, strings.Join(plan.Warnings, "\n"), c.warnings)
		same(t, "the guesses on "+c.content, strings.Join(plan.Guesses, "\n"), c.guesses)
	}
}
