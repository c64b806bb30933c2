package docs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// lifeStep is a row of a page on the life of a request: where in the picture, a file, its
// function, and what that does.
var lifeStep = regexp.MustCompile("(?m)^\\| [WR\\d]* ?\\| \\[`([^`]+)`\\]\\(\\.\\./\\.\\./([^)]+)\\) \\| `([^`]+)` \\| .+\\. \\|$")

// functions are those of a Go file, a method with its type as in Server.observe.
func functions(t *testing.T, path string) map[string]bool {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(root, path), nil, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]bool{}
	for _, d := range file.Decls {
		f, ok := d.(*ast.FuncDecl)
		if !ok {
			continue
		}
		name := f.Name.Name
		if f.Recv != nil {
			of := f.Recv.List[0].Type
			if pointer, ok := of.(*ast.StarExpr); ok {
				of = pointer.X
			}
			if of, ok := of.(*ast.Ident); ok {
				name = of.Name + "." + name
			}
		}
		out[name] = true
	}
	return out
}

func TestStepsOfARequestExist(t *testing.T) {
	for _, page := range files(t, func(p string) bool { return strings.HasPrefix(p, "docs/design/life-of-") }) {
		steps, seen := lifeStep.FindAllStringSubmatch(read(t, page), -1), map[string]bool{}
		if len(steps) < 10 {
			t.Errorf("%s has %d steps that can be read", page, len(steps))
		}
		for _, s := range steps {
			text, file, function := s[1], s[2], s[3]
			if text != file || seen[file] {
				t.Errorf("%s has %s twice, or under another name", page, file)
			}
			if seen[file] = true; !functions(t, file)[function] {
				t.Errorf("%s names %s, which %s does not have", page, function, file)
			}
		}
	}
}
