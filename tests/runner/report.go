package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
)

const module = "github.com/stemedb/stemedb/"

var (
	// frame matches the lines by which `go test -v` says which test is running.
	frame = regexp.MustCompile(`^=== (RUN|PAUSE|CONT|NAME) `)
	// logged matches the first line of a message that a test has logged.
	logged = regexp.MustCompile(`^\s+\S+\.go:\d+: (.*)`)
)

// event is a line of `go test -json`. Test is empty if it is about a whole package.
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

// report prints the results of packages as they come, and keeps what the summary needs.
type report struct {
	out io.Writer
	// running holds the output of the tests that have not ended, by package and test.
	running map[string]map[string][]string
	// passed counts the tests of each package, without their subtests.
	passed  map[string]int
	failed  []string
	skipped []skip
	// showCosts prints what the tests have measured, also if they pass.
	showCosts bool
}

func newReport(out io.Writer) *report {
	return &report{out: out, running: map[string]map[string][]string{}, passed: map[string]int{}}
}

// read handles events until their stream ends. A line that is no event is printed as it is.
func (r *report) read(events io.Reader) error {
	lines := bufio.NewReader(events)
	for {
		line, err := lines.ReadBytes('\n')
		var e event
		if json.Unmarshal(line, &e) != nil {
			e = event{Action: "build-output", Output: string(line)}
		}
		r.handle(e)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("read the results of go test: %w", err)
		}
	}
}

func (r *report) handle(e event) {
	e.Package = strings.TrimPrefix(e.Package, module)
	switch e.Action {
	case "build-output":
		fmt.Fprint(r.out, e.Output)
	case "output":
		if _, cost, ok := strings.Cut(e.Output, ": cost: "); ok && r.showCosts {
			fmt.Fprint(r.out, cost)
		}
		if r.running[e.Package] == nil {
			r.running[e.Package] = map[string][]string{}
		}
		if !frame.MatchString(e.Output) {
			r.running[e.Package][e.Test] = append(r.running[e.Package][e.Test], e.Output)
		}
	case "pass", "fail", "skip":
		if e.Test == "" {
			r.endPackage(e)
		} else {
			r.endTest(e)
		}
	}
}

func (r *report) endTest(e event) {
	output := r.running[e.Package][e.Test]
	delete(r.running[e.Package], e.Test)
	switch e.Action {
	case "pass":
		if !strings.Contains(e.Test, "/") {
			r.passed[e.Package]++
		}
	case "fail":
		r.failed = append(r.failed, e.Package+" "+e.Test)
		fmt.Fprintf(r.out, "=== %s in %s\n%s", e.Test, e.Package, strings.Join(output, ""))
	case "skip":
		r.skipped = append(r.skipped, skip{e.Package, e.Test, lastMessage(output)})
	}
}

// lastMessage is what a test logged last. For a skipped test that is the reason.
func lastMessage(output []string) string {
	for _, line := range slices.Backward(output) {
		if match := logged.FindStringSubmatch(line); match != nil {
			return match[1]
		}
	}
	return "the test gives no reason"
}

// endPackage prints a package's result. After a panic or a timeout some tests have not ended, and their
// output holds the cause.
func (r *report) endPackage(e event) {
	left := r.running[e.Package]
	delete(r.running, e.Package)
	switch e.Action {
	case "pass":
		took := fmt.Sprintf("%.1fs", e.Elapsed)
		if strings.Contains(strings.Join(left[""], ""), "(cached)") {
			took = "(cached)"
		}
		r.printPassed(e.Package, took)
	case "fail":
		for _, test := range slices.Sorted(maps.Keys(left)) {
			if test != "" {
				fmt.Fprintf(r.out, "=== %s in %s did not end\n", test, e.Package)
			}
			fmt.Fprint(r.out, strings.Join(left[test], ""))
		}
		r.failed = append(r.failed, e.Package)
		fmt.Fprintf(r.out, "FAIL  %-40s %.1fs\n", e.Package, e.Elapsed)
	}
}
