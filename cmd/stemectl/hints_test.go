package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// keptForPipes is the comment on a line whose text goes to a piped standard output, which must not change.
const keptForPipes = "// pipes keep the old name"

// TestHintsNameCommandsAsTheHelpShowsThem looks through the product's source for commands that lack their noun.
func TestHintsNameCommandsAsTheHelpShowsThem(t *testing.T) {
	hidden := []string{"conflicts"}
	for _, cmd := range rootCommand().Commands() {
		if cmd.Hidden && !slices.Contains([]string{"version", "help", "completion"}, cmd.Name()) {
			hidden = append(hidden, cmd.Name())
		}
	}
	outdated := regexp.MustCompile(`stemectl (` + strings.Join(hidden, "|") + `)([^a-z-]|$)`)
	if !outdated.MatchString("run stemectl doctor") || outdated.MatchString("run stemectl cluster doctor") {
		t.Fatalf("the pattern %s does not tell old names from new ones", outdated)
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
		lines := strings.Split(string(source), "\n")
		if filepath.Ext(path) == ".go" {
			lines = stringsByLine(t, path, lines)
		}
		for i, line := range lines {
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

// stringsByLine returns the strings that begin on each line of a Go file. It leaves out those that pipes
// keep, and the descriptions and examples of stemectl's help, into which root.go writes the nouns.
func stringsByLine(t *testing.T, path string, lines []string) []string {
	t.Helper()
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path, strings.Join(lines, "\n"), parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	declaresHelp := strings.Contains(filepath.ToSlash(path), "/cmd/stemectl/")
	texts := make([]string, len(lines))
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.KeyValueExpr:
			key, isName := node.Key.(*ast.Ident)
			return !declaresHelp || !isName || key.Name != "Long" && key.Name != "Example"
		case *ast.CallExpr:
			switch types.ExprString(node.Fun) {
			case "shell.Hint": // which adds the nouns for a person
				return false
			case "shell.Remark": // whose first text is for programs
				node.Args = node.Args[2:]
			}
		case *ast.BasicLit:
			line := files.Position(node.Pos()).Line - 1
			if !strings.Contains(lines[line], keptForPipes) {
				texts[line] += node.Value
			}
		}
		return true
	})
	return texts
}
