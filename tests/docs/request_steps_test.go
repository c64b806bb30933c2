package docs

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"regexp"
	"testing"
)

// pathStep is a row in a table of api/httpapi/README.md that follows a request: a file, its
// function, and what that does.
var pathStep = regexp.MustCompile("(?m)^\\| \\[`([^`]+)`\\]\\(([^)]+)\\) \\| `([^`]+)` \\| .+\\. \\|$")

// functions are those of a Go file, a method with its type as in Server.observe.
func functions(t *testing.T, source string) map[string]bool {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(root, source), nil, parser.SkipObjectResolution)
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
	steps := pathStep.FindAllStringSubmatch(read(t, "api/httpapi/README.md"), -1)
	if len(steps) < 15 {
		t.Errorf("only %d steps can be read", len(steps))
	}
	for _, s := range steps {
		text, file, function := s[1], path.Join("api/httpapi", s[2]), s[3]
		if text != file || !functions(t, file)[function] {
			t.Errorf("the page names %s in %s, but %s does not have it", function, text, file)
		}
	}
}
