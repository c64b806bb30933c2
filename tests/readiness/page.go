package readiness

import (
	"cmp"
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

// RewritePage regenerates three parts of the page: the checklist from the rows, and the
// quick reference and the archive from the Markdown reports in the folder results.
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
		"quick reference": quickReference(archive, filepath.ToSlash(folder)),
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
	file     string
	date     string
	kind     string // what stands between date and time in its name; empty without a time
	summary  string
	green    map[string]bool   // by row, for the rows of the checklist that the run covered
	judged   map[string]string // what decided their colours
	reported map[string]string // their figures that decide nothing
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

// rowLine matches a line in the table of rows of a readiness report. The figures stand between the
// colour and the seconds. A report without their two columns gives only its colours.
var rowLine = regexp.MustCompile(`(?m)^\| [^|]+ \| (\S+) \| (green|RED) \|(?: ([^|\n]*) \| ([^|\n]*) \| [\d.]+ \|)?`)

// read reads a report of the checklist or of a load test. Both begin with a heading and a
// paragraph that sums up the result.
func (e *entry) read(path string) error {
	raw, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	blocks := strings.SplitN(string(raw), "\n\n", 3)
	if len(blocks) < 2 || !strings.HasPrefix(blocks[0], "# ") {
		return errors.New("it must begin with a heading and a paragraph that sums up the result")
	}
	e.summary = strings.Join(strings.Fields(blocks[1]), " ")
	e.green = map[string]bool{}
	e.judged = map[string]string{}
	e.reported = map[string]string{}
	table, _, _ := strings.Cut(string(raw), "\n## ") // the output of the commands follows
	for _, m := range rowLine.FindAllStringSubmatch(table, -1) {
		e.green[m[1]] = m[2] == "green"
		e.judged[m[1]] = m[3]
		e.reported[m[1]] = m[4]
	}
	return nil
}

// quickReference shows for each area the newest result of its rows, and the last run in which all of them
// were green. The rows that were asked for stand apart from our own. The figures and the newest hour-long run follow.
func quickReference(archive []entry, folder string) string {
	var b strings.Builder
	b.WriteString("\n| area | status | last verified |\n|---|---|---|\n")
	for _, own := range []bool{false, true} {
		fmt.Fprintf(&b, "| **%s** | | |\n", originHeading(own))
		for _, area := range areas {
			rows := rowsOf(area, own)
			if len(rows) == 0 {
				continue
			}

			status, verified := statusOf(rows, archive, folder)
			fmt.Fprintf(&b, "| %s | %s | %s |\n", areaLabel(area, rows), status, verified)
		}
	}

	hour := "There is no report of the hour-long run."
	if i := slices.IndexFunc(archive, func(e entry) bool { return e.kind == kindHour }); i >= 0 {
		hour = fmt.Sprintf("The newest hour-long run is that of [%s](%s/%s). %s", archive[i].date, folder, archive[i].file, archive[i].summary)
	}
	return b.String() + newestFigures(archive) + "\n" + hour + "\n\n"
}

func originHeading(own bool) string {
	if own {
		return "Our own, stricter rows"
	}
	return "Rows that were asked for"
}

// areaLabel names the rows too, unless they are all that the area has.
func areaLabel(area string, rows []Row) string {
	if len(rowsOf(area, !rows[0].Own)) == 0 {
		return area
	}

	var names []string
	for _, r := range rows {
		names = append(names, "`"+r.Name+"`")
	}
	return area + ": " + strings.Join(names, ", ")
}

// newestFigures shows the colour and the figures of each load row in its newest run.
func newestFigures(archive []entry) string {
	var b strings.Builder
	for _, r := range slices.Concat(rowsOf(areaLoad, false), rowsOf(areaLoad, true)) {
		i := slices.IndexFunc(archive, func(e entry) bool {
			_, ran := e.green[r.Name]
			return ran
		})
		if i < 0 {
			continue
		}
		colour := "red"
		if archive[i].green[r.Name] {
			colour = "green"
		}
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", r.Name, colour, cmp.Or(archive[i].judged[r.Name], "see the report"), archive[i].reported[r.Name])
	}
	if b.Len() == 0 {
		return ""
	}
	return "\n| load row | status | judged | only reported |\n|---|---|---|---|\n" + b.String()
}

func statusOf(rows []Row, archive []entry, folder string) (status, verified string) {
	const unknown = "no report" // older reports are removed, so there may have been such a run
	verified = unknown
	newest := map[string]bool{}
	for _, e := range archive {
		for row, green := range e.green {
			if _, seen := newest[row]; !seen {
				newest[row] = green
			}
		}
		all := true
		for _, r := range rows {
			all = all && e.green[r.Name]
		}
		if all && verified == unknown {
			verified = fmt.Sprintf("[%s](%s/%s)", e.date, folder, e.file)
		}
	}
	var red, missing []string
	for _, r := range rows {
		switch green, ran := newest[r.Name]; {
		case !ran:
			missing = append(missing, r.Name)
		case !green:
			red = append(red, r.Name)
		}
	}
	switch {
	case len(red) > 0 && len(red) < len(rows) && len(missing) == 0:
		return "red: " + strings.Join(red, ", ") + "; the other rows are green", verified
	case len(red) > 0:
		return "red: " + strings.Join(red, ", "), verified
	case len(missing) == len(rows):
		return "not run", verified
	case len(missing) > 0:
		return "not run: " + strings.Join(missing, ", "), verified
	}
	return "green", verified
}

// rowsOf returns either our own rows of an area, or those that were asked for.
func rowsOf(area string, own bool) []Row {
	return slices.DeleteFunc(Rows(), func(r Row) bool { return r.Area != area || r.Own != own })
}

// checklist lists the rows with the commands behind them.
func checklist(d load) string {
	var b strings.Builder
	b.WriteString("\n| area | row | what it shows | command |\n|---|---|---|---|\n")
	for _, r := range Rows() {
		fmt.Fprintf(&b, "| %s | `%s` | %s | %s |\n", r.Area, r.Name, r.Shows, code(r.command(d)))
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
