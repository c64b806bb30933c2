package table

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestTheCellsOfJSON(t *testing.T) {
	const half = `the string has a \u escape that is only half a character`
	for value, want := range map[string]Cell{
		`"x"`:                  stringCell("x"),
		`"\u00e9\n"`:           stringCell("é\n"),
		`"\uFFFD` + "\ufffd\"": stringCell("\ufffd\ufffd"),
		`"\ufffd\ud83d"`:       {Text: "\ufffd\ufffd", Kind: StringCell, Problem: half},
		`-1.50`:                numberCell("-1.50"),
		`false`:                booleanCell("false"),
		`null`:                 untyped(""),
		`[1, 2]`:               {Text: "[1, 2]", Kind: StringCell, List: true, Problem: "it holds a list, not a single value"},
		`{}`:                   {Text: "{}", Kind: StringCell, Problem: "it holds an object, not a single value: add .KEY to its name for one value, .* for all, or .*.$key for its keys"},
		`1,"a":1`:              numberCell("1"),
		`1,"a":[1]`:            {Text: "[1]", Kind: StringCell, Problem: "the object has this key twice, with different values"},
	} {
		same(t, value, cellsOf(t, `{"a":`+value+`}`, Options{}, "a"), []Cell{want})
	}
}

func TestABadRecordDoesNotTakeTheOthersWithIt(t *testing.T) {
	for content, want := range map[string][]string{
		"{\"a\":1}\r\n[2]\r{\"a\":3} x\n{\"a\":4\n{\"a\":}\n{a:1}\n{\"a\":5},\n": {
			`1 {"a":1} `,
			`2 [2] not a JSON object: "[2]"`,
			`3 {"a":3} x not a JSON object: something follows it`,
			`4 {"a":4 not a JSON object: it is not closed`,
			`5 {"a":} not a JSON object: invalid character`,
			`6 {a:1} not a JSON object: invalid character`,
			`7 {"a":5} `,
		},
		"```json\n[{\"a\":1}, \"x,]\\\"\", [[2],3],\n// a, b]\n4]\n```": {
			`2 {"a":1} `,
			`2 "x,]\"" not a JSON object: "\"x,]\\\"\""`,
			`2 [[2],3] not a JSON object: "[[2],3]"`,
			`4 4 not a JSON object: "4"`,
		},
		"[{\"a\":\"open\n},{\"a\":2}]": {
			"1 {\"a\":\"open\n} not a JSON object: invalid character",
			`2 {"a":2} `,
		},
	} {
		var got []string
		for _, row := range mustReadRows(t, mustOpen(t, content, Options{}, "a")) {
			got = append(got, fmt.Sprintf("%d %s %s", row.Line, row.Raw, row.Problem))
		}
		// The rest of a message is that of encoding/json.
		if !slices.EqualFunc(got, want, strings.HasPrefix) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestJSONThatHasNoRowsToRead(t *testing.T) {
	for _, c := range []struct{ content, rows, want string }{
		{"[\n[1],\n[2]]", "", `line 2: not a JSON object: "[1]"`},
		{"[{\"a\":1},\n", "", "line 2: the JSON array is not closed: the file is incomplete"},
		{"[\n{\"a\":\n1", "", "line 2: the JSON value that begins here is not closed"},
		{`{"d":[]}`, "d", `--rows "d" leads to no records: name a list or an object, as in data.items, or *.items within a list`},
		{"{\"d\":[\n{\"a\":1}", "d", "line 2: the JSON is not closed: the file is incomplete"},
		{"{\"d\":[\n{\"a\":1", "d", "line 2: the JSON is not closed: the file is incomplete"},
		{`{"d"`, "d", "line 1: the JSON is not closed: the file is incomplete"},
		{`{"d" []}`, "d", `line 1: the JSON is damaged at "\"d\"": a key in double quotes and a colon belong here`},
		{`{"x":1,7 :[]}`, "d", `line 1: the JSON is damaged at "7": a key in double quotes and a colon belong here`},
		{`{"\d":[]}`, "d", `line 1: the JSON is damaged at "\"\\d\"": a key in double quotes and a colon belong here`},
		{"{\"x\":\n}", "d", `line 2: the JSON is damaged at '}': a value belongs here`},
		{`{"d":]}`, "d", `line 1: the JSON is damaged at ']': a value belongs here`},
	} {
		same(t, c.content, failure(t, c.content, Options{Rows: c.rows}, "a"), c.want)
	}
	same(t, "the columns of an empty list", mustOpen(t, "[]", Options{}, "b", "a", "A").Columns, []string{"A", "b"})
}

func TestObjectsWithManyKeys(t *testing.T) {
	object := func(keys int) string {
		var members []string
		for i := range keys {
			members = append(members, fmt.Sprintf(`"k%d":%[1]d`, i))
		}
		return "{" + strings.Join(members, ",") + "}"
	}
	table := mustOpen(t, "["+object(maxColumns)+","+object(maxColumns+1)+"]", Options{}, "K_300")
	rows := mustReadRows(t, table)
	same(t, "the last columns", table.Columns[maxUnwantedKeys-1:], []string{"k255", "k300"})
	same(t, "the wanted cell", rows[0].Cell(maxUnwantedKeys), numberCell("300"))
	same(t, "the problem", rows[1].Problem, "not a JSON object: more than 16384 keys")
}

func TestPathsLeadToNestedValues(t *testing.T) {
	const record = `{"o":{"x":1,"y":{"z":"deep"},"p.q":2},"l":[{"n":"a"},{"m":0},{"n":"c"}],"o.x":3,"Dotted.Name":4,"dotted":{"name":5},"twice":{"k":1,"k":2},"*":6}`
	for path, want := range map[string]Cell{
		"o.y.z":       stringCell("deep"),
		`o.p\.q`:      numberCell("2"),
		"o.x":         numberCell("3"),
		"dotted.name": numberCell("4"),
		"l.0.n":       stringCell("a"),
		"l.2.n":       stringCell("c"),
		"l.-1.n":      stringCell("c"),
		"l.-3.n":      stringCell("a"),
		"l.*.n":       listCell(`["a","c"]`),
		"o.y.*":       listCell(`["deep"]`),
		"o.*.$key":    listCell(`["x","y","p.q"]`),
		"*.x":         listCell(`[1]`),
		"twice.k":     {Text: "2", Kind: NumberCell, Problem: "the object has this key twice, with different values"},
	} {
		same(t, path, cellsOf(t, record, Options{}, path), []Cell{want})
	}
	for _, path := range []string{"l.3.n", "l.-4.n", "l.first.n", "l.*.none", "o.y.z.more", "O.y.z"} {
		if got := failure(t, record, Options{}, path); !strings.HasPrefix(got, "there is no column") {
			t.Errorf("%s gives %q", path, got)
		}
	}
}

func TestNestedRowsTakeWhatTheyNeedFromTheirSurroundings(t *testing.T) {
	const shops = `{"skipped": [{"x": "]}"}, 1.5, true],
"shops": {
  "north": {"items": [
    {"n": 1},
    { }], "town": {"name": "Ayr"}},
  "closed": {"items": null},
  "so\u0075th": {"town": {"name": "Rye"}, "items": [{"n": 3}]}},
"year": 2024}`
	for _, c := range []struct{ content, rows, columns, want string }{
		{shops, "shops.*.items", "n $key", "4:1|0 5:|1 7:3|0"},
		{shops, "shops.*.items.*", "$parent.$key", "4:north 5:north 7:south"},
		{shops, "shops.*.items", "$parent.town.name $parent.$parent.year", "4:Ayr|2024 5:Ayr|2024 7:Rye|2024"},
		{shops, "shops.*.items", "$value.n $parent.$value.town.name", "4:1|Ayr 5:|Ayr 7:3|Rye"},
		{shops, "shops.south.items", "n $parent.year", "7:3|2024"},
		{shops, "shops", "$key town.name", "3:north|Ayr 6:closed| 7:south|Rye"},
		{`[[{"n":1}],[{"n":2},{"n":3}]]`, "1", "n", "1:2 1:3"},
		{`{"a.b":{"x":1,"y":"two","z":[3]}}`, `a\.b`, "$key $value", "1:x|1 1:y|two 1:z|!"},
		{`{"d":[7,{"n":1}]}`, "d", "n", "1:! 1:1"},
		{"{\"d\":[{\"n\":1}]}\n7\n{\"d\":[{\"n\":2}]}\n8", "d", "n", "1:1 3:2"},
	} {
		got, err := dump(t, c.content, Options{Rows: c.rows}, strings.Fields(c.columns)...)
		same(t, c.columns+" at "+c.rows, got+message(err), c.want)
	}
	table := mustOpen(t, shops, Options{Rows: "shops.*.items"}, "n", "$parent.$key")
	rows := mustReadRows(t, table)
	same(t, "records that stand alone", []string{rows[0].Raw, rows[1].Raw}, []string{`{"$parent.$key":"north","$key":0,"n": 1}`, `{"$parent.$key":"north","$key":1 }`})
	same(t, "the notes", table.Notes(), []string{`line 6: has no rows at "shops.*.items"`})
	for _, path := range []string{"$parent.$parent.$key", "$parent.$parent.$parent.year", "$parent"} {
		if got := failure(t, shops, Options{Rows: "shops.*.items"}, path); !strings.HasPrefix(got, "there is no column") {
			t.Errorf("%s gives %q", path, got)
		}
	}
}

func TestAValueBesideTheRowsMayHaveAnyLength(t *testing.T) {
	content := `{"image":"` + strings.Repeat("x", MaxRowBytes) + `","d":[{"a":1}]}`
	same(t, "the columns", mustOpen(t, content, Options{Rows: "d"}).Columns, []string{"$key", "a"})
}

func TestRecordsAreReadAlikeInEveryWrapping(t *testing.T) {
	rapid.Check(t, func(r *rapid.T) {
		texts := rapid.SliceOfN(rapid.StringMatching("[a\"\\\\{}\\[\\],:\n é]{0,6}"), 1, 4).Draw(r, "texts")
		var records []map[string]string
		var lines []string
		var want []Cell
		for _, text := range texts {
			records, want = append(records, map[string]string{"a": text}), append(want, stringCell(text))
			lines = append(lines, `{"a":`+jsonString(text)+`}`)
		}
		array, _ := json.MarshalIndent(records, "", " ")
		nested, _ := json.Marshal(map[string]any{"before": texts, "d": records, "later": records})
		for content, o := range map[string]Options{
			string(array): {}, strings.Join(lines, "\r\n"): {}, string(nested): {Rows: "d"}, "- " + strings.Join(lines, "\n- "): {Format: YAML},
		} {
			if got := cellsOf(t, content, o, "a"); !slices.Equal(got, want) {
				r.Fatalf("%s gives %+v", content, got)
			}
		}
	})
}
