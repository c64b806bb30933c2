package mapping

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

func TestWhyAMappingIsRefused(t *testing.T) {
	const (
		scale   = ": give a factor such as 1000, 1e-6 or 1/60, for a column of numbers"
		ordered = "an ordered list is stored as one text, so it takes no scale and no other type: name its parts instead, as in position.0"
		with    = `field f: "join" and "with" go together, as in {join: [a, b], with: /}, or with: "" for nothing between the parts`
		either  = `: give "column", and a pattern as either "if" or "unless"`
	)
	for keys, want := range map[string]string{
		"value_columns: [], object_column: o":               "an object column needs a predicate column, or a predicate for all",
		"value_columns: [], object_column: o, predicate: p": "",
		"source: ' '":                                 "the mapping names neither a source column nor a source for all: add --source-column or --source",
		"confidence: 0":                               "",
		"confidence: -0.1":                            "--confidence -0.1 is not between 0 and 1",
		"confidence: 1.1":                             "--confidence 1.1 is not between 0 and 1",
		"confidence: .nan":                            "--confidence NaN is not between 0 and 1",
		"confidence: 2, confidence_column: c":         "",
		"date_format: iso":                            `--date-format "iso": use one of [dmy mdy ymd month year unix unix-ms excel]`,
		"decimal_mark: dot":                           `decimal mark "dot": point or comma`,
		"columns: {v: {object_type: date}}":           `object type "date": text, number, boolean, reference or auto`,
		"columns: {v: {scale: 0}}":                    `scale "0"` + scale,
		"columns: {v: {scale: 2, object_type: text}}": `scale "2"` + scale,
		"columns: {v: {scale: 2, object_type: auto, ordered: false}}": "",
		"columns: {v: {ordered: true, object_type: number}}":          ordered,
		"columns: {v: {ordered: true, object_type: auto}}":            "",
		"columns: {' V': {}}":     "",
		"columns: {x: {}, w: {}}": "there are options for w, x, but the value columns are v",
		"value_columns: [], object_column: o, predicate: p, columns: {x: {}}": "there are options for x, but the value columns are o",
		longTable + "columns: {x: {}}":                                        "",
		"fields: {f: {from: a, join: [b], with: /}}":                          `field f: give either "from" or "join"`,
		"fields: {f: {from: a, with: /}}":                                     with,
		"fields: {f: {from: a, with: ''}}":                                    "",
		"fields: {f: {from: a, otherwise: x}}":                                `field f: "otherwise" needs "lookup" or "lookup_file"`,
		"fields: {f: {from: a, normalize: '('}}":                              "field f: normalisation \"(\": error parsing regexp: missing closing ): `(`",
		"fields: {f: {from: g}, g: {from: h}, h: {from: f}}":                  "the fields f, g, h are made from each other: give one a name that no column has",
		"skip: [{column: a, if: x}, {if: x}]":                                 "condition 2 of skip" + either,
		"skip: [{column: a, if: x, unless: y}]":                               "condition 1 of skip" + either,
		"skip: [{column: a, unless: '('}]":                                    "condition 1 of skip: error parsing regexp: missing closing ): `(`",
		"valid_from: soon, valid_until: later":                                `--valid-from: "soon" is not a clear date: write it as 2024-01-31 or 2024-01, in RFC 3339 or in unix seconds, or see --date-format`,
		"valid_from: '0000'":                                                  `--valid-from: "0000" is not within the years 1 to 9999`,
		"valid_from: '0001', valid_until: '9999'":                             "",
		"valid_until: '9999-12-31T23:00:00-02:00'":                            `--valid-until: "9999-12-31T23:00:00-02:00" is not within the years 1 to 9999`,
	} {
		_, err := NewMapper(mappingWith(t, keys))
		same(t, keys, message(err), want)
	}
	if _, err := NewMapper(mappingWith(t, "source_class: Hearsay")); !strings.Contains(message(err), "Hearsay") {
		t.Errorf("an unknown class gives %v", err)
	}
}

func TestTheTimeForAllRows(t *testing.T) {
	for keys, want := range map[string]uint64{
		"timestamp: '0'":                                  0,
		"timestamp: ' 86400 '":                            86400,
		"timestamp: '1971'":                               365 * 86400,
		"timestamp: 13/01/1970":                           12 * 86400,
		"timestamp: 02/01/1970, date_format: mdy":         31 * 86400,
		"timestamp: '1970-01-02', timezone: 'Asia/Tokyo'": 86400 - 9*3600,
	} {
		plan := mustPlan(t, mappingWith(t, keys), "s,v\na,1\n")
		same(t, keys, []uint64{plan.Timestamp(), plan.FirstClaims[0].Claim.Timestamp}, []uint64{want, want})
	}
}

func TestATimeMayBeFiveMinutesAhead(t *testing.T) {
	mapper := Mapper{now: 1000}
	got, err := mapper.claimTime("then", time.Unix(1000+assertion.MaxFutureSeconds, 0))
	if got != 1300 || err != nil {
		t.Errorf("got %d and %v", got, err)
	}
	_, err = mapper.claimTime("then", time.Unix(1001+assertion.MaxFutureSeconds, 0))
	same(t, "a second later", message(err), `"then" (1970-01-01T00:21:41Z) is in the future: a timestamp says when the source made the claim; `+
		"when the fact holds belongs in valid_from: use --valid-from-column or --valid-from")
}

func TestSpellingsOfAConfidence(t *testing.T) {
	for text, want := range map[string]float64{"0": 0, "1": 1, "0,25": 0.25, "7 %": 0.07, "100%": 1} {
		if got, err := parseConfidence(text); got != want || err != nil {
			t.Errorf("%s: got %v and %v", text, got, err)
		}
	}
	for _, text := range []string{"-0.01", "1.01", "101%", "NaN", "high"} {
		_, err := parseConfidence(text)
		same(t, text, message(err), `"`+text+`" is not a confidence: write a number from 0 to 1`)
	}
}

func TestAnEqualsSignMayBelongToThePattern(t *testing.T) {
	for text, want := range map[string]string{`=\d`: "=1", `a(=\d)`: "a=1", `a=`: "a"} {
		r, err := parseRule(text)
		if err != nil {
			t.Fatal(err)
		}
		same(t, text, r.apply("a=1;"), want)
	}
}

func writeFile(t *testing.T, dir, name, content string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestAMappingFileKnowsWhetherItsConfidenceWasChosen(t *testing.T) {
	dir := t.TempDir()
	for content, want := range map[string]Mapping{
		"":              {Confidence: 1, DefaultConfidence: true},
		"confidence: 0": {},
		"confidence: 1": {Confidence: 1},
	} {
		got, err := LoadMapping(t.Context(), writeFile(t, dir, "map.yaml", content))
		if err != nil || got.Confidence != want.Confidence || got.DefaultConfidence != want.DefaultConfidence {
			t.Errorf("%q: got %+v and %v", content, got, err)
		}
	}
	if got, _ := LoadMapping(t.Context(), writeFile(t, dir, "map.yaml", "confidence: 1.7976931348623157e308")); got.Confidence != math.MaxFloat64 {
		t.Errorf("the largest number is taken for %v", got.Confidence)
	}
	if _, err := LoadMapping(t.Context(), filepath.Join(dir, "missing")); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("a missing file gives %v", err)
	}
}

func TestALookupFileBecomesPartOfItsMapping(t *testing.T) {
	dir, elsewhere := t.TempDir(), t.TempDir()
	near := writeFile(t, dir, "near.csv", "k,v\n a ,1\na,1\n,2\nb,3\nb,4\n")
	far := writeFile(t, elsewhere, "far.csv", "c~5\n")
	m, err := LoadMapping(t.Context(), writeFile(t, dir, "map.yaml", `fields:
  a: {from: a}
  b: {from: b, lookup: {b: own}, lookup_file: {path: near.csv, from: k, to: v}}
  c: {from: c, lookup_file: {path: '`+far+`', from: k, to: v, separator: "~", column_names: [k, v]}}`))
	same(t, "the error", message(err), "")
	same(t, "the paths", m.LookupPaths, []string{near, far})
	same(t, "the fields", m.Fields, map[string]Field{
		"a": {From: OneOrMore{"a"}},
		"b": {From: OneOrMore{"b"}, Lookup: map[string]string{"a": "1", "b": "own"}},
		"c": {From: OneOrMore{"c"}, Lookup: map[string]string{"c": "5"}},
	})
}

func TestWhyALookupFileIsRefused(t *testing.T) {
	const incomplete = `give "path", and the columns "from" and "to"`
	dir := t.TempDir()
	for _, c := range []struct{ keys, content, want string }{
		{"from: k, to: v", "", ": " + incomplete},
		{"path: t, to: v", "", "t: " + incomplete},
		{"path: t, from: k", "", "t: " + incomplete},
		{"path: missing, from: k, to: v", "", "missing: open "},
		{"path: t, from: k, to: v", "\x1f\x8b", "t: unpack the gzip file"},
		{"path: t, from: k, to: v", "k,w\n", `t: there is no column "v"`},
		{"path: t, from: k, to: v", "k,v\na,1,2\n", "t: line 2: 3 cells, but 2 columns"},
		{"path: t, from: k, to: v", `{"k":"a","v":[1]}`, "t: line 1: it holds a list, not a single value"},
		{"path: t, from: k, to: v", "k,v\na,1\na,2\n", `t: line 3: "a" is both "1" and "2": choose one under "lookup"`},
	} {
		writeFile(t, dir, "t", c.content)
		path := writeFile(t, dir, "map.yaml", "fields: {f: {from: f, lookup_file: {"+c.keys+"}}}")
		if _, err := LoadMapping(t.Context(), path); !strings.HasPrefix(message(err), path+": field f: lookup_file "+c.want) {
			t.Errorf("got %v, want %s", err, c.want)
		}
	}
}
