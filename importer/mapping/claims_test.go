package mapping

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/table"
)

func TestEachPartOfAClaimComesFromItsColumnOrFromTheMapping(t *testing.T) {
	const content = "s,v,by,class,sure,at,from\na,1,north,Expert,0.5,1970-01-02,1999\nb,2,south,clinical,25%,1970-01-03,\n"
	claim := func(subject, value, source string, class assertion.SourceClass, confidence float64, timestamp uint64, metadata string) assertion.Hash {
		a := assertion.Assertion{Subject: subject, Predicate: "v", Object: assertion.Text(value), SourceHash: client.SourceHash(source),
			SourceClass: class, Confidence: confidence, Timestamp: timestamp}
		if metadata != "" {
			a.SourceMetadata = json.RawMessage(metadata)
		}
		return a.ContentHash()
	}
	for _, c := range []struct {
		keys    string
		sources []string
		want    []assertion.Hash
	}{
		{"source: ' survey ', confidence: 0.75, timestamp: '7'", []string{"survey", "survey"}, []assertion.Hash{
			claim("a", "1", "survey", assertion.Anecdotal, 0.75, 7, ""), claim("b", "2", "survey", assertion.Anecdotal, 0.75, 7, "")}},
		{"source_column: by, source_class_column: class, confidence_column: sure, timestamp_column: at, valid_from_column: from", []string{"north", "south"}, []assertion.Hash{
			claim("a", "1", "north", assertion.Expert, 0.5, 86400, `{"valid_from":"1999"}`), claim("b", "2", "south", assertion.Clinical, 0.25, 2*86400, "")}},
	} {
		plan := mustPlan(t, mappingWith(t, c.keys), content)
		for i, row := range mappedRows(t, plan) {
			u := row.Claims[0]
			if u.Claim.ContentHash() != c.want[i] || u.Source != c.sources[i] || plan.Source(row.Row) != c.sources[i] || u.Line != i+2 || u.Column != "v" {
				t.Errorf("%s: got %+v with %+v", c.keys, u, u.Claim)
			}
		}
		same(t, c.keys, plan.Dated(), strings.Contains(c.keys, "timestamp_column"))
	}
}

func TestAFaultRefusesItsCellOrItsWholeRow(t *testing.T) {
	const empty = ": it is empty, and the row's claims need it"
	long := strings.Repeat("x", assertion.MaxNameBytes+1)
	for _, c := range []struct {
		keys, content string
		want          []string
		nulls         int
		predicate     string // of the first refusal
	}{
		{"", "s,v\n,1\n\\N,2\n", []string{"line 2: column s" + empty, "line 3: column s" + empty}, 0, ""},
		{"source_column: by", "s,v,by\n,1,\n", []string{"line 2: column s" + empty}, 0, ""},
		{"", "s,v\na,1,2\n", []string{"line 2: 3 cells, but 2 columns"}, 0, ""},
		{"", "v,s\n1\n", []string{"line 2: column s" + empty}, 0, ""},
		{"", `[{"v":1},{"s":[1],"v":2},{"s":null}]`, []string{`line 1: column s: there is no column "s" in this row`, "line 1: column s: it holds a list", "line 1: column s" + empty}, 0, ""},
		{"confidence_column: c", "s,v,c\na,1,high\n", []string{`line 2: column c: "high" is not a confidence`}, 0, ""},
		{"value_columns: [u, v, w]", "s,u,v,w\n" + long + ",,1,2\n", []string{"line 2: column s: "}, 0, ""},
		{"value_columns: [u, v, w], object_type: number", "s,u,v,w\na,,x,2\n", []string{"a w=2", `line 2: column v: "x" is not a number`}, 1, "v"},
		{"value_columns: [v, w], object_type: number, split: ;", "s,v,w\na,1;x,2\n", []string{"a w=2", `line 2: column v: "x" is not a number`}, 0, "v"},
		{"value_columns: [v, " + long + "]", "s,v," + long + "\na,1,2\n", []string{"a v='1'", `line 2: column "xxx`}, 0, long},
		{longTable, "s,p,o\na,,\nb,,1\n", []string{"line 3: column p" + empty}, 1, ""},
		{longTable, "s,p,o\na," + long + ",1\n", []string{"line 2: column p: "}, 0, ""},
		{longTable + "object_type: number", "s,p,o\na, depth ,x\n", []string{`line 2: column o: "x" is not a number`}, 0, "depth"},
		{"value_columns: [], predicate: depth, object_column: o, object_type: number", "s,o\na,x\n", []string{`line 2: column o: "x" is not a number`}, 0, ""},
		{"value_columns: [], predicate: " + long + ", object_column: o", "s,o\na,x\n", []string{"line 2: column o: "}, 0, ""},
		{"valid_from_column: f, valid_until_column: u", "s,v,f,u\na,1,2001,2000\n", []string{
			"line 2: column u: valid_until (2000) must be later than valid_from (2001), because the end of a period is excluded"}, 0, ""},
		{"valid_from_column: f, valid_until: '2000'", "s,v,f\na,1,2001\n", []string{"line 2: column f: valid_until (2000)"}, 0, ""},
		{"valid_from_column: f, valid_until: '2000'", "s,v,f\n,1,2001\n", []string{"line 2: column s" + empty}, 0, ""},
		{"valid_from_column: f, fields: {f: {join: [g], with: /}}", `{"s":"a","v":1,"g":{}}`, []string{"line 1: column f: its part g: it holds an object"}, 0, ""},
	} {
		plan := mustPlan(t, mappingWith(t, c.keys), c.content)
		got := outcomes(t, plan)
		for i := range min(len(got), len(c.want)) {
			got[i] = got[i][:min(len(got[i]), len(c.want[i]))]
		}
		same(t, c.content, got, c.want)
		same(t, c.content, []int{plan.Nulls, plan.Claims + plan.Refused}, []int{c.nulls, len(c.want)})
		same(t, c.content, plan.RefusedPredicate(plan.FirstRefusals[0]), c.predicate)
	}
}

func TestOptionsDecideHowAColumnIsRead(t *testing.T) {
	for _, c := range []struct{ keys, content, want string }{
		{"object_type: boolean", "s,v\na,yes\n", "a v=true"},
		{"object_type: number", "s,v\na,1000000\n", "a v=1000000"},
		{"object_type: number, decimal_mark: comma", "s;v\na;1.250\n", "a v=1250"},
		{"value_columns: [v, w], object_type: number, decimal_mark: comma, columns: {W: {decimal_mark: point}}", "s;v;w\na;1.250;1.250\n", "a v=1250, a w=1.25"},
		{"value_columns: [v, V], columns: {V: {object_type: number}}", "s,v,V\na,1,2\n", "a v='1', a V=2"},
		{"value_columns: ['v '], columns: {'v ': {object_type: number}}", "s,v\na,1\n", "a v=1"},
		{"value_columns: [v, w], missing: [x], columns: {w: {missing: [y]}}", "s,v,w\na,x,x\nb,y,y\n", "a w='x', b v='y'"},
		{"value_columns: [v, w], split: ;, columns: {w: {split: /}}", "s,v,w\na,1;2/3,1;2/3\n", "a v='1', a v='2/3', a w='1;2', a w='3'"},
		{"split: /, missing: [n/a]", "s,v\na,n/a\nb,n/b\n", "b v='n', b v='b'"},
		{"split: ;, missing: [n/a], normalize: ['^.']", "s,v\na,n/a;xy\n", "a v='x'"},
		{"null_pattern: '^-+$'", "s,v\na,--\nb,-1\n", "b v='-1'"},
		{"normalize: ['^$=empty', 'x=y', 'y=z']", "s,v\na,\nb,x\n", "b v='z'"},
		{`object_type: auto, normalize: ['\d+']`, `[{"s":"a","v":"7 m"},{"s":"b","v":"8"}]`, "a v=7, b v='8'"},
		{"object_type: auto", "s,v\n,metres\na,1.0\nb,x,surplus\n", "line 2: column s: it is empty, and the row's claims need it, a v=1, " +
			"line 4: 3 cells, but 2 columns: put quotes around a cell that contains the separator"},
		{"columns: {v: {scale: 1e-300}}", "s,v\na,1e-300\nb,0\n", `line 2: column v: "1e-300" is too large or too small for a number once it is scaled, b v=0`},
		{"predicate_column: p", "s,v,p\na,1,x\n", "a v='1'"},
		{longTable + "columns: {o: {object_type: number}, Zip: {object_type: text}}", "s,p,o\na,depth,01\na,zip,01\n", "a depth=1, a zip='01'"},
		{"value_columns: [], predicate: depth, object_column: o, columns: {depth: {scale: 10}}", "s,o\na,2\n", "a depth=20"},
	} {
		same(t, c.keys, strings.Join(outcomes(t, mustPlan(t, mappingWith(t, c.keys), c.content)), ", "), c.want)
	}
}

func TestOnlyTheFirstTenThousandPredicatesGetTypesOfTheirOwn(t *testing.T) {
	m := mappingWith(t, longTable+"columns: {chosen: {}}")
	columns := newValueColumns(&m)
	longest := strings.Repeat("x", assertion.MaxNameBytes)
	same(t, "long names", []string{columns.named(longest).Name, columns.named(longest + "x").Name}, []string{longest, "o"})
	for i := range maxValueColumns - 3 {
		columns.named(fmt.Sprint(i))
	}
	var got []string
	for _, name := range []string{"last", "further", "chosen", "0"} {
		got = append(got, columns.named(name).Name)
	}
	same(t, "late names", got, []string{"last", "o", "chosen", "0"})
}

func TestRenameMakesTheSubjects(t *testing.T) {
	m := mappingWith(t, "")
	m.Rename = func(id string) string { return "survey:" + id }
	same(t, "with ids", outcomes(t, mustPlan(t, m, "s,v\n 7 ,1\n,2\n")), []string{"survey:7 v='1'", "line 3: column s: it is empty, and the row's claims need it"})
	same(t, "an empty id", m.SubjectFor(" "), "")

	m.SubjectColumn, m.ObjectType = "", "auto"
	plan := mustPlan(t, m, "w,v\na,12\n a ,12\na1,2\n")
	var subjects []string
	for _, u := range plan.FirstClaims {
		subjects = append(subjects, u.Claim.Subject)
	}
	if subjects[0] != subjects[1] || subjects[0] == subjects[2] || len(subjects[0]) != len("survey:")+32 || plan.FirstClaims[0].Claim.Object != assertion.Number(12) {
		t.Errorf("without ids, the subjects are %q, and the first claim is %+v", subjects, plan.FirstClaims[0].Claim)
	}
}

func TestComputedCells(t *testing.T) {
	for _, c := range []struct{ keys, content, want string }{
		{"fields: {v: {from: [a, b]}}", `[{"s":"k","a":[],"b":1},{"s":"l","a":[2],"b":3},{"s":"m","a":" "}]`, "k v='1', l v='2'"},
		{"fields: {v: {from: [a, b]}}, null_pattern: '2|x'", `[{"s":"k","a":[2,3],"b":1},{"s":"l","a":{"y":1},"b":1}]`,
			"k v='3', line 1: column v: it holds an object, not a single value: add .KEY to its name for one value, .* for all, or .*.$key for its keys"},
		{"fields: {s: {from: [a, b]}}, null_pattern: x", "a,b,v\nx,y,1\n", "x v='1'"},
		{"fields: {s: {from: [a, b]}}, missing: [x]", "a,b,v\nx,y,1\n", "y v='1'"},
		{"value_columns: [], predicate: p, object_column: o, fields: {o: {from: [a, b]}}, null_pattern: x", "s,a,b\nk,x,y\n", "k p='y'"},
		{"fields: {v: {from: a}}, missing: [x], columns: {v: {missing: [y]}}", "s,a\nk,x\n", "k v='x'"},
		{"fields: {v: {from: [a, b]}}, missing: [x], columns: {v: {missing: [y]}}", "s,a,b\nk,x,\n", ""},
		{"fields: {v: {from: a, lookup: {x: y}, otherwise: z}}", `{"s":"k","a":[null,"x","w"]}`, "k v='y', k v='z'"},
		{"object_type: auto, fields: {v: {from: a, lookup: {x: '1', '2': '2'}}}", `[{"s":"k","a":"x"},{"s":"l","a":"2"}]`, "k v=1, l v='2'"},
		{"object_type: auto, fields: {v: {join: [a, b], with: '.'}}", "s,a,b\nk, 1 ,5\nl,1,\n", "k v='1.5'"},
		{"fields: {a: {from: z}, v: {join: [a, z], with: +}, z: {from: z, lookup: {x: y}}}", "s,z\nk,x\n", "k v='y+y'"},
		{"skip: [{column: t, if: ^x$}]", `[{"s":"k","v":1,"t":["y","x"]},{"s":"l","v":2,"t":["y"]},{"s":"m","v":3,"t":[]}]`, "l v='2', m v='3'"},
		{"skip: [{column: t, if: ^$}]", `[{"s":"k","v":1,"t":[]},{"s":"l","v":2,"t":"\\N"},{"s":"m","v":3,"t":["y"]}]`, "m v='3'"},
		{"skip: [{column: f, unless: y}], fields: {f: {from: t, lookup: {x: y}}}", "s,v,t\nk,1,x\nl,2,z\n", "k v='1'"},
	} {
		same(t, c.keys, strings.Join(outcomes(t, mustPlan(t, mappingWith(t, c.keys), c.content)), ", "), c.want)
	}
	for _, keys := range []string{"fields: {v: {from: [a, s]}, w: {from: a}}", "skip: [{column: a, if: x}]"} {
		if _, err := planOf(mappingWith(t, keys), "s,v\nk,1\n"); !strings.HasPrefix(message(err), `there is no column "a"`) {
			t.Errorf("%s gives %v", keys, err)
		}
	}
}

func TestAComputedCellIsBounded(t *testing.T) {
	const tooLong = "line 1: column v: it would be longer than 0 MiB: "
	for _, c := range []struct{ field, value, want string }{
		{"join: [a, a], with: '--'", `"abcd"`, "k v='abcd--abcd'"},
		{"join: [a, a], with: '---'", `"abcd"`, tooLong + "join fewer parts"},
		{"from: a, lookup: {x: abcde, y: abcdef}", `["x","x"]`, "k v='abcde'"},
		{"from: a, lookup: {x: abcde, y: abcdef}", `["x","y"]`, tooLong + "use shorter replacements"},
		{"from: a, normalize: '(.)=$1$1'", `"abcdefghij"`, "k v='aa'"},
		{"from: a, normalize: '(.)=$1$1'", `"abcdefghijk"`, tooLong + "use a shorter template"},
	} {
		m := mappingWith(t, "fields: {v: {"+c.field+"}}")
		m.MaxFieldBytes = 10
		plan := mustPlan(t, m, `{"s":"k","a":`+c.value+`}`)
		same(t, c.field, outcomes(t, plan), []string{c.want})
		same(t, c.field, plan.Table().Notes(), nil)
	}
}

func TestABoundKeepsThePrecisionThatItIsWrittenWith(t *testing.T) {
	for _, c := range []struct{ keys, text, want string }{
		{"", "1950-07-01T12:30:45.9Z", "1950-07-01T12:30:45Z"},
		{"", "Jul 1950", "1950-07-01"},
		{"timezone: Etc/GMT-2", "1950", "1949-12-31T22:00:00Z"},
		{"date_format: excel", "1066", "1902-12-01"},
		{"date_format: mdy", "01/02/1950", "1950-01-02"},
	} {
		for _, m := range []Mapping{mappingWith(t, "valid_until_column: u, "+c.keys), mappingWith(t, "valid_until: '"+c.text+"', "+c.keys)} {
			plan := mustPlan(t, m, "s,v,u\na,1,"+c.text)
			same(t, c.text, string(plan.FirstClaims[0].Claim.SourceMetadata), `{"valid_until":"`+c.want+`"}`)
		}
	}
	open := mustPlan(t, mappingWith(t, "valid_until_column: u"), "s,v,u\na,1,"+table.SQLNull)
	same(t, "an open period", string(open.FirstClaims[0].Claim.SourceMetadata), "")
}
