package overloadbench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"

	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

// What succeeds with retries, in per cent of what succeeds without them. Each client may retry now and then without
// a credit, so manyClients or more add more load.
const (
	leastPercentKept       = 65
	leastPercentKeptByMany = 45
	manyClients            = 1000
)

const clientDelayLimitMS = 200

// comparison is one rate, offered by the same SDK without and with retries.
type comparison struct {
	clientSetup
	without, with step
}

func (c comparison) percentKept() float64 {
	return 100 * c.with.servedPerSecond() / c.without.servedPerSecond()
}

func (b *bench) compareRetries(ctx context.Context, c *cluster, app *application, m *measurement, multiples []float64) error {
	if err := b.measureCapacity(ctx, c, app, m); err != nil {
		return err
	}

	for _, multiple := range multiples {
		result := comparison{clientSetup: clientSetup{sdk: b.sdk, count: b.clients, patience: app.setup.patience}}

		var err error
		result.without, err = b.runStepWith(ctx, c, app, result.clientSetup, multiple, m.capacity)
		if err != nil {
			return err
		}
		if result.without.servedPerSecond() == 0 {
			return errors.Join(fmt.Errorf("nothing succeeded at %g times the capacity, even without retries", multiple), result.without.firstFailure)
		}

		result.retries = true
		result.with, err = b.runStepWith(ctx, c, app, result.clientSetup, multiple, m.capacity)
		if err != nil {
			return err
		}
		m.comparisons = append(m.comparisons, result)
	}
	return nil
}

// runStepWith runs a step with new clients, on nodes that have nothing left to do from earlier steps.
func (b *bench) runStepWith(ctx context.Context, c *cluster, app *application, setup clientSetup, multiple, capacity float64) (step, error) {
	if err := app.connect(ctx, setup); err != nil {
		return step{}, err
	}
	if err := c.limitWhenIdle(ctx, b.processors); err != nil {
		return step{}, err
	}
	return b.runStep(ctx, c, app, multiple, capacity)
}

func (m *measurement) printComparisons(w io.Writer) {
	var rows [][]string
	for _, c := range m.comparisons {
		row := func(retries string, s step) []string {
			return []string{
				fmt.Sprintf("%g x", s.multiple), retries, fmt.Sprintf("%.0f", s.servedPerSecond()), strconv.Itoa(s.refused),
				strconv.Itoa(s.abandoned + s.failed), fmt.Sprintf("%.0f", s.percentileMS(50)), strconv.Itoa(s.elections),
			}
		}
		rows = append(rows, row("without", c.without), row("with", c.with))
	}
	harness.PrintTable(w, []string{"offered", "retries", "served a second", "refused", "given up or failed", "p50 ms", "elections"}, rows)

	fmt.Fprintln(w)
	for _, c := range m.comparisons {
		fmt.Fprintf(w, "At %g x, %d %s clients with retries got %.0f %% of what they got without.\n", c.with.multiple, c.count, c.sdk, c.percentKept())
		if c.with.firstFailure != nil {
			fmt.Fprintf(w, "Their first failure: %.200s\n", c.with.firstFailure)
		}
	}
}

func (c comparison) targets(paused bool) []loadtest.Target {
	least := float64(leastPercentKept)
	if c.count >= manyClients {
		least = leastPercentKeptByMany
	}

	at, kept := fmt.Sprintf(" at %g times the capacity", c.with.multiple), c.percentKept()
	targets := []loadtest.Target{atLeast("served with retries / without"+at, kept, least)}

	// Clients that lack CPU time begin their requests late, and so offer less than they should.
	slowest := max(c.without.percentileMS(99), c.with.percentileMS(99))
	lateness := max(slowest-c.patience.Seconds()*1000, 0)
	targets = append(targets, below("delay of the clients themselves (lower -cpus if they cannot keep up)"+at, lateness, clientDelayLimitMS, "ms"))

	if !paused {
		targets = append(targets, none("elections with retries"+at, c.with.elections))
	}

	for i := range targets {
		targets[i].Reported = c.with.multiple > mostJudged
	}
	return targets
}
