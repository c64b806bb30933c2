package architecture

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/node/floor"
)

// readOldFormats are the folders whose code opens old data, or decides that it is not served.
var readOldFormats = []string{"index", "fsm", "node/recovery", "node/floor"}

// describeOldFormats are the functions of package assertion that say what each format can hold.
var describeOldFormats = []string{"FormatOf", "KeepTo"}

// nameFormats are the packages whose constants with names that end in Format are cluster versions.
var nameFormats = []string{"assertion", "proof", "index", "truth", "floor"}

// constants are the integer constants of packages, by names such as assertion.StageFormat.
type constants map[string]int

func (c constants) collect(file *ast.File) {
	ast.Inspect(file, func(n ast.Node) bool {
		declaration, ok := n.(*ast.GenDecl)
		if !ok || declaration.Tok != token.CONST {
			return true
		}
		for _, spec := range declaration.Specs {
			values := spec.(*ast.ValueSpec)
			for i, expr := range values.Values {
				if _, value, known := c.valueOf(file, expr); known {
					c[file.Name.Name+"."+values.Names[i].Name] = value
				}
			}
		}
		return false
	})
}

// valueOf evaluates a number or the name of a constant, also inside a conversion. A number has no name.
func (c constants) valueOf(file *ast.File, expr ast.Expr) (name string, value int, known bool) {
	switch e := ast.Unparen(expr).(type) {
	case *ast.BasicLit:
		value, err := strconv.Atoi(e.Value)
		return "", value, err == nil
	case *ast.CallExpr:
		if len(e.Args) == 1 {
			return c.valueOf(file, e.Args[0])
		}
	case *ast.Ident:
		name = file.Name.Name + "." + e.Name
	case *ast.SelectorExpr:
		name = fmt.Sprint(e.X, ".", e.Sel)
	}
	value, known = c[name]
	return name, value, known
}

// isOldFormat reports whether the constant side of a comparison is a cluster version up to the floor.
func (c constants) isOldFormat(file *ast.File, constant, other ast.Expr) bool {
	name, value, known := c.valueOf(file, constant)
	if !known || value < 1 || value > int(floor.Format) {
		return false
	}
	pkg, _, _ := strings.Cut(name, ".")
	return slices.Contains(nameFormats, pkg) && strings.HasSuffix(name, "Format") || readsFormat(other)
}

// readsFormat reports whether an expression asks a state or a node for its cluster version.
func readsFormat(expr ast.Expr) (reads bool) {
	ast.Inspect(expr, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.CallExpr:
			method, ok := n.Fun.(*ast.SelectorExpr)
			reads = reads || ok && method.Sel.Name == "Format" && len(n.Args) == 0
		case *ast.Ident:
			reads = reads || n.Name == "CommandFormat" || n.Name == "FormatOf"
		}
		return true
	})
	return reads
}

// oldFormatChecks returns where a file compares something with a cluster version up to the floor.
func (c constants) oldFormatChecks(file *ast.File) (found []token.Pos) {
	comparisons := []token.Token{token.LSS, token.LEQ, token.GTR, token.GEQ, token.EQL, token.NEQ}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return file.Name.Name != "assertion" || !slices.Contains(describeOldFormats, n.Name.Name)
		case *ast.BinaryExpr:
			if slices.Contains(comparisons, n.Op) && (c.isOldFormat(file, n.X, n.Y) || c.isOldFormat(file, n.Y, n.X)) {
				found = append(found, n.Pos())
			}
		}
		return true
	})
	return found
}

func TestOnlyWhatOpensOldDataAsksForOldFormats(t *testing.T) {
	fset, known := token.NewFileSet(), constants{}
	var checked []*ast.File
	for name, p := range ownPackages(t) {
		for _, file := range p.GoFiles {
			parsed, err := parser.ParseFile(fset, filepath.Join("../..", name, file), nil, 0)
			if err != nil {
				t.Fatal(err)
			}
			known.collect(parsed)
			if !within(name, readOldFormats...) {
				checked = append(checked, parsed)
			}
		}
	}
	if known["assertion.StageFormat"] == 0 {
		t.Fatal("the constants of the command formats were not found")
	}
	for _, file := range checked {
		for _, at := range known.oldFormatChecks(file) {
			t.Errorf("%s compares with a command format up to %d. No node serves an older one, so delete the branch", fset.Position(at), floor.Format)
		}
	}
}

func TestOldFormatChecksAreFound(t *testing.T) {
	atFloor, above := int(floor.Format), int(floor.Format)+1
	for condition, want := range map[string]int{
		"format < assertion.OldFormat":                    1,
		"int(assertion.OldFormat) <= status.Current":      1,
		"view.Format() >= 5":                              1,
		"view.Format() < own":                             1,
		"a.CommandFormat.Current != 4 || v.Format() == 1": 2,
		"format < assertion.NextFormat":                   0,
		"view.Format() < needed":                          0,
		"hello.CommandFormat > 0":                         0,
		"file.Format != cacheFormat":                      0,
		"len(now.Format(layout)) < 5":                     0,
	} {
		source := "package p\nconst own, cacheFormat = 6, 3\nvar _ = " + condition
		file, err := parser.ParseFile(token.NewFileSet(), "p.go", source, 0)
		if err != nil {
			t.Fatal(err)
		}
		known := constants{"assertion.OldFormat": atFloor, "assertion.NextFormat": above}
		known.collect(file)
		if got := len(known.oldFormatChecks(file)); got != want {
			t.Errorf("%s: %d comparisons were found, want %d", condition, got, want)
		}
	}
}
