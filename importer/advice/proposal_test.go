package advice

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/table"
)

func surveyOf(t *testing.T, rows string) (*Survey, []string) {
	t.Helper()
	opened := must(table.Open(t.Context(), file(t, rows), table.Options{}, nil))
	return must(NewSurvey(t.Context(), opened, opened.Columns)), opened.Columns
}

// numbered writes rows in which # stands for the numbers from first to last.
func numbered(row string, first, last int) (rows string) {
	for i := first; i <= last; i++ {
		rows += " " + strings.ReplaceAll(row, "#", fmt.Sprint(i))
	}
	return rows
}

func TestTheRolesOfColumns(t *testing.T) {
	for name, c := range map[string]struct {
		rows string
		want Proposal
	}{
		"all roles": {"Subject,source_class,Confidence,valid_until,valid_from,timestamp,date,publisher,depth A,Expert,0.5,,,2024,2024,x,1.5",
			Proposal{Subject: "Subject", SourceClass: "source_class", Confidence: "Confidence", ValidUntil: "valid_until", ValidFrom: "valid_from", Timestamp: "timestamp", Source: "publisher"}},
		"four fifths suffice":      {"quay,source" + numbered("Q#,x", 1, 16) + numbered("Q#,", 17, 20), Proposal{Subject: "quay", Source: "source"}},
		"a short table needs none": {"quay,source" + numbered("Q#,", 1, 19), Proposal{Subject: "quay", Source: "source"}},
		"only bounds and values may be sparse": {"quay,subject,source,source_class,confidence,predicate,date,valid_from,valid_until" +
			numbered("Q#,s,x,Expert,0.5,p,2024-01-01,2024-01-01,2025-01-01", 1, 15) + numbered("Q#,,,,,,,,", 16, 20),
			Proposal{Subject: "quay", ValidFrom: "valid_from", ValidUntil: "valid_until"}},
		"a sparse value":          {"quay,predicate,object,note Q0,p,x,n" + numbered("Q#,p,,", 1, 20), Proposal{Subject: "quay", Predicate: "predicate", Skipped: []string{"note"}}},
		"names without a heading": {",berths,cranes, North,4,12, South,7,30,", Proposal{Subject: "column 1", Skipped: []string{"column 4"}}},
		"a filtered index":        {",quay,berths 17,North,4 250,South,7", Proposal{Subject: "quay", Skipped: []string{"column 1"}}},
		"an index and a code":     {",sku,price 17,5012,1.5 230,7340,2.5 941,6118,3.5", Proposal{Subject: "sku", Skipped: []string{"column 1"}}},
		"only an index":           {",price 17,1.5 230,2.5 941,3.5", Proposal{Subject: "column 1"}},
		"no predicate":            {"quay,value,note Q1,1.5,n Q2,2.5,n", Proposal{Subject: "quay"}},
		"a file of rejects":       {"refused_reason,quay bad,Q1", Proposal{Subject: "quay", Skipped: []string{"refused_reason"}}},
		"mostly objects":          {`{"quay":"Q1","half":{},"most":{}} {"quay":"Q2","half":"x","most":[[1]]}`, Proposal{Subject: "quay", Skipped: []string{"most"}}},
		"a pair in a long table": {"from,to,predicate,value,note" + numbered("A,T#,p,1.5,n B,T#,p,1.5,n C,T#,p,1.5,n", 1, 3),
			Proposal{Subject: "from", SubjectPart: "to", Predicate: "predicate", Skipped: []string{"note"}}},
	} {
		s, columns := surveyOf(t, c.rows)
		if diff := cmp.Diff(c.want, s.Propose(columns, nil)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
	s, _ := surveyOf(t, "n,quay,town 1,Q1,Ayr 2,Q2,Rye")
	if got := s.Propose([]string{"town"}, nil); !cmp.Equal(got, Proposal{Subject: "town"}) {
		t.Errorf("of one offered column, it proposes %+v", got)
	}
}

func TestTheChoiceOfTheSubject(t *testing.T) {
	long := strings.Repeat("x", 39)
	for name, c := range map[string]struct{ rows, want string }{
		"the first of equals":             {"a,b" + numbered("A#,B#", 1, 4), "a"},
		"a heading alone is too little":   {"a,name" + numbered("A#,B#", 1, 4), "a"},
		"but not further back":            {"x,a,name" + numbered("x,A#,B#", 1, 4), "name"},
		"a code before a name":            {"a,b A1,B0" + numbered("A#,B#", 1, 50), "b"},
		"a code without gaps":             {"a,b ,B0" + numbered("A#,B#", 1, 50), "b"},
		"the fuller":                      {"a,b,c ,B0,1.5 ,B0,1.5 ,B0,1.5" + numbered("A#,B#,1.5 A#,B#,1.5", 1, 3), "b"},
		"half empty":                      {"a,b A1,1.5 ,2.5", ""},
		"half quantities":                 {"a,b A1,1.5 yes,2.5", "a"},
		"mostly quantities":               {"a,b A1,1.5 yes,2.5 12%,3.5", ""},
		"lists":                           {`{"a":["x"]} {"a":["y"]}`, ""},
		"numbers":                         {"a,b 70,B1 9000,B2", "b"},
		"half numbers":                    {"a,b 70,B1 A2,B2", "a"},
		"numbers that are called ids":     {"a_id,b 70,B1 9000,B2", "a_id"},
		"long numbers":                    {"a,b 490154203237518,B1 356938035643809,B2", "a"},
		"long texts":                      {"a,b" + numbered(long+"x#,B#", 1, 2), "b"},
		"forty letters":                   {"a,b" + numbered(long+"#,B#", 1, 2), "a"},
		"unique with the date":            {"a,b,date" + numbered("A#,B#x,2024-01-01 A#,B#y,2024-01-02", 1, 2), "a"},
		"a pair in the order of the file": {"a,b,km" + numbered("A,T#,1.5 B,T#,1.5 C,T#,1.5", 1, 9), "a b"},
		"no pair without a value":         {"a,b" + numbered("A,T# B,T# C,T#", 1, 9), "b"},
		"no pair with numbers":            {"a,b,km" + numbered("7#,T#,1.5 8#,T#,1.5 9#,T#,1.5", 1, 9), "b"},
		"unless they make a grid":         {"a,b,km" + numbered("70,T#,1.5 80,T#,1.5 90,T#,1.5", 1, 9), "a b"},
		"two fifths need no pair":         {"a,b,km A,X,1.5 A,Y,1.5 B,X,1.5 B,Y,1.5 B,Y,1.5", "a"},
		"a pair tells three fifths":       {"a,b,km" + strings.Repeat(" A,X,1.5", 5) + " A,Y,1.5 A,Z,1.5 B,X,1.5 B,Y,1.5 B,Z,1.5", "a b"},
		"a pair tells too little":         {"a,b,km" + strings.Repeat(" A,X,1.5", 6) + " A,Y,1.5 A,Z,1.5 B,X,1.5 B,Y,1.5 B,Z,1.5", "b"},
	} {
		s, columns := surveyOf(t, c.rows)
		if p := s.Propose(columns, nil); strings.TrimSpace(p.Subject+" "+p.SubjectPart) != c.want {
			t.Errorf("%s: got %+v, want %q", name, p, c.want)
		}
	}
}

func TestAGapInTheNamesDoesNotMakeAmountsTheSubject(t *testing.T) {
	for amounts, want := range map[string]string{
		"1.5|2|4|7.5": "sku",
		"1,50 €|2,00 €|1.250,00 €|1.253,50 €":   "sku",
		"$15|$20|$1,250|$1,285":                 "sku",
		"5,-|6,-|1\u00a0250,-|1\u00a0261,-":     "sku",
		"CHF|EUR|USD|GBP":                       "b",
		"12 kg|1.5 kg|3 kg|16.5 kg":             "sku",
		"1 High St|2 High St|3 Rye Rd|4 Rye Rd": "b",
		"10.100.100.1|10.100.100.2|1.2.3|1.2.4": "b",
	} {
		cells := strings.Split(amounts, "|")
		text := fmt.Sprintf("sku\tb\nA1\t%s\nA2\t%s\nA3\t%s\n\t%s\n", cells[0], cells[1], cells[2], cells[3])
		f := must(table.Unpack(t.Context(), strings.NewReader(text), "t.tsv", "", table.Resources{TempDir: t.TempDir()}))
		t.Cleanup(func() { f.Close() })

		opened := must(table.Open(t.Context(), f, table.Options{}, nil))
		s := must(NewSurvey(t.Context(), opened, opened.Columns))
		if got := s.Propose(opened.Columns, nil).Subject; got != want {
			t.Errorf("beside %s, the subject is %q, want %q", amounts, got, want)
		}
	}
}

func TestAFewValuesOfTheBestColumnsAreLookedUp(t *testing.T) {
	s, columns := surveyOf(t, "x,a,b,c,d,e,f"+numbered("x,A#,B#,C#,D#,E#,F#", 1, 2500))
	var asked []string
	p := s.Propose(columns, func(name string) bool {
		asked = append(asked, name)
		return name[0] == 'E' && len(name) < 4 || name == "D1"
	})
	if want := strings.Fields("A1 A3 A9 A27 A81 A243 A729 A2187 B1"); len(asked) != lookedUp*examplesKept || !slices.Equal(asked[:9], want) || p.Subject != "e" {
		t.Errorf("it asks for %v, and proposes %+v", asked, p)
	}
	s, _ = surveyOf(t, "a,b "+strings.Repeat("x", assertion.MaxNameBytes)+","+strings.Repeat("x", assertion.MaxNameBytes+1))
	if a, b := s.columns[0], s.columns[1]; a.quantities != 0 || b.quantities != 1 || b.examples[0] != a.examples[0] {
		t.Errorf("a text that is too long for a name gives %+v", b)
	}
}

func TestWhichColumnsOnlyNumberTheRows(t *testing.T) {
	for rows, want := range map[string]bool{
		"x,Row_No x,70 x,70": true,
		"x,# x,one":          false,
		"#,x" + numbered("#,x", 1, 9) + " note,x": true,
		"#,x" + numbered("#,x", 1, 8) + " note,x": false,
		`a,x 1,x \N,x ,x 2,x`:                     true,
		"a,x 1,x 2,x 2,x":                         false,
		"a,x 0,x 5,x":                             true,
		"a,x 0,x 6,x":                             false,
		"a,x 1,x 6,x":                             true,
		"a,x -1,x 0,x":                            false,
		"a,x" + numbered("#,x", 2, 10):            false,
		"a,x" + numbered("#,x", 2, 11):            true,
		"x,a x,1 x,2":                             false,
		"x,a_idx x,1 x,2":                         true,
		"id,x 501,x 502,x":                        false,
		"id,x 501,x 502,x 503,x":                  true,
		"id,x 501,x 503,x 502,x":                  false,
		"id,x 501,x 502,x 504,x":                  false,
		"a,x 501,x 502,x 503,x":                   false,
	} {
		s, _ := surveyOf(t, rows)
		if got := slices.ContainsFunc(s.columns, (*column).numbersRows); got != want {
			t.Errorf("%s: got %v", rows, got)
		}
	}
}

func TestTheFullestColumnsComeInTheOrderOfTheFile(t *testing.T) {
	opened := must(table.Open(t.Context(), file(t, `{"a":1,"b":{},"c":1,"d":1,"e":1,"f":1} {"b":{},"d":1,"e":1,"f":1} {"b":{},"e":1,"f":1} 7`), table.Options{}, nil))
	s := must(NewSurvey(t.Context(), opened, []string{"a", "b", "c", "d", "E", ""}))
	for n, want := range map[int]string{0: "", 1: "E", 2: "d E", 3: "a d E", 4: "a c d E", 9: "a b c d E"} {
		if got := strings.Join(s.Fullest(n), " "); got != want || s.rows != 3 {
			t.Errorf("the %d fullest of %d rows are %q, want %q", n, s.rows, got, want)
		}
	}
}

func TestASurveyReadsABoundedNumberOfCells(t *testing.T) {
	const columns = 10_000
	opened := must(table.Open(t.Context(), file(t, "a"+numbered("#", 1, 300)), table.Options{}, nil))
	if s := must(NewSurvey(t.Context(), opened, slices.Repeat([]string{"a"}, columns))); s.rows != surveyedCells/columns+1 {
		t.Errorf("it reads %d rows", s.rows)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := NewSurvey(ctx, opened, opened.Columns); !errors.Is(err, context.Canceled) {
		t.Errorf("a cancelled survey gives %v", err)
	}
}

func TestWhereTheRecordsOfADocumentAre(t *testing.T) {
	for document, want := range map[string]string{
		`{"a":{},"b":{}}`:                         "",
		`{"a":{},"b":{},"c":{},"n":1}`:            "",
		`{"a":{"l":[{},{}]},"b":{},"c":{}}`:       "*",
		`{"a":{"l":[{},{},{}]},"b":{},"c":{}}`:    "a.l",
		`{"b":[{},{}],"a":[{},{}],"c":[{}]}`:      "a",
		`{"a":[{}],"b.c":{"d":[{},{}],"e":[]}}`:   `b\.c.d`,
		`{"a":{"numbers":[1,2,3]},"text":"[{}]"}`: "",
	} {
		if s, _ := surveyOf(t, document); s.RowsPath() != want {
			t.Errorf("%s: %q, want %q", document, s.RowsPath(), want)
		}
	}
}

func TestAColumnOfMarksForMissingValuesIsNoSubject(t *testing.T) {
	survey, columns := surveyOf(t, "date,USD,CYP"+numbered("2024-03-#,1.#,N/A", 10, 30))
	if got := survey.Propose(columns, nil); got.Subject != "date" {
		t.Errorf("the subject is %q", got.Subject)
	}
}
