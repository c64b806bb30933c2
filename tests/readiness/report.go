package readiness

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/version"
)

// Report is a run of the checklist.
type Report struct {
	Started time.Time
	Ended   time.Time
	// Commit is that of the tree; Changed says that files differ from it.
	Commit   string
	Changed  bool
	Go       string
	Machine  loadtest.Machine
	Outcomes []*Outcome
}

func newReport(ctx context.Context, root string) (*Report, error) {
	git := func(args ...string) (string, error) {
		cmd := exec.CommandContext(ctx, "git", args...)
		cmd.Dir = root
		out, err := cmd.Output()
		if err != nil {
			return "", fmt.Errorf("git %s: %w: a report names the commit that it is about", strings.Join(args, " "), err)
		}
		return strings.TrimSpace(string(out)), nil
	}
	commit, err := git("rev-parse", "--short=12", "HEAD")
	if err != nil {
		return nil, err
	}
	// Earlier reports, and the page that is generated from them, do not count as changes.
	changes, err := git("status", "--porcelain", "--", ".", ":!uat/production-readiness/results", ":!uat/production-readiness/README.md")
	if err != nil {
		return nil, err
	}
	return &Report{Started: now(), Commit: commit, Changed: changes != "", Go: runtime.Version(), Machine: loadtest.ThisMachine()}, nil
}

// Red are the rows that did not pass.
func (r *Report) Red() []string {
	var names []string
	for _, o := range r.Outcomes {
		if !o.Passed {
			names = append(names, o.Row)
		}
	}
	return names
}

// tree names what was judged.
func (r *Report) tree() string {
	if r.Changed {
		return r.Commit + " with changes"
	}
	return r.Commit
}

// The kinds of report that a run writes. One does not take the place of another kind.
const (
	kindChecklist = "production-readiness"
	kindSomeRows  = "production-readiness-rows"
	kindHour      = "load-hour"
)

func (r *Report) kind() string {
	switch {
	case len(r.Outcomes) == 1 && r.Outcomes[0].Row == kindHour:
		return kindHour
	case len(r.Outcomes) < len(Rows()):
		return kindSomeRows
	}
	return kindChecklist
}

// Summary is the result in a paragraph, which names the load targets that were missed, the green
// row that came closest to a limit, and the rows during which the host took CPU time away.
func (r *Report) Summary() string {
	text := fmt.Sprintf("%d of %d rows are green.", len(r.Outcomes)-len(r.Red()), len(r.Outcomes))
	if r.kind() == kindHour {
		text = "The hour of 1,000 writes a second on three nodes is " + strings.ToLower(r.Outcomes[0].verdict()) + "."
	} else if red := r.Red(); len(red) > 0 {
		text += " Red: " + strings.Join(red, ", ") + "."
	}
	var green []*Outcome
	for _, o := range r.Outcomes {
		if o.Passed {
			green = append(green, o)
		} else if o.Load != nil && !o.Load.Passed() {
			text += fmt.Sprintf(" Missed in %s: %s.", o.Row, strings.Join(o.missed(), "; "))
		}
	}
	if f, found := headline(green...); found {
		text += fmt.Sprintf(" The green row with the least margin is %s, in %s.", f.row, f)
	}
	return strings.TrimSpace(text + " " + stolenSentence(r.Outcomes))
}

// Write writes the report into a folder as Markdown, and returns the file's path.
func (r *Report) Write(folder string) (string, error) {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return "", fmt.Errorf("make the folder of the reports: %w", err)
	}
	path := filepath.Join(folder, r.Started.Format(time.DateOnly)+"-"+r.kind()+r.Started.Format("-150405.md"))
	text, err := r.markdown()
	if err != nil {
		return "", err
	}
	return path, os.WriteFile(path, []byte(text), 0o644)
}

// sectionsFollow is the line that ends a report's tables.
const sectionsFollow = "Each row follows, with its figures or with what its command wrote last.\n"

// markdown renders the report. The page is made from its first paragraph and its tables.
func (r *Report) markdown() (string, error) {
	var b strings.Builder
	fmt.Fprintf(&b, "# Production readiness, %s\n\n", r.Started.Format("2006-01-02 15:04 MST"))
	fmt.Fprintf(&b, "%s\n\n| | |\n|---|---|\n| version | %s |\n| commit | %s |\n| took | %v |\n| machine | %s |\n| software | %s |\n\n",
		r.Summary(), version.Number(), r.tree(), r.Ended.Sub(r.Started), r.Machine, r.Go)
	b.WriteString("| area | row | result | judged | only reported | s | command |\n|---|---|---|---|---|---|---|\n")
	rows := rowsByName()
	for _, o := range r.Outcomes {
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s | %.1f | %s |\n", rows[o.Row].Area, o.Row, o.verdict(), o.judged(), o.reported(), o.Seconds, code(o.Command))
	}
	b.WriteString(speedTable(r.Outcomes))
	b.WriteString("\n" + sectionsFollow)
	for _, o := range r.Outcomes {
		fmt.Fprintf(&b, "\n## %s\n\n%s: %s.\n\n", o.Row, o.verdict(), rows[o.Row].Shows)
		if !o.Passed {
			fmt.Fprintf(&b, "Why it is red:\n\n```text\n%s\n```\n\n", fenced(o.Reason))
		}
		if o.Load == nil || !o.Passed && o.Load.Passed() { // the figures do not say why it is red
			fmt.Fprintf(&b, "```text\n%s\n```\n", fenced(o.Output))
		}
		if o.Load != nil {
			if err := writeFigures(&b, o.Load); err != nil {
				return "", err
			}
		}
	}
	return b.String(), nil
}

func rowsByName() map[string]Row {
	byName := map[string]Row{kindHour: Hour()}
	for _, r := range Rows() {
		byName[r.Name] = r
	}
	return byName
}

// code is a command within a table.
func code(command string) string { return "`" + strings.ReplaceAll(command, "|", `\|`) + "`" }

// fenced is text that cannot end its fence.
func fenced(text string) string { return strings.ReplaceAll(text, "```", "'''") }
