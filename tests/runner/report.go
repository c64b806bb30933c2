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
	"time"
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
	passed  int
	failed  []string
	// skipped holds the names of tests by reason and package.
	skipped map[string]map[string][]string
}

func newReport(out io.Writer) *report {
	return &report{out: out, running: map[string]map[string][]string{}, skipped: map[string]map[string][]string{}}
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
			r.passed++
		}
	case "fail":
		r.failed = append(r.failed, e.Package+" "+e.Test)
		fmt.Fprintf(r.out, "=== %s in %s\n%s", e.Test, e.Package, strings.Join(output, ""))
	case "skip":
		reason := lastMessage(output)
		if r.skipped[reason] == nil {
			r.skipped[reason] = map[string][]string{}
		}
		r.skipped[reason][e.Package] = append(r.skipped[reason][e.Package], e.Test)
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
		fmt.Fprintf(r.out, "ok    %-40s %s\n", e.Package, took)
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

func (r *report) summarize(took time.Duration) {
	skipped := 0
	for _, reason := range slices.Sorted(maps.Keys(r.skipped)) {
		fmt.Fprintf(r.out, "\nSkipped: %s\n", reason)
		for _, pkg := range slices.Sorted(maps.Keys(r.skipped[reason])) {
			tests := r.skipped[reason][pkg]
			skipped += len(tests)
			fmt.Fprintf(r.out, "  %s: %s\n", pkg, strings.Join(tests, ", "))
		}
	}
	fmt.Fprintf(r.out, "\n%d tests passed and %d were skipped, in %s.\n", r.passed, skipped, took.Round(time.Second))
	if len(r.failed) > 0 {
		fmt.Fprintf(r.out, "These failed:\n  %s\n", strings.Join(r.failed, "\n  "))
	}
}
