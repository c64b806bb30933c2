package table

import (
	"encoding/base64"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"
)

func TestPeriodsAndDurations(t *testing.T) {
	content, err := os.ReadFile("testdata/periods.parquet")
	if err != nil {
		t.Fatal(err)
	}
	for columns, want := range map[string]string{
		"Y Q M D h":      "1:2023|2023Q3|2023-08|2023-08-09|2023-08-09T10:00:00 2:1969|1969Q4|1969-12|1969-12-31|1969-12-31T00:00:00 3:||||",
		"Q-MAR W count":  "1:!|!|7 2:!|!|8 3:||9",
		"s ms trip.took": "1:90 s|1.5 s|60 s 2:0 s|-0.001 s| 3:||",
	} {
		if got, err := dump(t, string(content), Options{}, strings.Fields(columns)...); err != nil || got != want {
			t.Errorf("%s: got %s, %v", columns, got, err)
		}
	}
	table, err := open(t, string(content), Options{}, "laps")
	if err != nil {
		t.Fatal(err)
	}
	var laps string
	err = table.Each(t.Context(), func(row Row) error {
		laps = row.Cell(table.wanted[0]).Text
		return ErrStop
	})
	if err != nil || laps != `["1 s","0.000000001 s"]` {
		t.Errorf("laps: got %s, %v", laps, err)
	}

	file, err := parquet.OpenFile(strings.NewReader(string(content)), int64(len(content)))
	if err != nil {
		t.Fatal(err)
	}
	encoded, _ := file.Lookup(arrowSchemaKey)
	schema, _ := base64.StdEncoding.DecodeString(encoded)
	if _, err := arrowMeanings(base64.StdEncoding.EncodeToString(schema[:len(schema)/2])); err == nil {
		t.Error("half a schema was accepted")
	}
}

func TestDurationStoredAsTimeOfDay(t *testing.T) {
	type record struct {
		A int64 `parquet:"a,time(microsecond)"`
		B int64 `parquet:"b,time(microsecond)"`
	}
	expect(t, parquetOf(t, &parquet.Snappy, record{3600e6, 90000e6}), Options{}, "1:01:00:00|90000 s")
}

func TestIntervals(t *testing.T) {
	type record struct {
		A [12]byte `parquet:"a,interval"`
		B [12]byte `parquet:"b,interval"`
	}
	row := record{[12]byte{4: 1, 8: 250}, [12]byte{0: 1}} // months, days, milliseconds
	expect(t, parquetOf(t, &parquet.Snappy, row), Options{}, "1:86400.25 s|!")
}

func TestCodeFormats(t *testing.T) {
	for _, tc := range []struct{ format, stored, want string }{
		{`00000\-0000`, "5010042", "00501-0042"},
		{`000\ 00`, "1102", "011 02"},
		{`00-000`, "950", "00-950"},
		{`00-000`, "1234567", "1234-567"},
		{`"CH-"0000`, "8001", "CH-8001"},
		{`[$-407]00000;@`, "1.067E3", "01067"},
		{`[<=99999]00000;00000\-0000`, "501", "00501"},
		{`[<=99999]00000;00000\-0000`, "5010042", "00501-0042"},
		{`0#" "##" "##`, "12345", "01 23 45"},
		{`00000`, "1.5", "1.5"},
		{`00000`, "-15", "-15"},
		{`#\ ##0`, "1234", "1234"},
		{`00.00`, "5", "5"},
		{`00%`, "1", "1"},
		{`00" kg"`, "5", "5"},
		{`"$"00`, "5", "5"},
		{`[$€-407]00`, "5", "5"},
	} {
		if got := parseNumberFormat(170, tc.format).cell(tc.stored, false); got.Text != tc.want {
			t.Errorf("%s as %s: got %q, want %q", tc.stored, tc.format, got.Text, tc.want)
		}
	}
}

func TestWorkbookInAnyFolder(t *testing.T) {
	book := func(folder, name, root string) string {
		return zipped("_rels/.rels", fmt.Sprintf(`<Relationships><Relationship Type="a/officeDocument" Target="%s"/></Relationships>`, partKey(folder+name)),
			folder+name, fmt.Sprintf(`<%s><sheets><sheet name="S" id="1"/></sheets></%[1]s>`, root),
			folder+"_rels/"+name+".rels", `<Relationships><Relationship Id="1" Target="s.xml"/></Relationships>`,
			folder+"s.xml", `<d><row><c><is><t>a</t></is></c><c><is><t>b</t></is></c></row><row><c><v>1</v></c><c><v>2</v></c></row></d>`)
	}
	for _, folder := range []string{"", "data/book/", `XL\`} {
		expect(t, book(folder, "main.xml", "workbook"), Options{}, "2:1|2")
	}
	expectError(t, book("", "main.bin", "workbook"), Options{}, ".xlsb")
	expectError(t, book("", "main.xml", "drawing"), Options{}, "without sheets")
}

func TestPeriodsAsTimes(t *testing.T) {
	for _, tc := range []struct {
		format DateFormat
		want   string
		texts  []string
	}{
		{"", "2023-01-01", []string{"2023", "2023.0", "2023年", "2023-Q1"}},
		{"", "2023-10-01", []string{"2023-10", "2023/10", "10/2023", "10.2023", "Oct 2023", "OCTOBER 2023", "2023M10", "2023年10月", "2023Q4", "Q4 2023"}},
		{DayFirst, "2023-09-01", []string{"2023-9", "Sept 2023"}},
		{Month, "2023-10-01", []string{"202310", "2023.10", "Oct-23"}},
		{"", "", []string{"202310", "2023.10", "Oct-23", "2023-13", "2023Q5"}},
		{UnixSeconds, "1970-01-01", []string{"2023"}},
	} {
		for _, text := range tc.texts {
			got := ""
			if moment, err := ParseTime(text, tc.format, time.UTC); err == nil {
				got = moment.UTC().Format(time.DateOnly)
			}
			if got != tc.want {
				t.Errorf("%q as %q: got %q, want %q", text, tc.format, got, tc.want)
			}
		}
	}
}
