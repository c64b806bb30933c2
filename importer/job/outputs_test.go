package job

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestFaultsOfOriginsAndOutputsAreNamed(t *testing.T) {
	const source = "sources:\n  a: {mapping: wells.yaml, "
	const outputs = source + "file: wells.csv}\noutputs: "
	for _, c := range []struct{ job, want string }{
		{source + "}", `or "url" or "command"`},
		{source + "file: wells.csv, command: ls}", "only one of"},
		{source + "url: x, command: [ls]}", "only one of"},
		{source + "command: ls, headers: {a: b}}", `"headers" needs a "url"`},
		{source + "file: wells.csv, timeout: 1m}", `"timeout" takes`},
		{source + "command: ls}", "only stemectl"},
		{source + "file: 'HTTP://localhost/wells.csv'}", "only stemectl"},
		{outputs + "{table: a.csv}", "outputs are a list"},
		{outputs + "[{file: a.csv}]", "entry 1 of outputs: name a file"},
		{outputs + "[{table: '-'}]", "name a file"},
		{outputs + "[{table: a.csv, disputes: b.csv}]", "an entry of its own"},
		{outputs + "[{table: a.csv, show: {a: b}}]", "takes a value or a list"},
		{outputs + "[{table: a.csv}, {disputes: ./a.csv}]", "an earlier output too"},
		{outputs + "[{table: wells.csv}]", "which the job reads"},
		{outputs + "[{table: wells.yaml}]", "which the job reads"},
		{outputs + "[{table: job.yaml}]", "which the job reads"},
		{outputs + "[{table: names.csv}]\naliases: [{file: names.csv, alias: code, canonical: well, mapping: {skip: [{column: well, if: ^$}]}}]", "which the job reads"},
		{source + "file: .}\noutputs: [{table: new/a.csv}]", "which the job reads"},
		{source + "command: cat 'wells.csv'}\noutputs: [{table: wells.csv}]", "which the job reads"},
		{"sources:\n  a: {file: wells.csv, mapping: {subject_column: well, value_columns: [c], fields: {c: {from: well, lookup_file: {path: names.csv, from: well, to: code}}}}}\n" +
			"outputs: [{table: names.csv}]", "which the job reads"},
		{"predicates: {depth: {changes: often}}", "changes takes true or false"},
		{"predicates: {depth: {type:\u00a0number}}", "column 27 (U+00A0)"},
		{"sources:\n\ta: {}", "is a tab"},
		{"sources:\n  a:\n    mapping: {confidence: high}", "line 3: a number belongs here"},
	} {
		if _, err := open(t, c.job); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s\ngives %v, want %q", c.job, err, c.want)
		}
	}
}

func TestOutputsAndQuotedValuesAreRead(t *testing.T) {
	j, err := open(t, `
sources:
  a: {file: wells.csv, mapping: {subject_column: well, value_columns: [depth], confidence: "0.9"}}
predicates:
  depth: {changes: "true", description: "true"}
outputs:
  - {table: out/wells.csv, show: [depth, 2024], strict: true}
  - {disputes: /tmp/disputes.csv}
`)
	if err != nil {
		t.Fatal(err)
	}
	if p := j.predicates[0]; j.sources[0].mapping.Confidence != 0.9 || !p.Changes || p.Description != "true" {
		t.Errorf("got the mapping %+v and the description %+v", j.sources[0].mapping, p)
	}
	if diff := cmp.Diff([]Output{
		{TableOutput, filepath.Join(j.options.Dir, "out/wells.csv"), map[string][]string{"show": {"depth", "2024"}, "strict": {"true"}}},
		{DisputesOutput, "/tmp/disputes.csv", map[string][]string{}},
	}, j.Outputs); diff != "" {
		t.Error(diff)
	}
}

func TestWithinFollowsLinks(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, err := range []error{os.Mkdir("data", 0o700), os.WriteFile("data/a.csv", nil, 0o600), os.Symlink("data", "link"), os.Link("data/a.csv", "same.csv")} {
		if err != nil {
			t.Fatal(err)
		}
	}
	for pair, want := range map[[2]string]bool{
		{"link/a.csv", "data/a.csv"}: true, {"link/new/b.csv", "data"}: true, {"same.csv", "data/a.csv"}: true, {"new/b.csv", "./new"}: true,
		{"data.csv", "data"}: false, {"data/b.csv", "data/a.csv"}: false, {"data", "data/a.csv"}: false,
	} {
		if Within(pair[0], pair[1]) != want {
			t.Errorf("%q: want %v", pair, want)
		}
	}
}
