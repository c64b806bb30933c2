package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: typecheck GOOS GOARCH")
		os.Exit(2)
	}

	if err := check(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintf(os.Stderr, "typecheck for %s/%s:\n%v\n", os.Args[1], os.Args[2], err)
		os.Exit(1)
	}
}

// check returns the errors of the packages in and below the working directory.
func check(system, architecture string) error {
	root, err := os.Getwd()
	if err != nil {
		return err
	}

	own, err := packages.Load(&packages.Config{
		Mode:  packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedTypes,
		Env:   append(os.Environ(), "GOOS="+system, "GOARCH="+architecture, "CGO_ENABLED=0"),
		Dir:   root,
		Tests: true,
		ParseFile: func(files *token.FileSet, path string, source []byte) (*ast.File, error) {
			file, err := parser.ParseFile(files, path, source, parser.SkipObjectResolution)
			if !strings.HasPrefix(path, root+string(os.PathSeparator)) {
				dropBodies(file)
			}
			return file, err
		},
	}, "./...")
	if err != nil {
		return fmt.Errorf("load the packages: %w", err)
	}
	if len(own) == 0 {
		return fmt.Errorf("there is no package in %s", root)
	}

	var found []string
	for _, p := range own {
		if strings.HasSuffix(p.ID, ".test") { // the main package that go test generates
			continue
		}
		for _, e := range p.Errors {
			found = append(found, e.Error())
		}
	}
	if len(found) == 0 {
		return nil
	}

	slices.Sort(found) // a package is checked both with and without its tests
	return errors.New(strings.Join(slices.Compact(found), "\n"))
}

// dropBodies leaves only the signatures of a file's functions.
func dropBodies(file *ast.File) {
	for _, declaration := range file.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok {
			function.Body = nil
		}
	}
}
