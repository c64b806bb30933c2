package readiness

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"
)

// RewritePage regenerates the tables of the page: the commands from the rows, and the
// results and the archive from the Markdown reports in the folder results.
func RewritePage(page, results string, usual time.Duration) error {
	raw, err := os.ReadFile(page)
	if err != nil {
		return fmt.Errorf("the page of the checklist: %w", err)
	}
	archive, err := readArchive(results)
	if err != nil {
		return err
	}
	folder, err := filepath.Rel(filepath.Dir(page), results)
	if err != nil {
		return err
	}
	text := string(raw)
	for name, part := range map[string]string{
		"areas":           areaTable(rowsOnPage(false), archive, load(usual)),
		"quick reference": resultTable(rowsOnPage(false), archive, filepath.ToSlash(folder), load(usual)),
		"own rows":        resultTable(rowsOnPage(true), archive, filepath.ToSlash(folder), load(usual)),
		"checklist":       checklist(load(usual)),
		"archive":         archiveTable(archive, filepath.ToSlash(folder)),
	} {
		if text, err = replacePart(text, name, part); err != nil {
			return fmt.Errorf("%s: %w", page, err)
		}
	}
	if text == string(raw) {
		return nil
	}
	return os.WriteFile(page, []byte(text), 0o644)
}

// replacePart puts a part between its marks.
func replacePart(page, name, part string) (string, error) {
	begin, end := fmt.Sprintf("<!-- %s: written by scripts/verify-production-readiness.sh -->\n", name), fmt.Sprintf("<!-- end of %s -->", name)
	before, rest, found := strings.Cut(page, begin)
	_, after, closed := strings.Cut(rest, end)
	if !found || !closed {
		return "", fmt.Errorf("the lines %q and %q must enclose the %s", strings.TrimSpace(begin), end, name)
	}
	return before + begin + part + end + after, nil
}

// entry is one report of the archive.
type entry struct {
	file    string
	date    string
	kind    string // what stands between date and time in its name; empty without a time
	summary string
	version string
	rows    map[string]result // those of the checklist that the run covered
}

var dated = regexp.MustCompile(`^(\d{4}-\d{2}-\d{2})-.+\.md$`)

// readArchive reads the reports of a folder, the newest first.
func readArchive(results string) ([]entry, error) {
	files, err := os.ReadDir(results)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("the archive of reports: %w", err)
	}
	var archive []entry
	for _, f := range files {
		m := dated.FindStringSubmatch(f.Name())
		if m == nil {
			continue
		}
		e := entry{file: f.Name(), date: m[1]}
		if at := clock.FindStringIndex(e.file); at != nil && at[0] > len(e.date) {
			e.kind = e.file[len(e.date)+1 : at[0]]
		}
		if err := e.read(filepath.Join(results, f.Name())); err != nil {
			return nil, fmt.Errorf("the report %s: %w", f.Name(), err)
		}
		archive = append(archive, e)
	}
	// Reports of the same day are ordered by the time at the end of their names.
	slices.SortStableFunc(archive, func(a, b entry) int {
		if a.date != b.date {
			return -strings.Compare(a.date, b.date)
		}
		return -strings.Compare(timeOfDay(a.file), timeOfDay(b.file))
	})
	return archive, nil
}

// Prune removes every report of a folder that has a newer one of its kind, with its
// forms in JSON and HTML. A whole checklist also outdates earlier runs of some rows.
func Prune(results string) error {
	archive, err := readArchive(results)
	if err != nil {
		return err
	}
	outdated := map[string]bool{}
	for _, e := range archive {
		if !outdated[e.kind] {
			outdated[e.kind] = e.kind != ""
			outdated[kindSomeRows] = outdated[kindSomeRows] || e.kind == kindChecklist
			continue
		}
		for _, form := range []string{".md", ".json", ".html"} {
			err := os.Remove(filepath.Join(results, strings.TrimSuffix(e.file, ".md")+form))
			if err != nil && !errors.Is(err, fs.ErrNotExist) {
				return fmt.Errorf("remove an outdated report: %w", err)
			}
		}
	}
	return nil
}

var clock = regexp.MustCompile(`-(\d{6})\.md$`)

func timeOfDay(file string) string {
	if m := clock.FindStringSubmatch(file); m != nil {
		return m[1]
	}
	return ""
}

var (
	// rowLine matches a line in a report's table of rows.
	rowLine = regexp.MustCompile(`(?m)^\| [^|]+ \| (\S+) \| (green|RED) \| ([^|\n]*) \| ([^|\n]*) \| [\d.]+ \| (.*) \|$`)
	// Reports of 0.8 name their version only as that of load-test.
	versionLine = regexp.MustCompile(`(?m)^\| (?:version \||program \| load-test) ([^ ,]+)`)
)

// read reads a report of the checklist or of a load test. Both begin with a heading and a
// paragraph that sums up the result.
func (e *entry) read(path string) error {
	raw, err := os.ReadFile(path)
	if err != nil {
		return err
	}

	text := string(raw)
	blocks := strings.SplitN(text, "\n\n", 3)
	if len(blocks) < 2 || !strings.HasPrefix(blocks[0], "# ") {
		return errors.New("it must begin with a heading and a paragraph that sums up the result")
	}
	e.summary = strings.Join(strings.Fields(blocks[1]), " ")
	if m := versionLine.FindStringSubmatch(text); m != nil {
		e.version = m[1]
	}

	tables, _, _ := strings.Cut(text, "\n"+sectionsFollow) // the output of the commands may look like anything
	e.rows = map[string]result{}
	for _, m := range rowLine.FindAllStringSubmatch(tables, -1) {
		e.rows[m[1]] = result{green: m[2] == "green", judged: m[3], command: m[5], targets: readTargets(tables, m[1], m[3])}
	}
	return nil
}

// checklist lists the commands behind the rows.
func checklist(d load) string {
	var b strings.Builder
	b.WriteString("\n| row | command |\n|---|---|\n")
	for _, r := range append(Rows(), Hour()) {
		fmt.Fprintf(&b, "| `%s` | %s |\n", r.Name, code(r.command(d)))
	}
	return b.String() + "\n"
}

func archiveTable(archive []entry, folder string) string {
	var b strings.Builder
	b.WriteString("\n| date | report | summary |\n|---|---|---|\n")
	for _, e := range archive {
		fmt.Fprintf(&b, "| %s | [%s](%s/%s) | %s |\n", e.date, strings.TrimSuffix(e.file[len(e.date)+1:], ".md"), folder, e.file, strings.ReplaceAll(e.summary, "|", `\|`))
	}
	return b.String() + "\n"
}
