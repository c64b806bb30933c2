package readiness

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
)

// readFigures reads the report that a load test has left in a folder.
func readFigures(folder string) (*loadtest.Report, error) {
	names, err := fs.Glob(os.DirFS(folder), "*.json")
	if err != nil || len(names) != 1 {
		return nil, errors.Join(errors.New("the load test has left no report"), err)
	}
	raw, err := os.ReadFile(filepath.Join(folder, names[0]))
	if err != nil {
		return nil, err
	}
	var report loadtest.Report
	if err := json.Unmarshal(raw, &report); err != nil {
		return nil, fmt.Errorf("the load test's report %s: %w", names[0], err)
	}
	return &report, nil
}

// writeFigures writes a load test's own report as a part of a row's section.
func writeFigures(b *strings.Builder, report *loadtest.Report) error {
	var page strings.Builder
	if err := report.WriteMarkdown(&page); err != nil {
		return err
	}
	_, body, _ := strings.Cut(page.String(), "\n\n") // without its heading
	b.WriteString(strings.ReplaceAll(body, "\n## ", "\n### "))
	return nil
}

// speedTable shows what each load row measured against its limits, apart from the
// counts of what went wrong. It is empty without such rows.
func speedTable(outcomes []*Outcome) string {
	var b strings.Builder
	for _, o := range outcomes {
		for _, f := range o.figures() {
			if f.Unit == "" {
				continue
			}

			var judged, reported string
			if f.Reported {
				reported = f.Measured()
			} else {
				judged = f.Measured()
			}
			fmt.Fprintf(&b, "| %s | %d | %s | %s | `%s` | %s | %s | %s | %s |\n",
				o.Row, len(o.Load.Cluster.Nodes), f.scenario, f.Name, f.Bound(), judged, reported, f.Spread, f.Verdict())
		}
	}
	if b.Len() == 0 {
		return ""
	}
	return "\n## Load targets\n\n| row | nodes | scenario | target | limit | judged | only reported | spread | result |\n|---|---|---|---|---|---|---|---|---|\n" + b.String()
}
