package readiness

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/process/localcluster"
)

// UsualLoad is how long the scenario sustained runs, unless a run says otherwise.
const UsualLoad = 30 * time.Second

const (
	// rowTime bounds one row, apart from its load; go test has its own, shorter bound.
	rowTime = 20 * time.Minute
	// stopTime is how long a command has to stop its nodes when it is interrupted.
	stopTime = 15 * time.Second
	// keptLines is how much of a command's output a report shows.
	keptLines = 40
)

// Outcome is the result of one row.
type Outcome struct {
	Row     string
	Command string
	Passed  bool
	// Reason says why it did not pass.
	Reason  string
	Seconds float64
	// Output is the end of what the command wrote.
	Output string
	// Load is what the row's load test measured, if it has one that came so far.
	Load *loadtest.Report

	fullOutput []byte
}

// runner runs rows.
type runner struct {
	dir  string // the tree
	env  []string
	load load
	log  io.Writer // receives all output
}

// run runs a row's command and judges it.
func (r *runner) run(ctx context.Context, row *Row) *Outcome {
	o := &Outcome{Row: row.Name, Command: row.command(r.load)}
	// Reading the claims back may take as long as writing them.
	ctx, cancel := context.WithTimeout(ctx, rowTime+2*time.Duration(r.load))
	defer cancel()
	// The figures go into the checklist's report, so a load test's own stay out of the archive.
	figures := filepath.Join(r.dir, "bin", "readiness", row.Name)
	if err := os.RemoveAll(figures); err != nil {
		o.Reason = err.Error()
		return o
	}
	cmd := exec.CommandContext(ctx, "bash", "-c", o.Command)
	cmd.Dir, cmd.Env = r.dir, append(slices.Clip(r.env), "LOAD_TEST_RESULTS="+figures)
	// A group of its own: whatever the command has started hears of the end.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGTERM) }
	cmd.WaitDelay = stopTime
	var output bytes.Buffer
	both := io.MultiWriter(&output, r.log)
	cmd.Stdout, cmd.Stderr = both, both
	began := time.Now()
	err := cmd.Run()
	o.Seconds = time.Since(began).Round(100 * time.Millisecond).Seconds()
	if ctx.Err() != nil {
		err = errors.Join(context.Cause(ctx), err)
	}
	// Reports are published, so their paths do not say where the checkout was.
	o.fullOutput = bytes.ReplaceAll(output.Bytes(), []byte(r.dir+"/"), nil)
	if err == nil && len(row.Tests) > 0 {
		err = allPassed(o.fullOutput, row.Tests)
	}
	if row.Area == areaLoad {
		var unread error
		o.Load, unread = readFigures(figures)
		err = errors.Join(err, unread)
		if o.Load != nil && !o.Load.Passed() {
			err = errors.Join(errors.New(strings.Join(o.Load.Missed(), "\n")), err)
		}
	}
	o.Output = tail(o.fullOutput, keptLines)
	o.Passed = err == nil
	if !o.Passed {
		o.Reason = err.Error()
	}
	return o
}

// verdictLine is how `go test -v` tells what became of a test, indented for a part
// of one.
var verdictLine = regexp.MustCompile(`(?m)^( *)--- (PASS|FAIL|SKIP): (\S+) \(`)

// allPassed tells whether the output of `go test -v` shows that each of the tests
// has run and passed, with no part skipped. `go test` itself is content with a
// pattern that matches nothing, and with tests that are skipped.
func allPassed(output []byte, tests []string) error {
	passed := map[string]bool{}
	var errs []error
	for _, m := range verdictLine.FindAllSubmatch(output, -1) {
		name := string(m[3])
		switch string(m[2]) {
		case "PASS":
			passed[name] = true
		case "SKIP":
			errs = append(errs, fmt.Errorf("%s was skipped: nothing is known of it", name))
		case "FAIL":
			errs = append(errs, fmt.Errorf("%s failed", name))
		}
	}
	for _, name := range tests {
		if !passed[name] && !bytes.Contains(output, []byte("--- SKIP: "+name+" ")) && !bytes.Contains(output, []byte("--- FAIL: "+name+" ")) {
			errs = append(errs, fmt.Errorf("%s did not run: is it still called so?", name))
		}
	}
	return errors.Join(errs...)
}

// tail is the last lines of an output.
func tail(output []byte, most int) string {
	lines := strings.Split(strings.TrimRight(string(output), "\n"), "\n")
	return strings.Join(lines[max(0, len(lines)-most):], "\n")
}

// cleanEnv is the environment of this process without what would change a node,
// a load test or a test.
func cleanEnv() []string {
	return slices.DeleteFunc(localcluster.CleanEnv(), func(pair string) bool {
		return strings.HasPrefix(pair, "LOAD_TEST_") || strings.HasPrefix(pair, "STEMECTL_")
	})
}

// Choose are the rows of the given names and groups, all of them without any.
func Choose(names []string) ([]Row, error) {
	all := Rows()
	var known []string
	for _, r := range all {
		if r.Group != "" && !slices.Contains(known, r.Group) {
			known = append(known, r.Group)
		}
		known = append(known, r.Name)
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("--row %s is none of %s", name, strings.Join(known, ", "))
		}
	}
	if len(names) == 0 {
		return all, nil
	}
	return slices.DeleteFunc(all, func(r Row) bool { return !slices.Contains(names, r.Name) && !slices.Contains(names, r.Group) }), nil
}

// Options say what is run, and where.
type Options struct {
	// Root is the checkout.
	Root string
	Rows []Row
	// Load is how long the scenario sustained runs; the others run as long, but no
	// longer than 20 s a phase.
	Load time.Duration
	// Log receives the output of the commands, Out a line for each row.
	Log, Out io.Writer
}

// Run runs rows. Those of Go tests run beside those of scripts, since both wait
// much; the scripts share bin/, so they take turns. Then each load row has the machine
// to itself. A row that is red does not end the run; the end of ctx does.
func Run(ctx context.Context, o Options) (*Report, error) {
	report, err := newReport(ctx, o.Root)
	if err != nil {
		return nil, err
	}
	report.Outcomes = make([]*Outcome, len(o.Rows))
	var tests, scripts, loads []int
	for i, row := range o.Rows {
		switch {
		case row.Area == areaLoad:
			loads = append(loads, i)
		case len(row.Tests) > 0:
			tests = append(tests, i)
		default:
			scripts = append(scripts, i)
		}
	}
	out := &lockedWriter{to: o.Out}
	r := runner{dir: o.Root, env: cleanEnv(), load: load(o.Load), log: &lockedWriter{to: o.Log}}
	inTurn := func(rows []int) {
		for _, i := range rows {
			if ctx.Err() == nil {
				report.Outcomes[i] = r.runAloud(ctx, &o.Rows[i], out)
			}
		}
	}
	var beside sync.WaitGroup
	beside.Go(func() { inTurn(tests) })
	inTurn(scripts)
	beside.Wait()
	inTurn(loads)
	if ctx.Err() != nil {
		return nil, errors.New("interrupted: no report is written")
	}
	report.Ended = now()
	return report, nil
}

// runAloud runs a row, and says when it begins and how it ended.
func (r *runner) runAloud(ctx context.Context, row *Row, out io.Writer) *Outcome {
	fmt.Fprintf(out, "%-18s %s\n", row.Name, row.command(r.load))
	o := r.run(ctx, row)
	text := fmt.Sprintf("%-18s %s after %.1f s\n", row.Name, o.verdict(), o.Seconds)
	if judged := o.judged(); judged != "" {
		text += "  judged: " + judged + "\n"
	}
	if reported := o.reported(); reported != "" {
		text += "  only reported: " + reported + "\n"
	}
	if !o.Passed {
		text += fmt.Sprintf("  %s\n%s\n", strings.ReplaceAll(o.Reason, "\n", "\n  "), indent(o.Output))
	}
	if ctx.Err() == nil {
		fmt.Fprint(out, text)
	}
	return o
}

// lockedWriter lets rows that run at the same time write to one place.
type lockedWriter struct {
	mu sync.Mutex
	to io.Writer
}

func (w *lockedWriter) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.to.Write(p)
}

func (o *Outcome) verdict() string {
	if o.Passed {
		return "green"
	}
	return "RED"
}

func indent(text string) string { return "  | " + strings.ReplaceAll(text, "\n", "\n  | ") }

func now() time.Time { return time.Now().UTC().Truncate(time.Second) }

// List writes the rows with their commands.
func List(w io.Writer, o Options) error {
	for _, row := range o.Rows {
		if _, err := fmt.Fprintf(w, "%-18s %s: %s\n%18s %s\n", row.Name, row.Area, row.Shows, "", row.command(load(o.Load))); err != nil {
			return err
		}
	}
	return nil
}
