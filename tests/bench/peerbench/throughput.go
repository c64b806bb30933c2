package peerbench

import (
	"cmp"
	"context"
	"time"
)

// rateOf is the sustained rate of a closed loop, and burstOf the rate at which its writes were acknowledged.
func rateOf(label string) metric  { return metric{tableSpeed, label + " (per second)"} }
func burstOf(label string) metric { return metric{tableBurst, label + " (per second, in a burst)"} }

func costOf(label string) metric { return metric{tableProcessor, label + " (µs on all nodes)"} }
func busiestOf(label string) metric {
	return metric{tableProcessor, label + " (µs on the busiest node)"}
}

// effort is what a load took.
type effort struct {
	records int
	// loadSeconds last until the last answer. After writes, catchUpSeconds follow until the derived work is done.
	loadSeconds, catchUpSeconds float64
	// before and after are the processor seconds of each node, while the cluster is idle.
	before, after []float64
}

// throughput runs a load, and notes what it costs. It also notes the rate, unless the load has a fixed one.
func (t *trial) throughput(ctx context.Context, label string, l load) (err error) {
	// What an earlier load has left to do must not count for this one.
	if err := t.cluster.catchUp(ctx, t.expectedRecords()); err != nil {
		return err
	}
	var e effort
	if e.before, err = t.cluster.idleProcessorSeconds(); err != nil {
		return err
	}
	l.Duration = cmp.Or(l.Duration, t.config.duration)
	m, err := t.measure(ctx, l)
	if err != nil {
		return err
	}
	e.records = int(m.Operations) * m.ItemsPerOperation
	e.loadSeconds = m.Seconds
	if l.batch > 0 {
		ended := time.Now()
		if err := t.cluster.catchUp(ctx, t.expectedRecords()); err != nil {
			return err
		}
		e.catchUpSeconds = time.Since(ended).Seconds()
	}
	if e.after, err = t.cluster.idleProcessorSeconds(); err != nil {
		return err
	}
	if err := t.cluster.watches.check(); err != nil {
		return err
	}

	if l.Rate == 0 {
		e.reportRates(label, t.note)
	}
	e.reportCosts(label, t.note)
	return nil
}

func (e effort) reportRates(label string, note func(metric, float64)) {
	records := float64(e.records)
	note(rateOf(label), records/(e.loadSeconds+e.catchUpSeconds))
	if e.catchUpSeconds > 0 {
		note(burstOf(label), records/e.loadSeconds)
	}
}

func (e effort) reportCosts(label string, note func(metric, float64)) {
	records := float64(e.records)
	var all, busiest float64
	for i := range e.after {
		used := e.after[i] - e.before[i]
		all += used
		busiest = max(busiest, used)
	}
	note(busiestOf(label), busiest*1e6/records)
	note(costOf(label), all*1e6/records)
}
