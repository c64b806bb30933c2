package scalebench

import (
	"errors"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/stemedb/stemedb/tests/bench/harness"
)

var errMissed = errors.New("goals were missed")

// goal bounds a figure.
type goal struct {
	limit float64
	unit  string
	below bool // the limit itself is a miss
}

var (
	writeP99Goal = goal{200, "ms", true}
	writeGapGoal = goal{400, "ms", false}
	snapshotGoal = goal{1, "", false}
	restartGoal  = goal{30, "s", false}
	readGoal     = goal{2, "×", false}
	memoryGoal   = goal{2048, "MiB", true}
)

func (g goal) metBy(value float64) bool { return value < g.limit || value == g.limit && !g.below }

func (g goal) format(value float64) string {
	rounded := strconv.FormatFloat(math.Round(100*value)/100, 'f', -1, 64)
	return strings.TrimSpace(rounded + " " + g.unit)
}

func (g goal) String() string {
	if g.below {
		return "less than " + g.format(g.limit)
	}
	return "at most " + g.format(g.limit)
}

// report collects the figures, and prints each at once too, because the table may be an hour away.
type report struct {
	saying   sync.Mutex // because a long wait has its own goroutine for progress
	progress io.Writer
	began    time.Time
	rows     [][]string
	misses   []string
}

func (r *report) say(format string, args ...any) {
	r.saying.Lock()
	defer r.saying.Unlock()
	fmt.Fprintf(r.progress, "%5.0f s: %s\n", time.Since(r.began).Seconds(), fmt.Sprintf(format, args...))
}

// note adds a figure that has no goal.
func (r *report) note(what, format string, args ...any) {
	measured := fmt.Sprintf(format, args...)
	r.rows = append(r.rows, []string{what, measured, "", ""})
	r.say("%s: %s", what, measured)
}

// judge adds a figure that has a goal.
func (r *report) judge(what string, value float64, g goal) {
	verdict := harness.Verdict(g.metBy(value))
	r.rows = append(r.rows, []string{what, g.format(value), g.String(), verdict})
	r.say("%s: %s (%v: %s)", what, g.format(value), g, verdict)
	if !g.metBy(value) {
		r.misses = append(r.misses, what)
	}
}

// notePeak judges the most memory that a node has had.
func (r *report) notePeak(what string, n *node) {
	n.memory()
	r.judge(what, mebibytes(n.peak), memoryGoal)
}

func mebibytes(bytes uint64) float64 { return float64(bytes >> 20) }

func (r *report) print(w io.Writer) {
	harness.PrintTable(w, []string{"figure", "measured", "goal", "result"}, r.rows)
}

// missed returns an error that names the missed goals, if there are any.
func (r *report) missed() error {
	if len(r.misses) == 0 {
		return nil
	}
	return fmt.Errorf("%w: %s", errMissed, strings.Join(r.misses, "; "))
}
