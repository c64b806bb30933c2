package table

import (
	"fmt"
	"io"
	"strings"
	"testing"
)

const testMaxBytes = 4 << 20

func open(t *testing.T, content string, o Options, wanted ...string) (*Table, error) {
	t.Helper()
	in := io.NewSectionReader(strings.NewReader(content), 0, int64(len(content)))
	file, err := Unpack(t.Context(), in, "input", o.Member, Resources{MaxBytes: testMaxBytes})
	if err != nil {
		return nil, err
	}
	t.Cleanup(func() { file.Close() })
	return Open(t.Context(), file, o, wanted)
}

// dump renders the wanted columns as "LINE:CELL|CELL", with "!" for what is bad.
func dump(t *testing.T, content string, o Options, wanted ...string) (string, error) {
	t.Helper()
	table, err := open(t, content, o, wanted...)
	if err != nil {
		return "", err
	}
	var rows []string
	err = table.Each(t.Context(), func(row Row) error {
		var cells []string
		for _, i := range table.wanted {
			cells = append(cells, row.Cell(i).Trimmed())
			if row.Cell(i).Problem != "" {
				cells[len(cells)-1] = "!"
			}
		}
		if row.Problem != "" {
			cells = []string{"!"}
		}
		rows = append(rows, fmt.Sprintf("%d:%s", row.Line, strings.Join(cells, "|")))
		return nil
	})
	return strings.Join(rows, " "), err
}

func expect(t *testing.T, content string, o Options, want string) {
	t.Helper()
	if got, err := dump(t, content, o, "a", "b"); err != nil || got != want {
		t.Errorf("%.80q: got %q, %v; want %q", content, got, err, want)
	}
}

func expectError(t *testing.T, content string, o Options, want string) {
	t.Helper()
	if got, err := dump(t, content, o, "a", "b"); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("%.80q: got %.80q, %v; want an error with %q", content, got, err, want)
	}
}

func TestDelimitedText(t *testing.T) {
	for content, want := range map[string]string{
		"sep=:\na:b\n1:2":                           "3:1|2",
		"Report, final\n\n B ;A\u00a0\n1,5;2\n;\n":  "4:2|1,5",
		"a,b\r\n1,2\r3,4\n5,6":                      "2:1|2 3:3|4 4:5|6",
		"a,b\n1,x\ry\n":                             "2:1|x\ry",
		"a,b\n1\n2,3,,\n4,5,6\n":                    "2:1| 3:2|3 4:!",
		"a,b\n1,2\n\ufeffA,B\n3,4\n":                "2:1|2 4:3|4",
		"a,b\n1, \"x,y\" \n":                        "2:1|x,y",
		"a,b\n1,\"x\r\ny, z\"\n2,\"\"\"\"":          "2:1|x\ny, z 4:2|\"",
		"a,b\n1,12\" disc\n2,\"Big\" one\n":         `2:1|12" disc 3:2|"Big" one`,
		"a,b\n1,\"open\n2,x\n3,\"y\"\n":             "2:! 3:2|x 4:3|y",
		"a\tb\n1\t\"open\n2\tx\n3\tshut\"\n":        `2:1|"open 3:2|x 4:3|shut"`,
		"a,b\n" + `"C:\","an \"x\", too"`:           `2:C:\|an "x", too`,
		"a,b\n" + `="007","=""008"""`:               "2:007|008",
		"```\n| a | b |\n|---|---|\n| 1 | 2 |\n```": "4:1|2",
		"a,b,c\n---,---,---\n":                      "2:---|---",
	} {
		expect(t, content, Options{}, want)
	}
}

func TestRulesAreNotRows(t *testing.T) {
	for _, rule := range []string{"|:--|--:|", "| - | :-: |", "+---+---+"} {
		expect(t, "| a | b |\n"+rule+"\n| 1 | - |\n", Options{}, "3:1|-")
	}
}

func TestAnEmptySurplusCellMayHideAShift(t *testing.T) {
	for content, want := range map[string]string{
		"a,b,c\nx,1,250,\ny,7,\nz,8,\n":      "2:! 3:y|7 4:z|8",
		"a,b,c,d\nx,1,250,,\ny,7,,\nz,8,,\n": "2:! 3:y|7 4:z|8",
		"a,b\n1,x,\n2,y,7\n3,z,8\n":          "2:! 3:! 4:!",
		"a,b,c\nx,1,,\ny,7,\nz,8,\n":         "2:x|1 3:y|7 4:z|8",
		"a,b\nx,1,\ny,7\nz,\n":               "2:x|1 3:y|7 4:z|",
		"a,b\nx,1,\ny,7,\n":                  "2:x|1 3:y|7",
	} {
		expect(t, content, Options{}, want)
	}
}

func TestDoubtfulRowsAreNoted(t *testing.T) {
	for row, want := range map[string]string{"x,'=1": "apostrophe", "x,1,": "more cells"} {
		table, err := open(t, "a,b\n"+row, Options{}, "a", "b")
		if err != nil {
			t.Fatal(err)
		}
		err = table.Each(t.Context(), func(Row) error { return nil })
		if got := strings.Join(table.Notes(), "; "); err != nil || !strings.Contains(got, want) {
			t.Errorf("%s: got %q, %v; want a note with %q", row, got, err, want)
		}
	}
}

func TestALastLineWithoutItsEndAndSomeCellsIsCutOff(t *testing.T) {
	for content, want := range map[string]string{
		"a,b,c\n1,2,3\n4,5":             "line 3",
		"a\tb\tc\r\n1\t2\t3\r\n4":       "line 3",
		"a,b,c\n1,2,3\n4,\"five, a":     "line 3",
		"a,b,c\n1,2,3\n4,\"fi\nve\"":    "line 3",
		"a,b,c\n1,2,3\n4,5,6":           "",
		"a,b,c\n1,2,3\n4,5,":            "",
		"a,b,c\n1,2,3\n4,5\n":           "",
		"a,b,c\n1,2\n4,5,6":             "",
		"a,b,c\n1,2,3\n  ":              "",
		`[{"a":1,"b":2,"c":3},{"a":4}]`: "",
	} {
		table, err := open(t, content, Options{}, "a")
		if err == nil {
			err = table.Each(t.Context(), func(Row) error { return nil })
		}
		if err != nil {
			t.Errorf("%q: %v", content, err)
		} else if got := table.CutOff(); got != want {
			t.Errorf("%q is cut off at %q, want %q", content, got, want)
		}
	}
}

func TestOneLineOfJSONIsNotCalledNDJSON(t *testing.T) {
	for content, want := range map[string]Format{`{"data":[{"a":1}]}` + "\n": JSON, strings.Repeat(`{"data":[{"a":1}]}`+"\n", 2): NDJSON} {
		if got, err := open(t, content, Options{Rows: "data"}, "a"); err != nil || got.Format != want {
			t.Errorf("%q: got %+v, %v, want %s", content, got, err, want)
		}
	}
}

func TestJSON(t *testing.T) {
	for content, want := range map[string]string{
		`[{"a":1.10,"b":"}\""},7,{"a":null,"b":true}]`:    `1:1.10|}" 1:! 1:|true`,
		"{\n \"a\": 1,\n \"c\": [{}]\n}\n{\n \"b\": 2\n}": "1:1| 5:|2",
		"{\"a\":1,\"b\n{\"a\":2,\"b\":[3]}\n":             "1:! 2:2|!",
		"// note\n" + `{"a":NaN,"b":"NaN,}",}`:            "2:|NaN,}",
		`{"a":1,"a":2,"b":"\ud83d"}`:                      "1:!|!",
		"[]":                                              "",
	} {
		expect(t, content, Options{}, want)
	}
}

func TestDoubtNamesTheOptionThatResolvesIt(t *testing.T) {
	for _, tc := range []struct {
		content, message string
		options          Options
		want             string
	}{
		{"a,b\n1,M\xfcnster", "--encoding windows-1252", Options{Encoding: "cp1252"}, "2:1|Münster"},
		{"{\"a\":1,\"b\":\"\xe9\\n\"}", "line 1 has bytes", Options{Encoding: "latin1"}, "1:1|é"},
		{"a,b\n1,\"x\n2,y\"", "--quotes line", Options{Quotes: "line"}, `2:! 3:2|y"`},
		{"a,b\n1,\"x\n2,y\"", "--quotes double", Options{Quotes: "double"}, "2:1|x\n2,y"},
		{"a~b\n1~x\\ty", "--separator", Options{Separator: "~", Unescape: true}, "2:1|x\ty"},
		{"1;2\n3;4", "--column-names", Options{ColumnNames: []string{"a", "b"}}, "1:1|2 2:3|4"},
		{"a,b\n1,2\nb,a\n3,4", "--last-row 2", Options{LastRow: 2}, "2:1|2"},
		{"a,b\n1,2\nb,a\n3,4", "--header-row 3", Options{HeaderRow: 3}, "4:4|3"},
		{zipped("x.csv", "a,b\n1,2", "y.csv", "a,b\n3,4"), "--member", Options{Member: "y.csv"}, "2:3|4"},
	} {
		expectError(t, tc.content, Options{}, tc.message)
		expect(t, tc.content, tc.options, tc.want)
	}
}

func TestWhatIsNoTableIsNamed(t *testing.T) {
	for content, want := range map[string]string{
		"": "empty", "%PDF-1.7": "PDF", "\xd0\xcf\x11\xe0": ".xls", "<!DOCTYPE html>": "HTML", "\x01\x02\x03\x04": "binary",
		zipped("content.xml", ""): "OpenDocument", `[{"a":1,"b":2},`: "incomplete", "\x1b[2J,b": `"\x1b[2J"`,
	} {
		expectError(t, content, Options{}, want)
	}
}

func TestRejectsReadBackAndHoldNoFormula(t *testing.T) {
	table, err := open(t, "a;b\n=1+1;-2,5\nx;\"open\n1;2;3\n", Options{}, "a", "b")
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	w := table.NewRejectWriter(&out)
	if err := table.Each(t.Context(), func(row Row) error { return w.Write(row, "a", "bad; really", nil) }); err != nil {
		t.Fatal(err)
	}
	expect(t, out.String(), Options{}, "2:=1+1|-2,5 3:! 4:!")
	if !strings.Contains(out.String(), `;"=""=1+1""";-2,5`) {
		t.Errorf("the formula is not kept as text: %s", &out)
	}
}

// Whatever a file holds, reading it ends, in the order of its lines.
func FuzzRows(f *testing.F) {
	for _, seed := range []string{"a,b\n1,2\n", "a\tb\r\"1\t2", "\"a\n", `[{"a":1},[],{`, "\xff\xfea\x00", gzipped("a;b\n1,5;2")} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, content string) {
		table, err := open(t, content, Options{})
		if err != nil {
			return
		}
		last, rejects := 0, table.NewRejectWriter(io.Discard)
		table.Each(t.Context(), func(row Row) error {
			if row.Line < last {
				t.Fatalf("line %d after %d", row.Line, last)
			}
			last = row.Line
			new(DateSurvey).Add(last, row.Cell(0).Text)
			(&Column{Type: Auto}).observe(row, row.Cell(0))
			return rejects.Write(row, "", "", nil)
		})
	})
}
