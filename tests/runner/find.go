package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// findTests returns the names of the tests with a mark in some packages, and the packages that have
// any, in the order of the patterns. The empty mark finds the tests that have none.
func findTests(patterns []string, mark string) (packages, tests []string, err error) {
	cmd := exec.Command("go", append([]string{"list", "-json=ImportPath,Dir,TestGoFiles,XTestGoFiles"}, patterns...)...)
	cmd.Stderr = os.Stderr
	listed, err := cmd.Output()
	if err != nil {
		return nil, nil, fmt.Errorf("list the packages: %w", err)
	}
	for decoder := json.NewDecoder(bytes.NewReader(listed)); decoder.More(); {
		var p struct {
			ImportPath, Dir           string
			TestGoFiles, XTestGoFiles []string
		}
		if err := decoder.Decode(&p); err != nil {
			return nil, nil, fmt.Errorf("list the packages: %w", err)
		}
		before := len(tests)
		for _, name := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
			found, err := testsOf(filepath.Join(p.Dir, name), mark)
			if err != nil {
				return nil, nil, err
			}
			tests = append(tests, found...)
		}
		if len(tests) > before {
			packages = append(packages, p.ImportPath)
		}
	}
	if len(tests) == 0 {
		return nil, nil, fmt.Errorf("there is no test to run in %s", strings.Join(patterns, " "))
	}
	return packages, tests, nil
}

// testName matches the functions that go test runs, and TestMain.
var testName = regexp.MustCompile(`^(Test|Fuzz|Example)`)

// testsOf returns the tests of a file that have a mark. A mark outside a test is an error, because
// every target would leave out the tests that reach it.
func testsOf(path, mark string) (tests []string, err error) {
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	for _, declaration := range file.Decls {
		found := markOf(declaration)
		function, ok := declaration.(*ast.FuncDecl)
		isTest := ok && testName.MatchString(function.Name.Name) && function.Name.Name != "TestMain"
		if found != "" && !isTest {
			return nil, fmt.Errorf("%s calls %s outside a test function: move the call into each test", path, found)
		}
		if isTest && found == mark {
			tests = append(tests, function.Name.Name)
		}
	}
	return tests, nil
}

// markOf returns the first of the marks that a declaration calls, or an empty string.
func markOf(declaration ast.Decl) string {
	known := slices.Collect(maps.Values(marks))
	for node := range ast.Preorder(declaration) {
		if call, ok := node.(*ast.CallExpr); ok && slices.Contains(known, types.ExprString(call.Fun)) {
			return types.ExprString(call.Fun)
		}
	}
	return ""
}
