package job

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/assertion"
)

const wells = "{file: wells.csv, mapping: {subject_column: well, value_columns: [depth]}"

// writeJob puts a job beside some tables, and returns its path.
func writeJob(t *testing.T, job string) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range map[string]string{
		"job.yaml":   job,
		"wells.csv":  "well,depth\nW-1,41\n",
		"wells.yaml": "subject_column: well\nvalue_columns: [depth]\nsource: another\nsource_class: Community\n",
		"names.csv":  "well,names,code\nW-1,Old Well;W-1,007\nW-2,,008\n,Dry Hole,\n",
		"twice.csv":  "well,name\nW-1,Spring\nW-2,Spring\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(dir, "job.yaml")
}

func open(t *testing.T, job string) (*Job, error) {
	t.Helper()
	path := writeJob(t, job)
	j, err := Open(t.Context(), path, Options{Keyring: filepath.Dir(path), TempDir: filepath.Dir(path)})
	if err == nil {
		t.Cleanup(func() { j.Close() })
	}
	return j, err
}

func TestFaultsOfAJobAreNamed(t *testing.T) {
	var crowd []string
	for i := range assertion.MaxEntityNames {
		crowd = append(crowd, fmt.Sprint("name", i))
	}
	for _, c := range []struct{ job, want string }{
		{"", "describes nothing"},
		{"source: {}", `line 1: unknown key "source": write sources`},
		{"sources: [a]", "line 1: each source stands under its name"},
		{"predicates: {a: {}}\n---\npredicates: {b: {}}", "more than one YAML document"},
		{"sources:\n  a: {file: wells.csv}", `source a: give "file" and "mapping"`},
		{"sources:\n  a: " + wells + "}\n  a: " + wells + "}", `"a" already defined`},
		{"sources:\n  a: " + wells + "}\n  A: " + wells + "}", "spellings of one source"},
		{"sources:\n  a:\n    mapping:\n      subject: well", `line 4: unknown key "subject"`},
		{"sources:\n  a: {file: wells.csv, mapping: {value_columns: [depth]}}", "is the mapping's key subject_column"},
		{"sources:\n  a: {file: wells.csv, mapping: gone.yaml}", "gone.yaml"},
		{"sources:\n  a: {file: gone.csv, mapping: wells.yaml}", "gone.csv"},
		{"sources:\n  a: {file: names.csv, mapping: wells.yaml}", "depth"},
		{"sources:\n  a: " + wells + ", class: Best}", `"Best"`},
		{"sources:\n  a: " + wells + ", copies: b}", `a copies "b", but the job's sources are a`},
		{"sources:\n  a: " + wells + ", copies: b}\n  b: " + wells + ", copies: a}", "a copies itself"},
		{`predicates: {level: {allow: "LOW, HIGH"}}`, "allow has a comma outside a list: write allow: [LOW, HIGH] for several values, or allow: ['LOW, HIGH'] for one"},
		{`predicates: {level: {prefer: "desk,feed"}}`, "prefer has a comma outside a list"},
		{"predicates: {depth: {tolerance: 1}}", "predicate depth: tolerance: only numbers"},
		{"predicates: {depth: {typ: number}}", `unknown key "typ": the keys are aliases, allow, changes, `},
		{"predicates: {tags: {many: true}}", `unknown key "many": write "values: many"`},
		{"predicates: {depth: {type: [number]}}", "line 1: type has a list"},
		{"predicates: {depth: {type: number, unit: dollars}}", `the unit "dollars" is unknown`},
		{"predicates: {depth: {aliases: deep}, deep: {}}", `both have the name "deep"`},
		{"aliases: {a: b}", "aliases are a list"},
		{"aliases: [{alias: a}]", `entry 1 of aliases: give "alias" and "canonical"`},
		{"aliases: [{alias: a, canonical: b}, {alias: b, canonical: a}]", "lead back to it"},
		{"aliases: [{alias: [" + strings.Join(crowd, ", ") + "], canonical: b}]", "too many aliases"},
		{"aliases: [{file: names.csv, alias: names, canonical: well}]", "names.csv: line 4: column well: it is empty"},
		{"aliases: [{file: twice.csv, alias: name, canonical: well}]", `line 3: column name: "Spring" is an alias of both "W-1" and "W-2"`},
	} {
		if _, err := open(t, c.job); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s\ngives %v, want %q", c.job, err, c.want)
		}
	}
}

func TestRemarksNameTheKeysOfAMapping(t *testing.T) {
	for remark, want := range map[string]string{
		`(for versions use --object-type v=text)`:     `(for versions use "columns: {v: {object_type: text}}" in the mapping)`,
		`"a \" --dash" is no date: see --date-format`: `"a \" --dash" is no date: see the mapping's date_format`,
	} {
		if got := InJobTerms(remark)[0]; got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestNoFileIsReadAfterAFault(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // one file at a time
	path := writeJob(t, "sources:\n  a: {file: gone.csv, mapping: wells.yaml}\n  b: "+wells+"}")
	j := &Job{options: Options{Dir: filepath.Dir(path), Keyring: t.TempDir(), TempDir: t.TempDir()}}
	defer j.Close()
	if err := j.read(t.Context(), path); err == nil || j.sources[1].Input != nil {
		t.Errorf("the error is %v, and the second source has the input %v", err, j.sources[1].Input)
	}
}

func TestAJobIsRead(t *testing.T) {
	j, err := open(t, `
sources:
  atlas: {file: wells.csv, mapping: wells.yaml, copies: survey}
  survey: {file: wells.csv, mapping: wells.yaml, class: Expert}
predicates:
  depth: &length {type: number, unit: m, tolerance: 0.50}
  level: {<<: *length, changes: true, aliases: water level}
aliases:
  - {alias: [The Spring, 12], canonical: W-2}
  - file: names.csv
    alias: [names, code]
    canonical: well
    mapping: {split: ;, skip: [{column: well, if: ^$}]}
`)
	if err != nil {
		t.Fatal(err)
	}
	var sources []string
	for _, s := range j.sources {
		first := s.Plan.FirstClaims[0]
		sources = append(sources, fmt.Sprint(first.Source, " ", first.Claim.SourceClass))
	}
	if diff := cmp.Diff([]string{"survey Expert", "atlas Community"}, sources); diff != "" {
		t.Errorf("sources: %s", diff)
	}
	if diff := cmp.Diff([]*assertion.Schema{
		{Name: "depth", Type: "number", Unit: "m", Tolerance: "0.50", Values: "one"},
		{Name: "level", Type: "number", Unit: "m", Tolerance: "0.50", Values: "one", Changes: true, Aliases: []string{"water level"}},
	}, j.predicates); diff != "" {
		t.Errorf("predicates: %s", diff)
	}
	if diff := cmp.Diff(aliasTable{"The Spring": "W-2", "12": "W-2", "Old Well": "W-1", "007": "W-1", "008": "W-2"}, j.aliases); diff != "" {
		t.Errorf("aliases: %s", diff)
	}
}

func TestSourcesHaveThePositionsOfTheJobFile(t *testing.T) {
	for _, job := range []string{
		"sources:\n  west: " + wells + ", copies: east}\n  east: " + wells + "}\n  north: " + wells + "}",
		"sources: {west: " + wells + "}, ' east': " + wells + "}, north: " + wells + "}}",
		"sources:\n  west: &same " + wells + "}\n  east: *same\n  north: {<<: *same}",
	} {
		j, err := open(t, job)
		if err != nil {
			t.Fatal(err)
		}
		got := map[string]uint64{}
		for _, s := range j.sources {
			got[s.Name] = s.Position
		}
		if diff := cmp.Diff(map[string]uint64{"west": 1, "east": 2, "north": 3}, got); diff != "" {
			t.Errorf("%s:\n%s", job, diff)
		}
	}
}
