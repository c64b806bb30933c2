package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// pkg is a package whose mutants are drawn.
type pkg struct {
	name      string // its folder within the checkout
	dir       string
	positions *token.FileSet
	types     *types.Package
	files     []*file

	population int       // how many of its mutants compile
	sample     []*mutant // those that were drawn
	binary     string    // its tests, compiled with the sample
	tests      []test    // those that pass without a mutant, the fastest first
}

type file struct {
	pkg    *pkg
	name   string
	source string
	syntax *ast.File
}

func (f *file) text(start, end token.Pos) string {
	return f.source[start-f.syntax.FileStart : end-f.syntax.FileStart]
}

// output runs a program in a folder, and returns what it prints.
func output(ctx context.Context, dir, program string, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s %s in %s: %w\n%s", program, args[0], dir, err, &stderr)
	}
	return out, nil
}

// load parses the package in a folder of the checkout, and checks its types.
func load(ctx context.Context, checkout, name string) (*pkg, error) {
	out, err := output(ctx, checkout, "go", "list", "-deps", "-export", "-json=ImportPath,Dir,Export,GoFiles", "./"+name)
	if err != nil {
		return nil, err
	}
	var last struct { // go list names the package itself after its dependencies
		ImportPath, Dir, Export string
		GoFiles                 []string
	}
	exports := map[string]string{}
	for listed := json.NewDecoder(bytes.NewReader(out)); listed.More(); {
		if err := listed.Decode(&last); err != nil {
			return nil, fmt.Errorf("read the output of go list: %w", err)
		}
		exports[last.ImportPath] = last.Export
	}
	p := &pkg{name: name, dir: last.Dir, positions: token.NewFileSet()}
	var syntax []*ast.File
	for _, name := range last.GoFiles {
		source, err := os.ReadFile(filepath.Join(p.dir, name))
		if err != nil {
			return nil, err
		}
		parsed, err := parser.ParseFile(p.positions, name, source, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		p.files, syntax = append(p.files, &file{p, name, string(source), parsed}), append(syntax, parsed)
	}
	open := func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) }
	config := types.Config{Importer: importer.ForCompiler(p.positions, "gc", open)}
	p.types, err = config.Check(last.ImportPath, p.positions, syntax, nil)
	return p, err
}

// switchFile is added to a package. MUTANT names the mutant to run, and without one the tests print
// which mutants they reach.
const switchFile = `package %s

import (
	mutantOS "os"
	mutantAtomic "sync/atomic"
)

var (
	mutantToRun    = mutantOS.Getenv("MUTANT")
	mutantsReached [%d]mutantAtomic.Bool
)

func mutantReached(id int) {
	if mutantToRun == "" && !mutantsReached[id].Load() && !mutantsReached[id].Swap(true) {
		println("reached mutant", id)
	}
}
`

// withMutants returns the text of the file with those of the sample's mutants that belong to it.
func (f *file) withMutants() string {
	type insertion struct {
		at   token.Pos
		text string
	}
	var insertions []insertion
	for _, m := range f.pkg.sample {
		if m.file != f {
			continue
		}
		call := m.call() + "; return"
		if m.header.Results != nil {
			call = "return " + m.call()
		}
		insertions = append(insertions,
			insertion{m.body.Lbrace + 1, fmt.Sprintf(`if mutantToRun == "%d" { %s };`, m.id, call)},
			insertion{m.statement, fmt.Sprintf("mutantReached(%d);", m.id)})
	}
	slices.SortStableFunc(insertions, func(a, b insertion) int { return cmp.Compare(a.at, b.at) })
	var text strings.Builder
	copied := f.syntax.FileStart
	for _, in := range insertions {
		text.WriteString(f.text(copied, in.at) + in.text)
		copied = in.at
	}
	return text.String() + f.text(copied, f.syntax.FileEnd)
}

// build compiles the tests of the package with its sample, in a new folder below scratch.
func (p *pkg) build(ctx context.Context, scratch string) error {
	dir, err := os.MkdirTemp(scratch, "build")
	if err != nil {
		return err
	}
	texts := map[string]string{"mutant_switch.go": fmt.Sprintf(switchFile, p.types.Name(), p.sample[len(p.sample)-1].id+1)}
	for _, f := range p.files {
		texts[f.name] = f.withMutants()
	}
	replace := map[string]string{}
	for name, text := range texts {
		replace[filepath.Join(p.dir, name)] = filepath.Join(dir, name)
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			return err
		}
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return err
	}
	overlayFile := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(overlayFile, overlay, 0o600); err != nil {
		return err
	}
	p.binary = filepath.Join(dir, "tests")
	_, err = output(ctx, p.dir, "go", "test", "-c", "-vet=off", "-ldflags=-s -w", "-overlay", overlayFile, "-o", p.binary)
	return err
}
