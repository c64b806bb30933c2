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

// marks maps the runner's flags to the call that marks the tests which they select.
var marks = map[string]string{"-essential": "suite.Essential", "-system": "suite.System"}

// goTestArguments turns the runner's arguments into those of the go command.
func goTestArguments(args []string) ([]string, error) {
	first := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "./") })
	if first < 0 {
		return nil, errors.New("name the packages after the flags, with paths that begin with ./")
	}
	mark := marks[args[0]]
	packages, tests, err := findTests(args[first:], mark)
	if err != nil {
		return nil, err
	}
	if mark == "" {
		return slices.Concat([]string{"test", "-json", "-short"}, args[:first], packages), nil
	}
	only := "-run=^(" + strings.Join(tests, "|") + ")$"
	return slices.Concat([]string{"test", "-json", only}, args[1:first], packages), nil
}
