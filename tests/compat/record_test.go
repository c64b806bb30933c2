package compat

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/versions"
)

const checkout = "../.."

var (
	source = flag.String("source", "", "folder with the source of a release, and its programs in bin/")
	record = flag.String("record", "", "folder to write the names of that release to")
)

// checkKept fails for each line of a recorded list that is neither offered today nor an intended break.
func checkKept(t *testing.T, list string, today []string) {
	t.Helper()
	intended := intendedBreaks(t)
	for line := range strings.Lines(read(t, versions.RecordFile(checkout, list))) {
		line = strings.TrimSpace(line)
		if !slices.Contains(today, line) && intended[line] == "" {
			t.Errorf("version %s has this, which is gone or has changed:\n%s", versions.Previous.Name, line)
		}
	}
}

func TestReleasedBreaksAreInTheChangelog(t *testing.T) {
	newest := strings.Split(read(t, filepath.Join(checkout, "CHANGELOG.md")), "\n## ")[1]
	for name, announcement := range intendedBreaks(t) {
		if announcement == "" || !strings.Contains(newest, announcement) {
			t.Errorf("the newest version in the changelog does not announce %s with %q", name, announcement)
		}
	}
}

func intendedBreaks(t *testing.T) map[string]string {
	t.Helper()
	breaks, err := versions.IntendedBreaks(checkout)
	if err != nil {
		t.Fatal(err)
	}
	return breaks
}

func write(t *testing.T, list string, lines []string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(*record, list), []byte(strings.Join(lines, "\n")+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
