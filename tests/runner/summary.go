package main

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

const (
	// skippedFile lists the tests that the latest run has skipped.
	skippedFile = ".cache/skipped-tests.txt"
	// shownReasons and reasonWidth keep the summary within a screen.
	shownReasons = 14
	reasonWidth  = 100
)

// skip is a test or a subtest that did not run.
type skip struct {
	pkg, test, reason string
}

// reasons gives the words for the reason in a mark's source.
var reasons = map[string]suite.Reason{
	"suite.OldReleases":    suite.OldReleases,
	"suite.OtherPrograms":  suite.OtherPrograms,
	"suite.LargeLibraries": suite.LargeLibraries,
	"suite.Slow":           suite.Slow,
}

// noteUnbuilt counts the tests of the packages that have no ordinary test, and that go test never sees.
func (r *report) noteUnbuilt(packages []testPackage) {
	for _, p := range packages {
		if len(p.tests) == 0 || slices.ContainsFunc(p.tests, ordinary) {
			continue
		}

		pkg := strings.TrimPrefix(p.importPath, module)
		for _, t := range p.tests {
			mark, target := system, "test-system"
			if t.has(essential) {
				mark, target = essential, "test-essential"
			}

			why := cmp.Or(reasons[t.marks[mark]], suite.Reason("it is marked "+t.marks[mark]))
			r.skipped = append(r.skipped, skip{pkg, t.name, why.RunBy(target)})
		}
		r.printPassed(pkg, "")
	}
}

// printPassed prints the line of a package in which nothing failed. It says what did not run, and names
// the main test among that, which is the one that is named like the package.
func (r *report) printPassed(pkg, took string) {
	status, note, skipped := "ok", "", 0
	for _, s := range r.skipped {
		if s.pkg != pkg || strings.Contains(s.test, "/") {
			continue
		}

		skipped++
		if strings.EqualFold(s.test, "Test"+path.Base(pkg)) {
			note = ", including its main test, " + s.test
		}
	}

	if skipped > 0 {
		note = fmt.Sprintf("skipped %d of %d tests%s", skipped, skipped+r.passed[pkg], note)
	}
	if r.passed[pkg] == 0 {
		status = "skip"
	}
	fmt.Fprintln(r.out, strings.TrimSpace(fmt.Sprintf("%-5s %-40s %-8s %s", status, pkg, took, note)))
}

// summarize ends the output. Failures come last, where they are seen first.
func (r *report) summarize(took time.Duration) error {
	r.printReasons()

	passed := 0
	for _, count := range r.passed {
		passed += count
	}
	fmt.Fprintf(r.out, "\n%d tests passed and %d were skipped, in %s.\n", passed, len(r.skipped), took.Round(time.Second))
	if len(r.failed) > 0 {
		fmt.Fprintf(r.out, "These failed:\n  %s\n", strings.Join(r.failed, "\n  "))
	}

	return r.writeSkipped()
}

// printReasons counts the skipped tests by reason, the most frequent first. The details after a colon,
// such as the path of a missing file, are left to the file, unless they name the command to run.
func (r *report) printReasons() {
	if len(r.skipped) == 0 {
		return
	}

	counts := map[string]int{}
	for _, s := range r.skipped {
		reason, details, _ := strings.Cut(s.reason, ": ")
		if strings.Contains(details, "make ") {
			reason = s.reason
		}
		counts[reason]++
	}
	sorted := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })

	fmt.Fprintf(r.out, "\nSkipped tests, whose names are in %s:\n", skippedFile)
	left := len(r.skipped)
	for _, reason := range sorted[:min(len(sorted), shownReasons)] {
		count := counts[reason]
		if letters := []rune(reason); len(letters) > reasonWidth {
			reason = string(letters[:reasonWidth-1]) + "…"
		}

		fmt.Fprintf(r.out, "%5d  %s\n", count, reason)
		left -= count
	}
	if left > 0 {
		fmt.Fprintf(r.out, "%5d  for other reasons\n", left)
	}
}

func (r *report) writeSkipped() error {
	var lines []string
	for _, s := range r.skipped {
		lines = append(lines, s.pkg+"\t"+s.test+"\t"+s.reason+"\n")
	}
	slices.Sort(lines)

	if err := os.MkdirAll(filepath.Dir(skippedFile), 0o750); err != nil {
		return fmt.Errorf("list the skipped tests: %w", err)
	}
	if err := os.WriteFile(skippedFile, []byte(strings.Join(lines, "")), 0o600); err != nil {
		return fmt.Errorf("list the skipped tests: %w", err)
	}
	return nil
}
