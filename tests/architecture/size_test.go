package architecture

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// mostLines bounds the code of a package, without its tests. Within a package the compiler keeps
// nothing apart, however small its files are.
const mostLines = 7000

// whole are the packages that may be larger. Their parts use each other in both directions, so a
// split would export their internals and protect nothing.
var whole = []string{"api", "assertion", "index", "node"}

func TestNoPackageOfTheProductIsTooLarge(t *testing.T) {
	for name, p := range ownPackages(t) {
		if within(name, "tests") || slices.Contains(whole, name) {
			continue
		}
		lines := 0
		for _, file := range p.GoFiles {
			text, err := os.ReadFile(filepath.Join("../..", name, file))
			if err != nil {
				t.Fatal(err)
			}
			lines += bytes.Count(text, []byte("\n"))
		}
		if lines > mostLines {
			t.Errorf("%s has %d lines, and at most %d are allowed: move a part with a job of its own into a package beside it", name, lines, mostLines)
		}
	}
}
