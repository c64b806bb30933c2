package readiness

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
)

// reportOf is a report in which the named rows are red, and all others of the areas
// green.
func reportOf(day int, red []string, only ...string) *Report {
	at := time.Date(2026, 3, day, 10, 20, 30, 0, time.UTC)
	r := &Report{Started: at, Ended: at.Add(time.Minute), Commit: "0123456789ab", Go: "go1.26"}
	for _, row := range Rows() {
		if len(only) == 0 || slices.Contains(only, row.Name) {
			o := &Outcome{Row: row.Name, Command: row.command(load(time.Second)), Passed: !slices.Contains(red, row.Name), Output: "```\nlast words"}
			if !o.Passed {
				o.Reason = "exit status 1"
			}
			r.Outcomes = append(r.Outcomes, o)
		}
	}
	return r
}

func hourOf(day int) *Report {
	r := reportOf(day, nil)
	r.Outcomes = []*Outcome{{Row: Hour().Name, Command: Hour().Script, Passed: true}}
	return r
}

func TestOnlyTheNewestOfEachKindIsKept(t *testing.T) {
	dir := t.TempDir()
	for _, r := range []*Report{hourOf(1), hourOf(2), reportOf(3, nil), reportOf(4, nil, "port"), reportOf(5, []string{"port"})} {
		if _, err := r.Write(dir); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range []string{"2026-03-06-load-test-090000.md", "2026-03-06-load-test-090000.html", "2026-03-06-load-test-100000.md", "2026-03-01-notes.md", "2026-03-02-notes.md"} {
		mustWrite(t, dir, name, "# A report\n\nIts summary.\n")
	}
	want := []string{"2026-03-01-notes.md", "2026-03-02-load-hour-102030.md", "2026-03-02-notes.md", "2026-03-05-production-readiness-102030.md", "2026-03-06-load-test-100000.md"}
	check := func(want []string) {
		t.Helper()
		if err := Prune(dir); err != nil {
			t.Fatal(err)
		}
		if got, _ := fs.Glob(os.DirFS(dir), "*"); !slices.Equal(got, want) {
			t.Errorf("left %q, want %q", got, want)
		}
	}
	check(want)
	if _, err := reportOf(7, nil, "port").Write(dir); err != nil {
		t.Fatal(err)
	}
	check(append(want, "2026-03-07-production-readiness-rows-102030.md"))
}

func TestTheReportHoldsTheLoadFigures(t *testing.T) {
	dir := t.TempDir()
	mustWrite(t, dir, "figures", `{"cluster": {"nodes": [{}]}, "results": [{"scenario": "concurrent",
		"targets": [{"name": "the ratio", "value": 4.5, "limit": 2, "below": true, "unit": "x", "note": "9 ms over 2 ms"}]}]}`)
	run := runner{dir: dir, env: os.Environ(), log: io.Discard}
	row := Row{Name: "load-readers", Area: areaLoad, Script: `mkdir -p "$LOAD_TEST_RESULTS"; cp figures "$LOAD_TEST_RESULTS/a.json"; exit 3`}
	r := reportOf(5, nil, "load-baseline")
	r.Outcomes = append(r.Outcomes, run.run(t.Context(), &row))
	page, err := r.markdown()
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"1 of 2 rows are green. Red: load-readers. Missed in load-readers: concurrent: the ratio is 4.5 x against `< 2 x` (9 ms over 2 ms).",
		"| load-readers | 1 | concurrent | the ratio | `< 2 x` | 4.5 x |  | measured once | MISSED |", "9 ms over 2 ms", "\n### concurrent\n",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the report does not have %q:\n%s", want, page)
		}
	}
	row.Script = "true"
	if o := run.run(t.Context(), &row); o.Passed || o.Load != nil {
		t.Errorf("a load row that measured nothing: %+v", o)
	}
}

// pageWith makes a page and an archive, and returns the page as it was rewritten.
func pageWith(t *testing.T, reports ...*Report) string {
	t.Helper()
	dir := t.TempDir()
	var text strings.Builder
	for _, part := range []string{"areas", "quick reference", "own rows", "checklist", "archive"} {
		text.WriteString("before " + part + "\n<!-- " + part + ": written by scripts/verify-production-readiness.sh -->\nSTALE " + part + "\n<!-- end of " + part + " -->\n")
	}
	mustWrite(t, dir, "README.md", text.String())
	for _, r := range reports {
		if _, err := r.Write(filepath.Join(dir, "results")); err != nil {
			t.Fatal(err)
		}
	}
	if err := RewritePage(filepath.Join(dir, "README.md"), filepath.Join(dir, "results"), time.Second); err != nil {
		t.Fatal(err)
	}
	first := mustRead(t, filepath.Join(dir, "README.md"))
	if err := RewritePage(filepath.Join(dir, "README.md"), filepath.Join(dir, "results"), time.Second); err != nil {
		t.Fatal(err)
	}
	if again := mustRead(t, filepath.Join(dir, "README.md")); again != first {
		t.Errorf("the page changes when it is made again:\n%s\n%s", first, again)
	}
	if strings.Contains(first, "STALE") || !strings.Contains(first, "before archive\n") {
		t.Errorf("the page keeps what it must not, or loses what it must:\n%s", first)
	}
	return first
}

func TestArchive(t *testing.T) {
	dir := t.TempDir()
	for _, r := range []*Report{reportOf(5, nil), reportOf(6, []string{"port", "restart"})} {
		if _, err := r.Write(dir); err != nil {
			t.Fatal(err)
		}
	}
	var load strings.Builder
	missed := loadtest.Report{Results: []*loadtest.Result{{Scenario: "sustained", Targets: []loadtest.Target{{Met: true}, {}, {}}}}}
	if err := missed.WriteMarkdown(&load); err != nil {
		t.Fatal(err)
	}
	mustWrite(t, dir, "2026-03-06-load-test-235959.md", load.String())
	mustWrite(t, dir, "2026-03-04-writes.md", "# Writes\n\nOne | two\nthree.\n")
	mustWrite(t, dir, "notes.md", "no report")
	archive, err := readArchive(dir)
	if err != nil {
		t.Fatal(err)
	}
	total := len(Rows())
	got := archiveTable(archive, "results")
	want := strings.NewReplacer("{n}", strconv.Itoa(total), "{m}", strconv.Itoa(total-2)).Replace(`
| date | report | summary |
|---|---|---|
| 2026-03-06 | [load-test-235959](results/2026-03-06-load-test-235959.md) | FAILED: 2 targets missed. |
| 2026-03-06 | [production-readiness-102030](results/2026-03-06-production-readiness-102030.md) | {m} of {n} rows are green. Red: restart, port. |
| 2026-03-05 | [production-readiness-102030](results/2026-03-05-production-readiness-102030.md) | {n} of {n} rows are green. |
| 2026-03-04 | [writes](results/2026-03-04-writes.md) | One \| two three. |

`)
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	mustWrite(t, dir, "2026-03-07-load-test-000000.md", "# Load test\n")
	if _, err := readArchive(dir); err == nil {
		t.Error("a report without a summary is listed")
	}
}

func TestAPageWithoutMarksIsLeftAlone(t *testing.T) {
	dir := t.TempDir()
	mustWrite(t, dir, "README.md", "# Nothing to write\n")
	if err := RewritePage(filepath.Join(dir, "README.md"), filepath.Join(dir, "results"), time.Second); err == nil {
		t.Error("parts were written into a page that has no place for them")
	}
	if got := mustRead(t, filepath.Join(dir, "README.md")); got != "# Nothing to write\n" {
		t.Errorf("the page is now %q", got)
	}
}

func TestReportsReadBack(t *testing.T) {
	dir := t.TempDir()
	r := reportOf(5, []string{"restart"})
	path, err := r.Write(dir)
	if err != nil {
		t.Fatal(err)
	}
	page := mustRead(t, path)
	for _, want := range []string{"Red: restart.", "0123456789ab", "## wal-recovery", "last words", "exit status 1", `TestCrashRecoveryWithoutSnapshot\|`} {
		if !strings.Contains(page, want) {
			t.Errorf("the report does not have %q:\n%s", want, page)
		}
	}
	if strings.Count(page, "```")%2 != 0 {
		t.Error("what a command has written ends its fence")
	}
	var back entry
	if err := back.read(path); err != nil || len(back.rows) != len(Rows()) || back.rows["restart"].green || !back.rows["port"].green {
		t.Errorf("%+v, %v", back, err)
	}
}

// The page in the repository is what the script would write.
func TestThePageIsCurrent(t *testing.T) {
	dir := t.TempDir()
	const place = root + "/uat/production-readiness"
	page := mustRead(t, place+"/README.md")
	mustWrite(t, dir, "README.md", page)
	if err := os.CopyFS(filepath.Join(dir, "results"), os.DirFS(place+"/results")); err != nil {
		t.Fatal(err)
	}
	if err := RewritePage(filepath.Join(dir, "README.md"), filepath.Join(dir, "results"), UsualLoad); err != nil {
		t.Fatal(err)
	}
	if mustRead(t, filepath.Join(dir, "README.md")) != page {
		t.Error("uat/production-readiness/README.md differs from what its rows and reports make of it: run scripts/verify-production-readiness.sh --page")
	}
}
