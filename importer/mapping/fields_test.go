package mapping

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/stemedb/stemedb/importer/table"
)

// planOfFiles plans the import of "in", which is a file or a folder, by the mapping "map.yaml".
func planOfFiles(t *testing.T, files map[string]string) (*Plan, error) {
	t.Helper()
	dir := t.TempDir()
	for name, content := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	m, err := LoadMapping(t.Context(), filepath.Join(dir, "map.yaml"))
	if err != nil {
		return nil, err
	}
	m.Source, m.Timestamp = "test", "2024-01-01"
	if content, single := files["in"]; single {
		return planOf(m, content)
	}
	mapper, err := NewMapper(m)
	if err != nil {
		return nil, err
	}
	folder, _, err := table.OpenFolder(filepath.Join(dir, "in"), m.File.Member, table.Resources{})
	if err != nil {
		return nil, err
	}
	return NewPlan(t.Context(), folder, mapper)
}

// claimsAndRefusals writes down what a plan gives. A star marks the values of a list.
func claimsAndRefusals(t *testing.T, plan *Plan, refused func(Refusal) error) string {
	t.Helper()
	var got []string
	err := plan.Each(t.Context(), func(row MappedRow) error {
		for _, u := range row.Claims {
			star := map[bool]string{true: "*"}[u.Claim.List() != ""]
			got = append(got, fmt.Sprintf("%s %s=%s%s", u.Claim.Subject, u.Claim.Predicate, u.Value(), star))
		}
		for _, r := range row.Refusals {
			got = append(got, "refused "+strings.TrimSuffix(r.String(), ": "+r.Reason))
			if err := refused(r); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(got, "; ")
}

const plainMapping = "subject_column: s\nvalue_columns: [v]\n"

func TestMappingsReadRealFiles(t *testing.T) {
	for _, tc := range []struct {
		name, mapping, in string
		more              map[string]string
		want, report      string
	}{
		{name: "paths", mapping: `{subject_column: a.id, value_columns: [p.0, p.-1, t.*.n, 'a.x\.y', b.c]}`,
			in:   `[{"a":{"id":"k","x.y":"dot"},"p":[1,2,3],"t":[{"n":"x"},{},{"n":"y"}],"b.c":"own","b":{"c":"inner"}},{"a":{"id":"l"},"p":7}]`,
			want: `k p.0=1; k p.-1=3; k t.*.n=x*; k t.*.n=y*; k a.x\.y=dot; k b.c=own`},
		{name: "an inner key twice", mapping: "{subject_column: s, value_columns: [a.b]}", in: `[{"s":"k","a":{"b":1,"b":2}}]`,
			want: "refused line 1: column a.b"},
		{name: "keyed by name", mapping: "{rows: data, subject_column: $key, value_columns: [v]}",
			in:   "{\"n\":1,\"x\":[\"}\"],\"data\":{\n\"a\\u00e9\":{\"v\":1},\n\"b\":5,\"c\":{}}}",
			want: "aé v=1; refused line 3"},
		{name: "plain values", mapping: "{rows: '*', subject_column: $key, predicate: p, object_column: $value}",
			in: `{"a":1,"b":["x","y"],"c":null}`, want: "a p=1; b p=x*; b p=y*"},
		{name: "records in records", mapping: "rows: '*.*.rooms'\n" + plainMapping +
			"fields: {s: {join: [$parent.$parent.$key, $parent.id, $key], with: /}}",
			in:   "{\"north\":[{\"rooms\":[{\"v\":1},{\"v\":2}],\"id\":\"h1\"},\n{\"id\":\"h2\"}]}",
			want: "north/h1/0 v=1; north/h1/1 v=2", report: "line 2: has no rows"},
		{name: "YAML", mapping: "format: yaml\nobject_type: auto\nsubject_column: s\nvalue_columns: [v, w]",
			in:   "- &first\n  s: NO\n  v: 007\n  w: 1.5\n- <<: *first\n  s: b\n  v: [x, y]\n---\ns: c\nv: {}\nw: ~\n",
			want: "NO v=007; NO w=1.5; b v=x*; b v=y*; b w=1.5; refused line 9: column v"},
		{name: "renamed, and a fallback", mapping: plainMapping + "fields: {v: {from: Wert}, s: {from: [s, code, gone]}}",
			in: "s,code,Wert\na,x,1\n\\N,y,2\n,,3\n", want: "a v=1; y v=2; refused line 4: column s", report: "field s: no row has gone"},
		{name: "a key that lacks a part", mapping: plainMapping + "fields: {s: {from: [both, b]}, both: {join: [a, b], with: '-'}}",
			in: "a,b,v\nx,y,1\n,z,2\n", want: "x-y v=1; z v=2"},
		{name: "pattern and lookup", mapping: plainMapping + `fields: {s: {from: s, normalize: '^\w+/(.+)=$1', lookup: {1: one}}, v: {from: v, lookup: {x: X}}}`,
			in: `[{"s":"p/1","v":["x","y"]},{"s":"q","v":"x"}]`, want: "one v=X*; one v=y*; q v=X", report: "line 1: has a value that is not in the lookup table of s"},
		{name: "lookup file", mapping: plainMapping + "fields: {v: {from: v, lookup: {Congo: CD}, lookup_file: {path: c.csv, from: name, to: code}, otherwise: ''}}",
			more: map[string]string{"c.csv": "code,name\nPE,Peru\nCG,Congo\nCD,Congo\n"},
			in:   "s,v\na,Peru\nb,Congo\nc,Mu\n", want: "a v=PE; b v=CD"},
		{name: "skipped rows do not decide types", mapping: plainMapping + "object_type: auto\nskip: [{column: s, if: ^sample}, {column: m, unless: ^on$}]",
			in: "s,m,v\nsample,on,text\na,on,1.0\nb,,2\n", want: "a v=1", report: `line 4: is skipped, because m does not match "^on$"`},
		{name: "scale", mapping: "{subject_column: s, value_columns: [v, w], columns: {v: {scale: 1e6}, w: {scale: 1/60, decimal_mark: comma}}}",
			in: "s;v;w\na;2e-7;1,5\nb;1e308;0\n", want: "a v=0.2; a w=0.025; b w=0; refused line 3: column v"},
		{name: "a folder of tables", mapping: "{subject_column: s, value_columns: [v, $file]}",
			more: map[string]string{"in/a.csv": "s,v\na,1\n", "in/sub/b.tsv": "V\tS\n2\tb\n3\t\n", "in/README.md": "words", "in/.git/x": "y"},
			want: "a v=1; a $file=a.csv; b v=2; b $file=sub/b.tsv; refused sub/b.tsv: line 3: column s", report: "left out: README.md"},
		{name: "totals in a folder", mapping: plainMapping + "keep: [{column: s, if: Total}]", more: map[string]string{"in/a": "s,v\nk,1\nTotal,1\n"},
			want: "k v=1; Total v=1"},
		{name: "YAML codes that look like numbers", mapping: plainMapping + "format: yaml",
			in: "- {s: 1E3, v: TRUE}\n- {s: 1e3, v: False}\n", want: "1E3 v=true; 1e3 v=false"},
		{name: "an outer record without rows", mapping: plainMapping + "rows: '*.models.*.prices'",
			in: `{"p":{"models":[{"prices":[{"s":"a","v":1}]}]},` + "\n" + `"q":{}}`, want: "a v=1", report: "line 2: has no rows"},
		{name: "a flat key in another spelling", mapping: plainMapping + "fields: {v: {from: a.b}}",
			in: `[{"s":"k","A.B":"flat","a":{"b":"nested"}},{"s":"l","a":{"b":"nested"}}]`, want: "k v=flat; l v=nested"},
		{name: "a fallback behind marks", mapping: plainMapping + "fields: {v: {from: [v, u]}}\ncolumns: {v: {missing: [NA]}}\nnull_pattern: ^tbd",
			in: "s,v,u\na,NA,3\nb,tbd,4\nc,1,5\nd,NA,\n", want: "a v=3; b v=4; c v=1"},
		{name: "a fallback behind a doubtful mark", mapping: plainMapping + "fields: {v: {from: [v, u]}}",
			in: "s,v,u\na,NA,Namibia\nb,PE,Peru\n", want: "a v=NA; b v=PE", report: `line 2: v takes "NA" although`},
		{name: "one key in two files", mapping: plainMapping + "keep_last: true", more: map[string]string{"in/a": "s,v\nk,1\n", "in/b": "s,v\nk,2\n"},
			want: "k v=1; k v=2", report: "k (a: line 2, b: line 2): v"},
		{name: "a folder of records", mapping: plainMapping + "member: '*.yml'\nfields: {s: {from: $file, normalize: '^\\w+'}}",
			more: map[string]string{"in/a.yml": "w: 1\n", "in/b.yml": "v: 2\n", "in/c.txt": "x", "in/d.yml": ""}, want: "b v=2"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			files := map[string]string{"map.yaml": tc.mapping}
			for name, content := range tc.more {
				files[name] = content
			}
			if tc.in != "" {
				files["in"] = tc.in
			}
			plan, err := planOfFiles(t, files)
			if err != nil {
				t.Fatal(err)
			}
			if got := claimsAndRefusals(t, plan, func(Refusal) error { return nil }); got != tc.want {
				t.Errorf("got  %s\nwant %s", got, tc.want)
			}
			if report := strings.Join(plan.Understood, "\n"); !strings.Contains(report, tc.report) {
				t.Errorf("the report lacks %q:\n%s", tc.report, report)
			}
		})
	}
}

func TestMappingsThatDoNotFit(t *testing.T) {
	const rows = `[{"s":"a","v":1}]`
	multiplied := "a0: &a0 [" + strings.Repeat("x", 1000) + "]\n"
	for i := range 30 {
		multiplied += fmt.Sprintf("a%d: &a%[1]d [*a%d, *a%[2]d]\n", i+1, i)
	}
	for _, tc := range []struct{ mapping, in, want string }{
		{"fields: {v: {from: a.b}}", rows, `no column "a.b"`},
		{"fields: {v: {from: [x, y]}}", rows, "field v: there is no column"},
		{"fields: {v: {from: s}, s: {from: v}}", rows, "made from each other"},
		{"fields: {v: {form: s}}", rows, `unknown key "form": the keys here are from`},
		{"fields: {v: {}}", rows, `either "from" or "join"`},
		{"fields: {v: {join: [s, v]}}", rows, "go together"},
		{"fields: {v: {from: v, lookup_file: {path: in, from: s, to: v}}}", "s,v\na,1\na,2\n", `line 3: "a" is both`},
		{"skip: [{column: s}]", rows, "condition 1 of skip"},
		{"columns: {v: {scale: much}}", rows, `scale "much"`},
		{"rows: items", rows, "leads to no records"},
		{"rows: items", "s,v\na,1\n", "is for JSON and YAML"},
		{"rows: items", `{"items":[{"s":"a","v":1}`, "incomplete"},
		{"rows: items", `{"n" 1}`, "damaged"},
		{"rows: items\nfields: {v: {from: $parent.$key}}", `{"items":` + rows + `}`, `no column "$parent.$key"`},
		{"format: yaml", "a: &a [*a]", "aliases"},
		{"format: yaml", "a: &a {<<: *a}", "aliases"},
		{"format: yaml", multiplied, "aliases"},
	} {
		_, err := planOfFiles(t, map[string]string{"map.yaml": plainMapping + tc.mapping, "in": tc.in})
		if err == nil || !strings.Contains(err.Error(), tc.want) {
			t.Errorf("%s: got %v, want %s", tc.mapping, err, tc.want)
		}
	}
}

func TestJoinsAreBounded(t *testing.T) {
	f := compiledField{Field: Field{Join: []string{"a", "a"}, With: new("/")}}
	half := table.Cell{Text: strings.Repeat("x", table.MaxRowBytes/2)}
	if cell := f.joined([]table.Cell{half, half}); cell.Text != "" || !strings.Contains(cell.Problem, "longer than") {
		t.Errorf("got %d bytes and the problem %q", len(cell.Text), cell.Problem)
	}
}

func TestRepairedRefusalsKeepTheirFields(t *testing.T) {
	const fields = "subject_column: s\nvalue_columns: [v, w]\ncolumns: {v: {scale: 10}}\n"
	for _, files := range []map[string]string{
		{"map.yaml": fields + "rows: '*.items'\nfields: {s: {join: [$parent.id, $key], with: /}, v: {from: [p.base, p]}, w: {from: p.w}}",
			"in": `[{"id":"a","items":{"b":{"p":{"base":"BAD","w":"x"}}}}]`},
		{"map.yaml": fields + "separator: ';'\nfields: {s: {join: [$file, k], with: /}, v: {from: price}}", "in/a": "k;price;w\nb;BAD;x\n"},
	} {
		plan, err := planOfFiles(t, files)
		if err != nil {
			t.Fatal(err)
		}
		var refused strings.Builder
		claimsAndRefusals(t, plan, plan.RefusalWriter(&refused))
		mapping, err := yaml.Marshal(plan.RefusalMapping())
		if err != nil {
			t.Fatal(err)
		}
		plan, err = planOfFiles(t, map[string]string{"map.yaml": string(mapping), "in": strings.ReplaceAll(refused.String(), "BAD", "4")})
		if err != nil {
			t.Fatal(err)
		}
		if got := claimsAndRefusals(t, plan, func(Refusal) error { return nil }); got != "a/b v=40" {
			t.Errorf("got %s from %s", got, &refused)
		}
	}
}
