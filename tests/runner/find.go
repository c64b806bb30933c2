package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The marks that decide which target runs a test. suite.NoRace is not among them, since it only skips.
const (
	essential = "suite.Essential"
	system    = "suite.System"
	slowRace  = "suite.SlowRace"
)

// testPackage is what the source of a package says about its tests.
type testPackage struct {
	importPath string
	// layer is the top-level folder that holds it.
	layer string
	tests []test
	// testBytes is the size of its test files.
	testBytes int
	// goroutines is set if the package or its tests start any.
	goroutines bool
}

type test struct {
	name string
	// marks maps each mark that the test calls to the source of its reason, such as "suite.Slow".
	marks map[string]string
}

func (t test) has(mark string) bool {
	_, ok := t.marks[mark]
	return ok
}

// listed is a package as `go list` prints it.
type listed struct {
	ImportPath, Dir                    string
	Module                             struct{ Path string }
	GoFiles, TestGoFiles, XTestGoFiles []string
}

// findPackages reads the packages that match some patterns. Those with the largest tests come first, which
// is the order in which go test starts them, so that no long one is left to run alone at the end.
func findPackages(patterns []string) ([]testPackage, error) {
	const fields = "-json=ImportPath,Dir,Module,GoFiles,TestGoFiles,XTestGoFiles"
	cmd := exec.Command("go", append([]string{"list", fields}, patterns...)...)
	cmd.Stderr = os.Stderr
	output, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("list the packages: %w", err)
	}

	var packages []testPackage
	for decoder := json.NewDecoder(bytes.NewReader(output)); decoder.More(); {
		var l listed
		if err := decoder.Decode(&l); err != nil {
			return nil, fmt.Errorf("list the packages: %w", err)
		}

		p, err := readPackage(l)
		if err != nil {
			return nil, err
		}
		packages = append(packages, p)
	}

	slices.SortStableFunc(packages, func(a, b testPackage) int { return cmp.Compare(b.testBytes, a.testBytes) })
	return packages, nil
}

func readPackage(l listed) (testPackage, error) {
	layer, _, _ := strings.Cut(strings.TrimPrefix(l.ImportPath, l.Module.Path+"/"), "/")
	p := testPackage{importPath: l.ImportPath, layer: layer}

	for _, name := range slices.Concat(l.GoFiles, l.TestGoFiles, l.XTestGoFiles) {
		path := filepath.Join(l.Dir, name)
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return p, err
		}

		p.goroutines = p.goroutines || startsGoroutines(file)
		if !strings.HasSuffix(name, "_test.go") {
			continue
		}

		tests, err := testsOf(file)
		if err != nil {
			return p, fmt.Errorf("%s %w", path, err)
		}
		p.tests = append(p.tests, tests...)
		p.testBytes += int(file.FileEnd - file.FileStart)
	}
	return p, nil
}

// starters are the functions and methods of errgroup, sync, time and context that start a goroutine.
var starters = []string{"Go", "TryGo", "AfterFunc"}

func startsGoroutines(file *ast.File) bool {
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.GoStmt:
			return true
		case *ast.CallExpr:
			if callee, ok := node.Fun.(*ast.SelectorExpr); ok && slices.Contains(starters, callee.Sel.Name) {
				return true
			}
		}
	}
	return false
}

// testName matches the functions that go test runs, and TestMain.
var testName = regexp.MustCompile(`^(Test|Fuzz|Example)`)

// testsOf returns the tests of a file. A mark outside a test is an error, because every target would
// leave out the tests that reach it.
func testsOf(file *ast.File) ([]test, error) {
	var tests []test
	for _, declaration := range file.Decls {
		marks := marksOf(declaration)
		function, ok := declaration.(*ast.FuncDecl)
		if ok && function.Recv == nil && testName.MatchString(function.Name.Name) && function.Name.Name != "TestMain" {
			tests = append(tests, test{name: function.Name.Name, marks: marks})
			continue
		}

		for mark := range marks {
			return nil, fmt.Errorf("calls %s outside a test function: move the call into each test", mark)
		}
	}
	return tests, nil
}

func marksOf(declaration ast.Decl) map[string]string {
	marks := map[string]string{}
	for node := range ast.Preorder(declaration) {
		call, ok := node.(*ast.CallExpr)
		if !ok || len(call.Args) == 0 {
			continue
		}

		if name := types.ExprString(call.Fun); name == essential || name == system || name == slowRace {
			marks[name] = types.ExprString(call.Args[len(call.Args)-1])
		}
	}
	return marks
}
