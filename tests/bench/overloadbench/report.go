package overloadbench

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/version"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const (
	// Refusals cost capacity. If one costs a fifth of a request, a node can serve 75 % at twice its capacity, and
	// 50 % at three times. So higher multiples are only reported.
	leastPercentAtTwice = 65
	leastPercentBeyond  = 45
	mostJudged          = 3
	leastPercentQuiet   = 90
	probeLimitMS        = 1000
	// Latency is normal if its median is below so many times that before the overload.
	recoveryFactor = 2
)

// measurement is what a run has seen.
type measurement struct {
	started       time.Time
	nodes         int
	processors    float64
	writeShare    float64
	capacity      float64 // in requests a second, as last measured
	steps         []step
	before, after *tally       // at a light load
	comparisons   []comparison // with -retries, instead of the steps and the light load
	writes        writeCheck
	outages       int // how often a backend of HAProxy had no server left
}

// step is one multiple of the capacity.
type step struct {
	*tally
	quiet        *tally // of another API key
	sdk          string
	multiple     float64
	capacity     float64
	slowestProbe time.Duration
	elections    int
}

// percentServed compares the reads and the writes that succeeded with their parts of the capacity.
func (m *measurement) percentServed(s step) (reads, writes float64) {
	possible := s.capacity * s.duration.Seconds() / 100
	if m.writeShare > 0 {
		writes = float64(s.writes) / (possible * m.writeShare)
	}
	return float64(s.reads) / (possible * (1 - m.writeShare)), writes
}

func (s step) clients() string {
	if s.sdk == noSDK {
		return "plain clients"
	}
	return "the Go SDK"
}

func (m *measurement) summary() string {
	limit := fmt.Sprintf("a limit of %g CPUs", m.processors)
	if m.processors == 0 {
		limit = "GOMAXPROCS=1"
	}
	return fmt.Sprintf("The capacity was last %.0f requests a second (nodes: %d, each with %s).", m.capacity, m.nodes, limit)
}

func (m *measurement) print(w io.Writer) {
	fmt.Fprintf(w, "%s\n%s\n", harness.Machine(), m.summary())
	if len(m.comparisons) > 0 {
		m.printComparisons(w)
	} else {
		m.printSteps(w)
	}
	fmt.Fprintf(w, "%d of %d acknowledged writes were lost, and %d of %d refused ones were stored.\n", m.writes.lost, m.writes.acknowledged, m.writes.storedAnyway, m.writes.refused)
}

func (m *measurement) printSteps(w io.Writer) {
	whole := func(v float64) string { return fmt.Sprintf("%.0f", v) }
	var rows [][]string
	for _, s := range m.steps {
		reads, writes := m.percentServed(s)
		rows = append(rows, []string{
			s.clients(), whole(s.capacity), fmt.Sprintf("%g x", s.multiple), whole(reads), whole(writes), whole(s.quiet.percentSucceeded()),
			strconv.Itoa(s.refused), strconv.Itoa(s.abandoned), strconv.Itoa(s.failed),
			whole(s.percentileMS(50)), whole(s.percentileMS(99)), whole(s.slowestProbe.Seconds() * 1000), strconv.Itoa(s.elections),
		})
	}
	harness.PrintTable(w, []string{"clients", "capacity", "offered", "% of reads", "% of writes", "% of the quiet key", "refused", "given up", "failed", "p50 ms", "p99 ms", "slowest probe ms", "elections"}, rows)

	fmt.Fprintln(w)
	for _, s := range m.steps {
		if s.firstFailure != nil {
			fmt.Fprintf(w, "The first failure at %g x: %.200s\n", s.multiple, s.firstFailure)
		}
	}
	fmt.Fprintf(w, "At a light load, the median was %.1f ms before, and %.1f ms %v after the last step.\n", m.before.percentileMS(50), m.after.percentileMS(50), recoveryTime)
}

// targets judges a run. One with pauses has slow probes and elections by design.
func (m *measurement) targets(paused bool) []loadtest.Target {
	targets := []loadtest.Target{
		none("acknowledged claims lost", m.writes.lost),
		none("refused claims stored", m.writes.storedAnyway),
		none("times that HAProxy had no server left", m.outages),
	}
	if len(m.comparisons) > 0 {
		for _, c := range m.comparisons {
			targets = append(targets, c.targets(paused)...)
		}
		return targets
	}

	slowdown := m.after.percentileMS(50) / max(m.before.percentileMS(50), 0.001)
	targets = append(targets,
		none("requests that did not succeed after the overload", m.after.refused+m.after.abandoned+m.after.failed),
		below("median latency after the overload / before", slowdown, recoveryFactor, "x"),
	)

	for _, s := range m.steps {
		for _, t := range m.targetsOf(s, paused) {
			t.Name += fmt.Sprintf(" at %g times the capacity from %s", s.multiple, s.clients())
			t.Reported = s.multiple > mostJudged
			targets = append(targets, t)
		}
	}
	return targets
}

func (m *measurement) targetsOf(s step, paused bool) []loadtest.Target {
	targets := []loadtest.Target{atLeast("requests of a quiet key served", s.quiet.percentSucceeded(), leastPercentQuiet)}
	if !paused {
		targets = append(targets, below("slowest probe", s.slowestProbe.Seconds()*1000, probeLimitMS, "ms"), none("elections", s.elections))
	}
	if s.multiple <= 0.5 {
		targets = append(targets, none("refusals", s.refused))
	}
	if s.multiple < 1 {
		return targets
	}

	least := float64(leastPercentAtTwice)
	if s.multiple > 2 {
		least = leastPercentBeyond
	}

	reads, writes := m.percentServed(s)
	targets = append(targets, atLeast("share of the capacity for reads served", reads, least))
	if m.writeShare > 0 {
		targets = append(targets, atLeast("share of the capacity for writes served", writes, least))
	}
	return targets
}

func none(name string, count int) loadtest.Target {
	return loadtest.Target{Name: name, Value: float64(count), Met: count == 0}
}

func below(name string, value, limit float64, unit string) loadtest.Target {
	return loadtest.Target{Name: name, Value: value, Limit: limit, Unit: unit, Below: true, Met: value < limit}
}

func atLeast(name string, percent, least float64) loadtest.Target {
	return loadtest.Target{Name: name, Value: percent, Limit: least, Unit: "%", AtLeast: true, Met: percent >= least}
}

// conclude saves the report if one is wanted, and returns the targets that were missed as an error.
func (b *bench) conclude(m *measurement) error {
	report := m.report(b.pause > 0)
	if b.results != "" {
		if err := save(report, b.results); err != nil {
			return err
		}
	}

	if missed := report.Missed(); len(missed) > 0 {
		return errors.New(strings.Join(missed, "\n"))
	}
	return nil
}

// report has the form of a load test's, which the readiness checklist reads.
func (m *measurement) report(paused bool) *loadtest.Report {
	nodes := make([]loadtest.Node, m.nodes)
	for i := range nodes {
		nodes[i] = loadtest.Node{Node: fmt.Sprint("node", i+1), Role: "voter", Version: version.Number()}
	}

	return &loadtest.Report{
		Program: loadtest.Program{Version: version.Number(), Commit: version.Commit(), Go: runtime.Version()},
		Started: m.started,
		Machine: loadtest.ThisMachine(),
		Cluster: loadtest.Cluster{Own: true, Nodes: nodes},
		Notes:   []string{m.summary()},
		Results: []*loadtest.Result{{
			Scenario: "overload", Started: m.started, Agents: 1, ValueBytes: valueBytes, Consistency: "linearizable", Signing: "as they are sent",
			Verification: loadtest.Verification{Acknowledged: uint64(m.writes.acknowledged), Reads: uint64(m.writes.acknowledged), Lost: uint64(m.writes.lost)},
			Targets:      m.targets(paused),
		}},
	}
}

func save(report *loadtest.Report, folder string) error {
	var text bytes.Buffer
	if err := report.WriteJSON(&text); err != nil {
		return err
	}
	if err := os.MkdirAll(folder, 0o750); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(folder, "overload.json"), text.Bytes(), 0o600)
}
