package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// end gives a report the events of a test that logs a message and ends.
func end(r *report, pkg, test, action, message string) {
	r.handle(event{Action: "output", Package: pkg, Test: test, Output: "    a_test.go:1: " + message + "\n"})
	r.handle(event{Action: action, Package: pkg, Test: test})
}

func TestAPackageSaysWhatItSkipped(t *testing.T) {
	for _, c := range []struct {
		passed, skipped []string
		want            string
	}{
		{[]string{"TestStorm"}, nil, "ok tests/storm 0.0s"},
		{[]string{"TestStorm"}, []string{"TestStorm/disks"}, "ok tests/storm 0.0s"},
		{[]string{"TestStorm"}, []string{"TestPlan"}, "ok tests/storm 0.0s skipped 1 of 2 tests"},
		{[]string{"TestPlan"}, []string{"TestStorm"}, "ok tests/storm 0.0s skipped 1 of 2 tests, including its main test, TestStorm"},
		{nil, []string{"TestPlan", "TestOrder"}, "skip tests/storm 0.0s skipped 2 of 2 tests"},
	} {
		var out strings.Builder
		r := newReport(&out)
		end(r, "other", "TestStorm", "skip", "")
		for _, name := range c.passed {
			end(r, "tests/storm", name, "pass", "")
		}
		for _, name := range c.skipped {
			end(r, "tests/storm", name, "skip", "")
		}
		r.handle(event{Action: "pass", Package: "tests/storm"})

		if got := strings.Join(strings.Fields(out.String()), " "); got != c.want {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

func TestTheSummaryFitsOnAScreen(t *testing.T) {
	t.Chdir(t.TempDir())
	var out strings.Builder
	r := newReport(&out)
	for i := range 100 {
		end(r, "a", fmt.Sprint("TestData", i), "skip", fmt.Sprint("its data is missing: no file ", i))
		end(r, "a", fmt.Sprint("TestTool", i), "skip", "no promtool: run make rules")
		end(r, "a", fmt.Sprint("TestOdd", i), "skip", fmt.Sprint(i, strings.Repeat("é", 200)))
	}
	end(r, "a", "TestBad", "fail", "two and two")

	out.Reset()
	if err := r.summarize(0); err != nil {
		t.Fatal(err)
	}

	summary := out.String()
	expect(t, summary, []string{"  100  its data is missing\n", "  100  no promtool: run make rules\n", "é…\n", "   88  for other reasons\n", skippedFile}, nil)
	if strings.Count(summary, "\n") > 24 || !strings.HasSuffix(summary, "These failed:\n  a TestBad\n") {
		t.Errorf("the summary is too long, or does not end with the failure:\n%s", summary)
	}

	names, err := os.ReadFile(skippedFile)
	if err != nil {
		t.Fatal(err)
	}
	if lines := strings.Count(string(names), "\n"); lines != 300 {
		t.Errorf("the file has %d lines, want 300", lines)
	}
	expect(t, string(names), []string{"a\tTestData7\tits data is missing: no file 7\n"}, nil)
}
