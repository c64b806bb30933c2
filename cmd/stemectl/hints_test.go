package main

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/internal/process/cli"
)

// TestHintsNameCommandsAsTheHelpShowsThem looks through the product's source for commands that lack their noun.
func TestHintsNameCommandsAsTheHelpShowsThem(t *testing.T) {
	short := []string{"conflicts"}
	for _, cmd := range cli.Tree(rootCommand()) {
		if names := cli.ShortNames(cmd); len(names) > 0 {
			short = append(short, names[0])
		}
	}
	outdated := regexp.MustCompile(`stemectl (` + strings.Join(short, "|") + `)([^a-z-]|$)`)
	if !outdated.MatchString("run stemectl doctor") || outdated.MatchString("run stemectl cluster doctor") {
		t.Fatalf("the pattern %s does not tell short names from whole ones", outdated)
	}
	const frozenProof = "../../frontend/prooffile/v1.html" // proofs that were handed out are compared with it
	err := filepath.WalkDir("../..", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && path != "../.." && isNoProduct(entry.Name()):
			return filepath.SkipDir
		case !entry.Type().IsRegular() || strings.HasSuffix(path, "_test.go") || filepath.ToSlash(path) == frozenProof:
			return nil
		case !slices.Contains([]string{".go", ".py", ".ts", ".html"}, filepath.Ext(path)):
			return nil
		}
		source, err := os.ReadFile(path)
		if err != nil || !strings.Contains(string(source), "stemectl ") {
			return err
		}
		for i, line := range strings.Split(string(source), "\n") {
			if found := outdated.FindStringSubmatch(line); found != nil {
				t.Errorf("%s:%d names `stemectl %s`; name it as the help shows it", path, i+1, found[1])
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func isNoProduct(folder string) bool {
	return strings.HasPrefix(folder, ".") || slices.Contains([]string{"tests", "test", "testdata", "node_modules", "dist", "build"}, folder)
}
