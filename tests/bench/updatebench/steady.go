package updatebench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/tests/bench/harness"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

const (
	steadyWorkload  = "steady"
	steadyQuestions = 20
	// mostAdded is the share of an update's CPU time that expiry may add.
	mostAdded = 0.5
	// leastOfRate is the share of the rate that a run must reach to be judged, since a slower one keeps fewer values.
	leastOfRate = 0.9
)

// steadyState is what one run has measured after its warm-up.
type steadyState struct {
	// values is how many each question got within the duration.
	values float64
	// perUpdate is what the node has used for one update.
	perUpdate usage
	// firstClaims and lastClaims are stored when the measurement begins and ends.
	firstClaims, lastClaims uint64
}

// runSteady measures the steady workload in each mode, and judges the goal if it has both.
func (b *benchmark) runSteady(ctx context.Context, out io.Writer, modes []string) error {
	fmt.Fprintf(out, "\n%d questions that each get %d values in %v, in requests of %[1]d, on one node; %[4]s\n", steadyQuestions, b.values, b.duration, harness.Machine())

	var rows [][]string
	states := map[string]steadyState{}
	for _, mode := range modes {
		fmt.Fprintf(out, "steady values, expiry %s\n", mode)
		s, err := b.measureSteady(ctx, mode == "on")
		if err != nil {
			return err
		}

		states[mode] = s
		rows = append(rows, []string{mode, fmt.Sprintf("%.0f", s.values), fmt.Sprintf("%.0f", 1e6*s.perUpdate.cpuSeconds),
			fmt.Sprintf("%.0f", s.perUpdate.bytesWritten), fmt.Sprint(s.firstClaims), fmt.Sprint(s.lastClaims)})
	}
	harness.PrintTable(out, []string{"expiry", "values of a question within the duration", "CPU µs an update", "bytes written an update", "claims before", "claims after"}, rows)

	if len(states) < 2 {
		return nil
	}
	return judgeSteady(out, states["off"], states["on"], b.values)
}

// judgeSteady prints what expiry adds. It fails if that misses the goal, or if the runs do not show it.
func judgeSteady(out io.Writer, off, on steadyState, values int) error {
	reached := min(off.values, on.values)
	if reached < leastOfRate*float64(values) {
		return fmt.Errorf("a question got only %.0f of %d values within the duration: give a longer -duration", reached, values)
	}

	// Without expiry the claims grow by all updates. In the steady state they vary by one sweep, which is a fifth of that.
	growth := float64(on.lastClaims) - float64(on.firstClaims)
	if growth > on.values*steadyQuestions/2 {
		return fmt.Errorf("expiry has not kept up with the updates: the claims grew from %d to %d", on.firstClaims, on.lastClaims)
	}

	added := on.perUpdate.cpuSeconds/off.perUpdate.cpuSeconds - 1
	fmt.Fprintf(out, "\nExpiry adds %.0f %% to the CPU time of an update. The goal of at most %.0f %% is %s.\n", 100*added, 100*mostAdded, harness.Verdict(added <= mostAdded))
	if added > mostAdded {
		return errors.New("the goal was missed")
	}
	return nil
}

// measureSteady writes until the first claims have expired, and then measures one further duration.
func (b *benchmark) measureSteady(ctx context.Context, expires bool) (s steadyState, err error) {
	setting := expiry.State{Seconds: uint64(b.duration.Seconds())}
	c, err := b.start(ctx, 1, expires, setting.Seconds)
	if err != nil {
		return s, err
	}
	defer func() { err = errors.Join(err, c.close()) }()

	source, err := c.db.Writer("monitor", assertion.Observational, claimtest.Key("monitor"))
	if err != nil {
		return s, err
	}

	rate := float64(b.values) / b.duration.Seconds()
	warmUp, err := writeSteadily(ctx, source, 0, rate, b.duration+2*setting.Interval())
	if err != nil {
		return s, err
	}

	before, err := usageOf(c.Nodes)
	if err != nil {
		return s, err
	}
	s.firstClaims, err = c.claims(ctx)
	if err != nil {
		return s, err
	}

	m, err := writeSteadily(ctx, source, int(warmUp.Operations), rate, b.duration)
	if err != nil {
		return s, err
	}

	after, err := usageOf(c.Nodes)
	if err != nil {
		return s, err
	}

	updates := float64(m.Operations * steadyQuestions)
	s.values = float64(m.Operations) * b.duration.Seconds() / m.Seconds
	s.perUpdate = usage{(after.cpuSeconds - before.cpuSeconds) / updates, (after.bytesWritten - before.bytesWritten) / updates}
	s.lastClaims, err = c.claims(ctx)
	return s, err
}

// writeSteadily sends so many requests a second. Each gives all questions their next value, counting from first.
func writeSteadily(ctx context.Context, source *client.Writer, first int, rate float64, duration time.Duration) (*loadtest.Measurement, error) {
	update := func(ctx context.Context, _ int, k uint64) error {
		rows := make([]client.Row, steadyQuestions)
		for i := range rows {
			rows[i] = row(i, first+int(k))
		}

		_, err := source.SetMany(ctx, rows)
		return err
	}
	return harness.Measure(ctx, loadtest.Load{Workers: writers, Rate: rate, Duration: duration, Do: update}, steadyQuestions)
}
