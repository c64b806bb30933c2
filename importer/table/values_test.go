package table

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// inferred renders the values of column a and the remarks on it, or the error.
func inferred(t *testing.T, content string, c Column) string {
	t.Helper()
	table, err := open(t, content, Options{}, "a")
	if err != nil {
		t.Fatal(err)
	}
	other := Column{Type: Auto}
	err = table.InferColumns(t.Context(), func(row Row, to func(*Column, Cell)) {
		to(&c, row.Cell(0))
		to(&other, row.Cell(1))
	})
	if err != nil {
		return err.Error()
	}
	var values []any
	table.Each(t.Context(), func(row Row) error {
		if v, err := c.Read(row.Cell(0)); err != nil {
			values = append(values, "!")
		} else {
			values = append(values, map[Type]any{"": "_", Text: "'" + v.Text + "'", Number: v.Number, Boolean: v.Boolean}[v.Type])
		}
		return nil
	})
	return fmt.Sprint(values, c.Remarks())
}

func TestColumnTypes(t *testing.T) {
	auto := Column{Type: Auto}
	for _, tc := range []struct {
		cells  string
		column Column
		want   string
	}{
		{"1|-0.5e3|−2|2.50|2.50", auto, "[1 -500 -2 2.5 2.5]"},
		{"0.30000000000000004|0.10000000000000001", auto, "[0.30000000000000004 0.1]"},
		{"1.234,5|2 000|1.500", auto, "[1234.5 2000 1500]"},
		{"1,234.5|1'000|1,00,001", auto, "[1234.5 1000 100001]"},
		{"1.250", auto, "[1.25]"},
		{"1.250|2.125|1,5", auto, "--decimal-mark"},
		{"1,250", auto, "--decimal-mark"},
		{"1,250\t0,5", auto, "[1.25]"},
		{"1,250\t0.5", auto, "[1250]"},
		{"1.250\t0,5", auto, "--decimal-mark"},
		{"1,250", Column{Type: Auto, DecimalMark: ","}, "[1.25]"},
		{"2.1|2.10", auto, `['2.1' '2.10'] [text because "2.1" and "2.10"`},
		{"1000|1e3", auto, "the same number"},
		{"7|007", auto, `[7 '007'] [partly text because "007" in line 3 would lose its leading zero`},
		{"2.1|2.10|x", auto, `['2.1' '2.10' 'x'] [text because "2.1" and "2.10"`},
		{"1.2.3|1.10|2.0.1|1E5|A7|B8|12", auto, "['1.2.3' '1.10' '2.0.1' '1E5' 'A7' 'B8' 12]"},
		{"1,250|7|x", auto, "['1,250' 7 'x']"},
		{"DE|NA|FR|5", auto, "['DE' 'NA' 'FR' 5]"},
		{"+4930123", auto, "plus sign"},
		{"12345678901234567890", auto, "lose digits"},
		{"1e-999", auto, "lose digits"},
		{"1|0x10|1_000|inf|1e999|5%|1,2,3|--1", auto, "(1 of 8 cells are)"},
		{"192.168.100.200", auto, "not a number"},
		{"TRUE|false|NA", auto, "[true false _]"},
		{`1|NA|-|\N`, auto, "[1 _ _ _]"},
		{"DE|NA", auto, "['DE' 'NA'] "},
		{"1|NA", Column{Type: Text}, "may mean missing"},
		{"1|NA|-99", Column{Type: Auto, Missing: []string{"-99"}}, "[1 'NA' _]"},
		{"1.0|1|x|12345678901234567890", Column{Type: Number}, "[1 1 ! !]"},
		{"yes|0|maybe", Column{Type: Boolean}, "[true false !]"},
	} {
		if got := inferred(t, "a\tb\n"+strings.ReplaceAll(tc.cells, "|", "\n"), tc.column); !strings.Contains(got, tc.want) {
			t.Errorf("%s: got %s, want %s", tc.cells, got, tc.want)
		}
	}
	for content, want := range map[string]string{
		"a;b\n1.250;x": "--decimal-mark",
		`[{"a":"2.10"},{"a":1.0},{"a":1},{"a":true}]`: "['2.10' 1 1 true]",
	} {
		if got := inferred(t, content, auto); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", content, got, want)
		}
	}
}

func TestOneCellDoesNotChangeTheOthers(t *testing.T) {
	for cells, want := range map[string]string{
		"1.50|12|NA|1,234.5": "[1.5 12 _ 1234.5 ",
		"1.50":               "[1.5 ",
		"0,5|1.500":          "[0.5 1500 ",
		"TRUE|false|-":       "[true false _ ",
		"01067|10115":        "['01067' 10115 ",
		"tbd|soon|7":         "['tbd' 'soon' 7 ",
	} {
		for _, last := range []string{"3", "tbd", "n/a soon", "10-20", "007", "+49", "true", "12345678901234567890"} {
			if got := inferred(t, "a\tb\n"+strings.ReplaceAll(cells, "|", "\n")+"\n"+last, Column{Type: Auto}); !strings.HasPrefix(got, want) {
				t.Errorf("%s before %s: got %s, want %s", cells, last, got, want)
			}
		}
	}
}

func TestParseTime(t *testing.T) {
	zone := time.FixedZone("", 3600)
	for want, spellings := range map[string][]string{
		"2024-02-02 23:00": {"2024-02-03", "20240203", "2024/2/3", "3 Feb 2024", "03-FEB-24", "February 3rd, 2024", "2024年2月3日", "2024-02-03 12:00 AM"},
		"2024-02-03 13:30": {
			"2024-02-03T14:30", "2024-02-03 13:30:00+00", "2024-02-03T10:00:00.5-0330", "2024-02-03 13:30:00 UTC", "202402031430",
			"Sat, 03 Feb 2024 13:30:00 GMT", "Feb 3, 2024 2:30\u202fPM", "1706967000.0", "1706967000000", "1706967000000000000",
			"Sat Feb  3 13:30:00 UTC 2024", "Sat Feb 3 15:30:00 2024 +0200", "03/Feb/2024:13:30:00 +0000", "03FEB2024:14:30:00",
			"Sat Feb 03 2024 08:30:00 GMT-0500 (Eastern Standard Time)", "2024-02-03 07:30:00.5 -0600 CST",
			"2024-02-03T22:30+09:00[Asia/Tokyo]", "20240203T143000", "20240203 14:30:00",
		},
		"": {"45325", "20241340", "2024-02-30", "03/02/2024", "2024-02-03 25:00", "2024-02-03 10:00 CST", "soon", ""},
	} {
		for _, text := range spellings {
			got := ""
			if moment, err := ParseTime(text, "", zone); err == nil {
				got = moment.UTC().Format("2006-01-02 15:04")
			}
			if got != want {
				t.Errorf("%q: got %q, want %q", text, got, want)
			}
		}
	}
	for format, text := range map[DateFormat]string{ExcelSerial: "25569", Year: "1970", UnixSeconds: "0", DayFirst: "01011970"} {
		if moment, err := ParseTime(text, format, time.UTC); err != nil || moment.Unix() != 0 {
			t.Errorf("%s as %s: %v, %v", text, format, moment, err)
		}
	}
}

func TestSeasonsAreNotTakenForMonths(t *testing.T) {
	for dates, ambiguous := range map[string]bool{"2010-11 2011-12 2011-12": true, "2011-12 2011-12": false, "2010-11 2011-12 2012-01": false} {
		var survey DateSurvey
		for i, date := range strings.Fields(dates) {
			survey.Add(i+1, date)
		}
		if _, err := survey.Format(); (err != nil) != ambiguous {
			t.Errorf("%s: got %v", dates, err)
		}
	}
}

func TestDateSurvey(t *testing.T) {
	for cells, want := range map[string]string{
		"01/02/2024 13/02/2024 junk": "[dmy]", "1/2/24 2/13/24": "[mdy]", "01.02.24": "[dmy]", "2024-02-01 2024-02-02 7": "[] <nil>",
		"01/02/2024": "dmy or mdy", "13/02/24": "dmy or ymd", "13/02/2024 02/13/2024": "different orders", "45325": "excel",
		"2023 2024": "[] <nil>", "202401": "--date-format month", "2011-12 2012-01": "[] <nil>", "2011-12 2012-13": "span of two years",
	} {
		var survey DateSurvey
		for i, cell := range strings.Fields(cells) {
			survey.Add(i+1, cell)
		}
		format, err := survey.Format()
		if got := fmt.Sprintf("[%s] %v", format, err); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", cells, got, want)
		}
	}
}
