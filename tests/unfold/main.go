package main

import (
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

func main() {
	write := flag.Bool("w", false, "rewrite the files instead of reporting their statements")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: unfold [-w] FOLDER")
		os.Exit(2)
	}
	left, err := run(flag.Arg(0), *write, os.Stdout)
	if err != nil {
		fmt.Fprintln(os.Stderr, "unfold:", err)
		os.Exit(2)
	}
	if left > 0 {
		os.Exit(1)
	}
}

// run goes through the Go files under root, and returns how many hidden steps it reported.
func run(root string, write bool, out io.Writer) (int, error) {
	reported := 0
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := entry.Name()
		if entry.IsDir() && path != root && (strings.HasPrefix(name, ".") || name == "testdata" || name == "node_modules") {
			return filepath.SkipDir
		}
		if entry.IsDir() || !strings.HasSuffix(name, ".go") {
			return nil
		}
		steps, err := checkFile(path, write)
		for _, step := range steps {
			fmt.Fprintf(out, "%s:%d: `%s` always runs, so put it on a line of its own%s\n", path, step.line, step.text, step.advice())
		}
		reported += len(steps)
		return err
	})
	return reported, err
}

// checkFile returns the hidden steps of a file. With write, it first unfolds those that it can.
func checkFile(path string, write bool) ([]hiddenStep, error) {
	source, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	if write {
		unfolded, err := unfold(path, source)
		if err != nil {
			return nil, err
		}
		if string(unfolded) != string(source) {
			if err := os.WriteFile(path, unfolded, 0o644); err != nil {
				return nil, err
			}
		}
		source = unfolded
	}
	return find(path, source)
}
