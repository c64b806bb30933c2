package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

func main() {
	if err := run(os.Args[1:], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "runner:", err)
		os.Exit(1)
	}
}

func run(args []string, out io.Writer) error {
	start := time.Now()
	args, err := goTestArguments(args)
	if err != nil {
		return err
	}
	cmd := exec.Command("go", args...)
	cmd.Stderr = os.Stderr
	events, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start go test: %w", err)
	}
	r := newReport(out)
	readErr := r.read(events)
	waitErr := cmd.Wait()
	r.summarize(time.Since(start))
	if waitErr != nil {
		waitErr = fmt.Errorf("the tests did not pass: %w", waitErr)
	}
	return errors.Join(readErr, waitErr)
}

// goTestArguments turns the runner's arguments into those of the go command.
func goTestArguments(args []string) ([]string, error) {
	if len(args) == 0 || args[0] != "-system" {
		return slices.Concat([]string{"test", "-json", "-short"}, args), nil
	}
	first := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "./") })
	if first < 0 {
		return nil, errors.New("name the packages after the flags, with paths that begin with ./")
	}
	packages, tests, err := findSystemTests(args[first:])
	if err != nil {
		return nil, err
	}
	only := "-run=^(" + strings.Join(tests, "|") + ")$"
	return slices.Concat([]string{"test", "-json", only}, args[1:first], packages), nil
}
