package job_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/job"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

const wellsMapping = "mapping: {subject_column: well, value_columns: [depth]}"

// fetchesLocally answers every URL and command with one local file, and notes what was asked for.
func (s *site) fetchesLocally(asked *[]job.Origin) {
	s.Helper()
	s.write("fetched.csv", "well,depth\nW-1,41\n")
	var mu sync.Mutex
	s.options.Fetch = func(ctx context.Context, from job.Origin, dir, member string, r table.Resources) (*mapping.Input, error) {
		mu.Lock()
		defer mu.Unlock()
		*asked = append(*asked, from)
		s.equal("the folder of commands", dir, s.dir)
		return mapping.OpenPath(ctx, s.path("fetched.csv"), member, r)
	}
}

func TestWhereTheTableOfASourceComesFrom(t *testing.T) {
	s := newSite(t)
	var asked []job.Origin
	s.fetchesLocally(&asked)
	s.write("wells.csv", "well,depth\nW-1,41\n")
	s.write("given.csv", "well,depth\nW-1,41\n")
	const url, otherURL = "https://example.invalid/wells.csv", "http://example.invalid/other.csv"
	const download = "url: '" + url + "', headers: {Accept: text/csv}, timeout: 1m"
	for name, c := range map[string]struct {
		keys, given string
		fetched     []job.Origin
		read        string
	}{
		"a file":                      {"file: wells.csv", "", nil, "wells.csv"},
		"a URL":                       {download, "", []job.Origin{{URL: url, Headers: map[string]string{"Accept": "text/csv"}, Timeout: time.Minute}}, "fetched.csv"},
		"a URL as the file":           {"file: '" + url + "', timeout: 1m", "", []job.Origin{{URL: url, Timeout: time.Minute}}, "fetched.csv"},
		"a line for a shell":          {"command: dump wells", "", []job.Origin{{Command: job.Command{Line: "dump wells"}}}, "fetched.csv"},
		"a program":                   {"command: [dump, wells]", "", []job.Origin{{Command: job.Command{Words: []string{"dump", "wells"}}}}, "fetched.csv"},
		"a given file":                {"class: Expert", s.path("given.csv"), nil, "given.csv"},
		"a given file for a file":     {"file: wells.csv", s.path("given.csv"), nil, "given.csv"},
		"a given file for a command":  {"command: dump wells", s.path("given.csv"), nil, "given.csv"},
		"a given URL gets no headers": {download, otherURL, []job.Origin{{URL: otherURL, Timeout: time.Minute}}, "fetched.csv"},
	} {
		asked, s.options.Files = nil, map[string]string{"a": c.given}
		j := s.open(fmt.Sprintf("sources: {a: {%s, %s}}", c.keys, wellsMapping))
		s.equal(name, asked, c.fetched)
		report, err := s.run(j, true)
		s.must(err)
		s.equal(name+" is read from", report.Sources[0].File, s.path(c.read))
		var commanded []string
		if len(c.fetched) > 0 && c.fetched[0].URL == "" {
			commanded = []string{"a"}
		}
		s.equal(name+" runs a command", j.Commanded(), commanded)
	}
}

func TestASourceWithoutAFileHasItsHomeInTheJobsFolder(t *testing.T) {
	s := newSite(t)
	j := s.open("name: wells")
	input := &mapping.Input{Path: "elsewhere.csv"}
	s.equal("a file", j.Home(&job.Source{Name: "survey", Input: input}), "elsewhere.csv")
	s.equal("a download", j.Home(&job.Source{Name: `a/b:c\d`, Input: input, Origin: new(job.Origin)}), s.path("a-b-c-d.table"))
}

func TestOnlyHTTPAndHTTPSAreURLs(t *testing.T) {
	for path, want := range map[string]bool{"http://a": true, "HTTPS://a": true, "ftp://a": false, "http": false, "data/http://a": false} {
		if job.IsURL(path) != want {
			t.Errorf("%q: want %t", path, want)
		}
	}
}

func TestFaultsOfASourceAreNamed(t *testing.T) {
	s := newSite(t)
	s.write("wells.csv", "well,depth\nW-1,41\n")
	s.write("given.csv", "well,depth\nW-1,41\n")
	entry := func(name, keys string) string {
		return fmt.Sprintf("sources: {%s: {%s, %s}}\n", name, keys, wellsMapping)
	}
	given := map[string]string{"a": s.path("given.csv")}
	for _, c := range []struct {
		job   string
		files map[string]string
		want  string
	}{
		{entry("' '", "file: wells.csv"), nil, "it needs a name"},
		{entry("a", "command: ' '"), nil, `give "file" and "mapping", or "url" or "command" in the place of "file"`},
		{entry("a", "command: dump, timeout: -1s"), nil, `"timeout" takes a time such as 10m, and needs a "url" or a "command"`},
		{entry("a", "file: 'http://example.invalid/a', url: 'http://example.invalid/b'"), nil, `give only one of "file", "url" and "command"`},
		{entry("b", "file: wells.csv"), given, `--file names the source "a", but the job has b`},
		{"name: wells", given, `--file names the source "a", but the job has none`},
		{entry("a", "file: wells.csv") + "outputs: [{table: given.csv}]", given, "which the job reads"},
		{entry("a", "command: [dump, wells.csv]") + "outputs: [{table: wells.csv}]", nil, "which the job reads"},
		{"outputs: [{table: out/a.csv}, {table: out}]", nil, "entry 2 of outputs: " + s.path("out") + " is an earlier output too"},
		{"outputs: [{table: [a.csv, b.csv]}]", nil, "give each file an entry of its own"},
		{"outputs: [{table: a.csv, show: []}]", nil, `line 1: "show" takes a value or a list of values`},
		{"predicates: {depth: {name: level}}", nil, `line 1: its name is the key that it stands under: leave "name" out`},
		{"predicates: {depth: {one: true}}", nil, `line 1: unknown key "one": write "values: one"`},
		{"predicates: {depth: {prefer: {a: b}}}", nil, "line 1: prefer has a list or keys where a value belongs"},
		{"predicates: {depth: {lens: best}}", nil, "predicate depth: "},
	} {
		s.options.Files = c.files
		_, err := s.tryOpen(c.job)
		s.refused(err, c.want)
	}
}

func TestAnOutputMayLieInAFolderThatACommandNames(t *testing.T) {
	s := newSite(t)
	s.fetchesLocally(new([]job.Origin))
	s.must(os.Mkdir(s.path("data"), 0o700))
	j := s.open("sources: {a: {command: dump data, " + wellsMapping + "}}\noutputs: [{table: data/wells.csv}]")
	s.equal("the outputs", j.Outputs, []job.Output{{Kind: job.TableOutput, Path: s.path("data/wells.csv")}})
}

func TestTheCallerIsAskedBeforeAnythingIsFetched(t *testing.T) {
	s, declined := newSite(t), errors.New("declined")
	var asked []job.Origin
	s.fetchesLocally(&asked)
	s.options.Checked = func(j *job.Job) (*client.Client, error) {
		s.equal("the commands", j.Commanded(), []string{"a"})
		return nil, declined
	}
	if _, err := s.tryOpen("sources: {a: {command: dump, " + wellsMapping + "}}"); !errors.Is(err, declined) || len(asked) != 0 {
		t.Errorf("%v after %d commands", err, len(asked))
	}
}

func TestRelativePathsStartInTheGivenFolder(t *testing.T) {
	s := newSite(t)
	text := "sources:\n" + s.source("survey", "W-1,41", "")
	s.options.Dir, s.dir = s.dir, t.TempDir()
	s.load(text)
	s.equal("the claims", s.values(), []string{"W-1=41"})
}

func TestTheCallerHearsHowFarALongFileIsRead(t *testing.T) {
	s := newSite(t)
	var heard string
	s.options.Reading = func(source, done string) { heard = source + ": " + done }
	s.open("sources:\n" + s.source("survey", strings.TrimSpace(strings.Repeat("W-1,41 ", 1500)), ""))
	s.equal("the progress", heard, "survey: 1024 rows")
}

func TestClosingAJobClosesItsFiles(t *testing.T) {
	s := newSite(t)
	j := s.open("sources:\n" + s.source("survey", "W-1,41", ""))
	s.must(j.Close())
	if _, err := s.run(j, false); !errors.Is(err, os.ErrClosed) {
		t.Errorf("loading a closed job gives %v", err)
	}
}
