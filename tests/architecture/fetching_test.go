package architecture

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// A job file or a mapping must never make a node or the console fetch a URL or run a command.
func TestOnlyStemectlFetchesOrRunsSources(t *testing.T) {
	const fetcher, jobs = "cmd/stemectl/fetch", "importer/job"
	reachesOut := regexp.MustCompile(`\bhttp\.(Get|Post|Head|NewRequest|DefaultClient|Client\b)|\bnet\.Dial|\b(os\.StartProcess|syscall\.(Fork)?Exec)`)
	own := ownPackages(t)
	if !slices.Contains(own[fetcher].Imports, "os/exec") {
		t.Errorf("%s runs no commands: the names that this test looks for have changed", fetcher)
	}
	for name, p := range own {
		imports := ownImports(p)
		if slices.Contains(imports, fetcher) && name != "cmd/stemectl/imports" || slices.Contains(imports, jobs) && !within(name, "cmd/stemectl", "tests") {
			t.Errorf("%s imports %s or %s, which are for the imports of stemectl alone", name, fetcher, jobs)
		}
		if within(name, "importer", "frontend/console") && slices.Contains(p.Imports, "os/exec") {
			t.Errorf("%s imports os/exec, but a node runs it", name)
		}
		if !within(name, "importer") {
			continue
		}
		for _, file := range p.GoFiles {
			text, err := os.ReadFile(filepath.Join("../..", name, file))
			if found := reachesOut.Find(text); err != nil || found != nil {
				t.Errorf("%s/%s uses %s, which is for %s (%v)", name, file, found, fetcher, err)
			}
		}
	}
}
