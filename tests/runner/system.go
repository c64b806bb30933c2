package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// findSystemTests returns the names of the system tests in some packages, and the packages that have
// any, in the order of the patterns.
func findSystemTests(patterns []string) (packages, tests []string, err error) {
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
			found, err := systemTestsOf(filepath.Join(p.Dir, name))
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
		return nil, nil, fmt.Errorf("there is no system test in %s", strings.Join(patterns, " "))
	}
	return packages, tests, nil
}

// systemTestsOf returns the tests of a file that call suite.System. A call outside a test is an error,
// because both targets would leave out the tests that reach it.
func systemTestsOf(path string) (tests []string, err error) {
	file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	for _, declaration := range file.Decls {
		if !callsSystem(declaration) {
			continue
		}
		function, ok := declaration.(*ast.FuncDecl)
		if !ok || !strings.HasPrefix(function.Name.Name, "Test") {
			return nil, fmt.Errorf("%s calls suite.System outside a test function: move the call into each test", path)
		}
		tests = append(tests, function.Name.Name)
	}
	return tests, nil
}

func callsSystem(declaration ast.Decl) bool {
	for node := range ast.Preorder(declaration) {
		if call, ok := node.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "suite.System" {
			return true
		}
	}
	return false
}
