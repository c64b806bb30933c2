package mapping

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/table"
)

func TestASecondHeaderIsRecognised(t *testing.T) {
	for rows, want := range map[string]string{
		"s,v,w a,1,2 s,w b,3":                 "line 3 looks like a second header",
		"s,v,w a,1,2 s,x,v,w,y,z b,3,4,5,6,7": "line 3 looks like a second header",
		"s,v,w a,1,2 s,v,w,x b,3,4,5":         "line 3 looks like a second header",
		"s,v a,1 c,2 S,count b,3":             "line 4 looks like a second header",
		"day,s,v Mon,a,1 s,v b,3":             "line 3 looks like a second header",
		"s,v,2023 a,1,2 s,2023,2024 b,3,4":    "line 3 looks like a second header",
		"s,w a,2 s,v,w b,3,4":                 "line 3 is a second header",
		"s,w a,2 c,4 s,v,x b,3,4":             "line 4 is a second header",

		"s,v,w a,1,2 s,v b,3":                "", // which leaves v in its place
		"s,v,w a,v,w b,v, c,,w":              "", // ticked boxes
		"s,v,w,x,y a,1,2,w,v":                "",
		"s,Oslo height,94 by,us s,v,x b,3,4": "", // what is said about the table
		"s,v,1,2 a,1,2,1 b,2,1,2":            "",
		"s,v a,text s,other b,more":          "",
	} {
		_, err := planOf(mappingWith(t, ""), strings.ReplaceAll(rows, " ", "\n"))
		if !strings.HasPrefix(message(err), want) || (err == nil) != (want == "") {
			t.Errorf("%s gives %v, want %q", rows, err, want)
		}
	}

	_, results := answered(t, "", "s,w,v\na,1,2\ns,v,x\nb,3,4\n", nil, false)
	same(t, "the ways on", results, []string{"a v='2'", "b v='3'", "a v='2'; s v='x'; b v='4'"})

	_, results = answered(t, "value_columns: [v], fields: {v: {from: [v, x, y]}}", "s,w,v\na,1,2\ns,w,x,y\nb,1,3,4\n", nil, false)
	same(t, "the ways on if the second header fits better", results, []string{"a v='2'", "b v='3'"})
}

func TestARememberedDecimalMarkYieldsToProof(t *testing.T) {
	for _, c := range []struct {
		name, rows string
		remembered bool
		want       string
	}{
		{"several proofs", "a;1.255 b;2.5 c;3.752 d;4.125 e;7.25", false, "1 way"},
		{"a slip", "a;1.255 b;2.5 c;3.752", false, "a v=1255"},
		{"one proof", "a;1.255 b;2.5 c;3.752", true, "2 ways"},
		{"thousands now", "a;1,255 b;2.5", true, "2 ways"},
		{"the proof of another column", "a;1.255;2.5", true, "2 ways"},
		{"no proof", "a;1.255 b;3.752", true, "a v=1255"},
		{"proof of both", "a;1.255 b;2,5 c;3.5", true, "a v=1255"},
		{"nothing is ambiguous", "a;2.5 b;7.25", true, "a v=2.5"},
	} {
		m := mappingWith(t, "value_columns: [v, w], object_type: number, decimal_mark: comma")
		m.File.Remembered.DecimalMarks = c.remembered
		plan, err := planOf(m, "s;v;w\n"+strings.ReplaceAll(c.rows, " ", "\n"))
		if doubt, asks := errors.AsType[*table.Ambiguity](err); asks {
			same(t, c.name, table.Count(len(doubt.Ways), "way"), c.want)
			continue
		}
		if err != nil {
			t.Fatal(err)
		}

		same(t, c.name, outcomes(t, plan)[0], c.want)
		same(t, c.name+": the next file has points", plan.Mapping().DecimalMark == "point", c.want == "a v=2.5")
	}

	_, results := answered(t, "value_columns: [v, w], object_type: number, decimal_mark: comma", "s;v;w\na;1.255;3.125\nb;2.5;\n", nil, false)
	same(t, "one answer for all columns", results, []string{"a v=1.255; a w=3.125; b v=2.5"})
}

func TestAPredicateWithManyValuesHasSets(t *testing.T) {
	many := &knownCluster{description: assertion.Schema{Values: assertion.ValuesMany}}
	problem, _ := answered(t, "", `{"s":"a","v":[40,41,41]}`, many, true)
	same(t, "the problem", problem, "")
}

func TestVersionsAreAskedAboutInAGuess(t *testing.T) {
	const versions = "s,v\na,3.9\nb,3.10\n"
	_, results := answered(t, "object_type: auto", versions, nil, true)
	same(t, "the ways on", results, []string{"a v='3.9'; b v='3.10'", "a v=3.9; b v=3.1"})

	for name, c := range map[string]struct {
		content string
		cluster *knownCluster
		guessed bool
	}{
		"no guess":      {versions, nil, false},
		"a schema":      {versions, &knownCluster{description: assertion.Schema{Type: assertion.TypeNumber}}, true},
		"prices":        {"s,v\na,3.90\nb,3.10\n", nil, true},
		"other numbers": {"s,v\na,2.9\nb,3.10\n", nil, true},
	} {
		problem, _ := answered(t, "object_type: auto", c.content, c.cluster, c.guessed)
		same(t, name, problem, "")
	}
}

func TestAFieldThatOnlyEarlierRecordsHadIsEmpty(t *testing.T) {
	cluster := &knownCluster{layout: basis.Layout{Columns: []string{"s", "v", "W", "gone"}}}
	plan, err := plainImport(t, "value_columns: [v, w], skip: [{column: gone, if: .}]", `{"s":"a","v":1}`, cluster)
	if err != nil {
		t.Fatal(err)
	}
	same(t, "claims", outcomes(t, plan), []string{"a v='1'"})
	same(t, "emptied", plan.EmptiedPredicates(), []string{"w"})
	same(t, "columns for the next file", plan.Table().Headings(), []string{"s", "v", "w", "gone"})

	for name, c := range map[string]struct{ keys, lines string }{
		"a new field": {"value_columns: [v, x]", `{"s":"a","v":1}`},
		"the subject": {"", `{"id":"a","v":1}`},
		"a header":    {"value_columns: [v, w]", "s,v a,1"},
	} {
		if _, err := plainImport(t, c.keys, c.lines, cluster); !errors.Is(err, table.ErrNoColumn) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestLastDaysCountIfPeriodsFollowDayByDay(t *testing.T) {
	const first = "a,8,2024-01-01,2024-12-31 "
	for _, c := range []struct {
		name, keys, rows string
		before           bool
		want             string
	}{
		{"the next day", "", first + "a,9,2025-01-01,2025-12-31", false, "2025-01-01"},
		{"in any order, and open", "", "a,7,,2023-12-31 a,9,2025-01-01, " + first, false, "2024-01-01"},
		{"in a zone", "timezone: Europe/Berlin", first + "a,9,2025-01-01,", false, "2024-12-31T23:00:00Z"},
		{"another subject", "", first + "b,9,2025-01-01,", false, "2024-12-31"},
		{"also a gap", "", first + "a,9,2025-01-01,2025-03-31 a,7,2025-06-01,", false, "2024-12-31"},
		{"a later file", "", first, true, "2025-01-01"},
		{"a later file with proof", "", first + "a,9,2024-12-31,", true, "2024-12-31"},
		{"a single day", "", "a,8,2024-05-01,2024-05-01", true, "2024-05-02"},
		{"a year", "", "a,8,2024,2025", true, "2025"},
		{"no end", "", "a,8,2024-01-01,9999-12-31", true, "9999-12-31"},
	} {
		cluster := &knownCluster{layout: basis.Layout{LastDays: c.before}}
		plan, err := plainImport(t, "valid_from_column: from, valid_until_column: to, "+c.keys, "s,v,from,to "+c.rows, cluster)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}

		if got := string(plan.FirstClaims[0].Claim.SourceMetadata); !strings.Contains(got, `"valid_until":"`+c.want+`"`) {
			t.Errorf("%s: got %s, want the end %s", c.name, got, c.want)
		}
		same(t, c.name+" is remembered", plan.DateOrders("survey")[basis.PeriodEnds] == basis.LastDay, c.want != "2024-12-31")
	}
}

func TestAFileWithoutEndsPassesOnThatLastDaysCount(t *testing.T) {
	cluster := &knownCluster{orders: map[string]DateOrders{"bus": {basis.PeriodEnds: basis.LastDay}}}
	plan, err := plainImport(t, "source_column: by", "s,v,by a,8,rail b,9,bus", cluster)
	if err != nil {
		t.Fatal(err)
	}
	same(t, "a source whose last days count", plan.DateOrders("bus")[basis.PeriodEnds], basis.LastDay)
	same(t, "another source", plan.DateOrders("rail")[basis.PeriodEnds], "")
}

func TestOnlyARuleForASpreadsheetErrorRewritesIt(t *testing.T) {
	const refused = "it holds the spreadsheet error"
	for keys, want := range map[string]string{
		`normalize: ['#DIV/0!=0'], object_type: number`:        "a v=0",
		`normalize: ['^#=none']`:                               "a v='none'",
		`normalize: ['(\d+)=$1']`:                              refused,
		`normalize: ['\d=some']`:                               refused,
		`normalize: ['(.+)=$1 kg']`:                            refused,
		`fields: {v: {from: v, normalize: '#DIV/0!=none'}}`:    "a v='none'",
		`fields: {v: {from: v, normalize: '\d+'}}`:             refused,
		`fields: {v: {from: v, lookup: {'#DIV/0!': none}}}`:    "a v='none'",
		`fields: {v: {from: v, lookup: {x: y}, otherwise: z}}`: refused,
	} {
		plan, err := planOf(mappingWith(t, keys), "s,v\na,#DIV/0!\n")
		if err != nil {
			t.Fatal(err)
		}
		if got := outcomes(t, plan)[0]; !strings.Contains(got, want) {
			t.Errorf("%s gives %s, want %s", keys, got, want)
		}
	}
}

func TestAFileThatReturnsToAnEarlierContentGetsItsOwnTime(t *testing.T) {
	for name, c := range map[string]struct {
		last basis.ImportTimes
		want uint64
	}{
		"modified since":          {basis.ImportTimes{Stored: 2500, Dated: 2000}, 3000},
		"modified before":         {basis.ImportTimes{Stored: 3500, Dated: 2000}, 1000},
		"the same as last time":   {basis.ImportTimes{Stored: 1500, Dated: 1000}, 1000},
		"a file of another name":  {basis.ImportTimes{}, 1000},
		"older than the last one": {basis.ImportTimes{Stored: 2500, Dated: 3100}, 1000},
	} {
		keyring := t.TempDir()
		timeOf := func(modified int64, last basis.ImportTimes) uint64 {
			in := inputOf(t, "s,v\na,open\n")
			in.Modified, in.Lookup = time.Unix(modified, 0), &knownCluster{lastImport: last}
			plan, err := in.Plan(t.Context(), mappingWith(t, "timestamp: ''"), keyring)
			if err != nil {
				t.Fatal(err)
			}
			plan.RememberTime()
			return plan.Timestamp()
		}

		timeOf(1000, basis.ImportTimes{})
		same(t, name, timeOf(3000, c.last), c.want)
		same(t, name+", and a copy", timeOf(4000, basis.ImportTimes{}), c.want)
	}
}
