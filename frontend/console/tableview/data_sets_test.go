package tableview

import (
	"fmt"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// importsOf reads "FILE SOURCE…" for each import. A file that ends in ! was loaded by a job, whose name may follow.
// A source has the position 1 in it, or 2 if it is called new.
func importsOf(list string) (imports []v1.Import, jobs map[assertion.Hash]string) {
	jobs = map[assertion.Hash]string{}
	for i, line := range strings.Split(list, "; ") {
		words := strings.Split(line, " ")
		file, job, byJob := strings.Cut(words[0], "!")
		made := v1.Import{ID: assertion.Hash{byte(i)}, File: file, SourceCount: len(words) - 1}
		for _, name := range words[1:] {
			source := v1.ImportSource{Name: name, SourceHash: client.SourceHash(name)}
			if byJob {
				source.Edition = &v1.ImportStep{ImportStep: assertion.ImportStep{Position: 1}}
				if name == "new" {
					source.Edition.Position = 2
				}
			}
			made.Sources = append(made.Sources, source)
		}
		imports, jobs[made.ID] = append(imports, made), job
	}
	return imports, jobs
}

func TestImportsThatShareASourceOrAJobAreOneDataSet(t *testing.T) {
	for list, want := range map[string]string{
		"lakes.csv survey; towns.csv atlas":                 "lakes.csv 0; towns.csv 1",
		"may.csv prices; towns.csv atlas; april.csv prices": "may.csv 0; towns.csv 1",
		"b.csv! b; x.csv x; a.csv! a; a.csv! a b c":         "a, b, c 0 2 3; x.csv 1",
		"new.csv!towns new; a.csv!towns a; b.csv!lakes b":   "towns 0 1; lakes 2",
		"a.csv!job.yaml a; b.csv!job.yaml b":                "job.yaml: a 0; job.yaml: b 1",
		" piped":                                            "piped 0",
	} {
		var got []string
		for _, set := range ImportSets(importsOf(list)) {
			line := set.Name()
			for _, id := range set.IDs() {
				line += fmt.Sprint(" ", id[0])
			}
			got = append(got, line)
		}

		if strings.Join(got, "; ") != want {
			t.Errorf("%s: got %q, want %s", list, got, want)
		}
	}
}

func TestPrefixesAreWhatSeveralSubjectsShare(t *testing.T) {
	for _, c := range []struct{ subjects, scope, want string }{
		{"lake:1 lake:2 lake:2:north town:1 town:1 pond", "", "lake:"},
		{"red/a:1 red/a:2 blue/x blue/y", "", "blue/ red/"},
		{"red/a:1 red/a:2 red/b blue/x blue/y", "red/", "red/a:"},
		{"https://a.example/1 https://a.example/2 https://b.example/1 https://c.example https://d.example", "", "https://a.example/"},
	} {
		if got := strings.Join(Prefixes(strings.Fields(c.subjects), c.scope), " "); got != c.want {
			t.Errorf("%s within %q: got %q, want %q", c.subjects, c.scope, got, c.want)
		}
	}
}
