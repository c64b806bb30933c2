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
	first := slices.IndexFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "./") })
	if first < 0 {
		return errors.New("name the packages after the flags, with paths that begin with ./")
	}

	flags, patterns := args[:first], args[first:]
	packages, err := findPackages(patterns)
	if err != nil {
		return err
	}

	selection, chosen := selections[args[0]]
	if chosen {
		flags = flags[1:]
	} else {
		selection = ordinaryTests
	}

	passes := slices.DeleteFunc(selection(packages), func(p pass) bool { return len(p.packages) == 0 })
	if len(passes) == 0 {
		return fmt.Errorf("there is no test to run in %s", strings.Join(patterns, " "))
	}
	if slices.Contains(flags, "-list") {
		for _, p := range passes {
			fmt.Fprintln(out, strings.Join(p.packages, "\n"))
		}
		return nil
	}

	r := newReport(out)
	r.showCosts = args[0] == "-costs"
	if !chosen {
		r.noteUnbuilt(packages)
	}

	var failures []error
	for _, p := range passes {
		failures = append(failures, goTest(slices.Concat(p.flags, flags, p.packages), r))
	}

	failures = append(failures, r.summarize(time.Since(start)))
	return errors.Join(failures...)
}

// goTest runs go test, and gives its results to a report.
func goTest(args []string, r *report) error {
	cmd := exec.Command("go", append([]string{"test", "-json"}, args...)...)
	cmd.Stderr = os.Stderr
	events, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start go test: %w", err)
	}

	readErr := r.read(events)
	if err := cmd.Wait(); err != nil {
		return errors.Join(readErr, fmt.Errorf("the tests did not pass: %w", err))
	}
	return readErr
}
