package main

import (
	"fmt"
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
	eachHint(t, func(place, line string) {
		if found := outdated.FindStringSubmatch(line); found != nil {
			t.Errorf("%s names `stemectl %s`; name it as the help shows it", place, found[1])
		}
	})
}

// TestHintsGiveCommandsTheirArguments looks for advice to run a command that lacks the argument which it needs.
func TestHintsGiveCommandsTheirArguments(t *testing.T) {
	var needing []string
	for _, cmd := range cli.Tree(rootCommand()) {
		if words := strings.Fields(cmd.Use); len(words) > 1 && !strings.HasPrefix(words[1], "[") {
			needing = append(needing, cmd.CommandPath())
		}
	}
	commands := `(` + strings.Join(needing, "|") + `)`
	bare := regexp.MustCompile(`(run:?|with:) ` + commands + `( --|"[,)}]|"$)`)
	if !bare.MatchString(`"run: stemectl names predicate set --many"`) || bare.MatchString(`"run: stemectl names predicate set " + name`) {
		t.Fatalf("the pattern %s does not tell whether a command has its argument", bare)
	}

	eachHint(t, func(place, line string) {
		if found := bare.FindStringSubmatch(line); found != nil {
			t.Errorf("%s advises `%s` without its argument", place, found[2])
		}
	})
}

// eachHint visits the lines of the product's source that name a command of stemectl.
func eachHint(t *testing.T, visit func(place, line string)) {
	t.Helper()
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
			if strings.Contains(line, "stemectl ") {
				visit(fmt.Sprintf("%s:%d", path, i+1), line)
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
