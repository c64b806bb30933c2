package clusterbench

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const (
	// phaseWithin bounds a phase. Until then its clients try again and again.
	phaseWithin = 2 * time.Hour
	// smallPause is how long the small writer pauses after each acknowledgement.
	smallPause = 20 * time.Millisecond
	// mostTimesImport is how many times the import's gap and memory other work may have.
	mostTimesImport = 2
)

// errMissed means that the measurement succeeded, and that a goal was not met.
var errMissed = errors.New("goals were missed")

// phase is what a piece of work has cost.
type phase struct {
	name string
	took time.Duration
	gap  time.Duration // the longest time in which the small writer got no acknowledgement
	peak uint64        // the most resident bytes of any node
}

// patientClient tries a request until its context ends, because the work may take minutes.
func patientClient(urls ...string) (*client.Client, error) {
	return client.New(urls, client.WithAttempts(math.MaxInt))
}

// measurePhase does work beside a small writer. The gap and the memory are watched until search
// has caught up too, so that they include what the work has left for later.
func (n *nodes) measurePhase(ctx context.Context, t *table, name string, work func(context.Context) error) (phase, error) {
	db, err := patientClient(n.URLs()...)
	if err != nil {
		return phase{}, err
	}
	defer db.Close()
	ctx, cancel := context.WithTimeout(ctx, phaseWithin)
	defer cancel()
	ctx, abort := context.WithCancelCause(ctx)
	var guard sync.WaitGroup
	guard.Go(func() { abort(n.firstToEnd(ctx)) })
	defer guard.Wait()
	defer abort(nil)

	p, began, written := phase{name: name}, time.Now(), 0
	write := func() error {
		written++
		claim, err := client.NewClaim(fmt.Sprint("Small:", name, written), predicate, assertion.Number(1)).
			Source("small writer", assertion.Observational).Sign(n.source.keys[len(n.source.keys)-1])
		if err == nil {
			_, err = db.Assert(ctx, claim)
		}
		return err
	}
	t.fact("%s:", name)
	p.peak, err = withPeaks(ctx, t, n, began, func() (err error) {
		p.gap, err = longestGap(write, func() error {
			if err := work(ctx); err != nil {
				return err
			}
			p.took = time.Since(began)
			return n.waitSearchable(ctx)
		})
		return err
	})
	if err != nil {
		return p, errors.Join(context.Cause(ctx), err)
	}
	t.fact("the %s took %.1f s; the longest gap between %d small writes was %v; the peak of memory was %d MiB",
		name, p.took.Seconds(), written, p.gap.Round(time.Millisecond), p.peak/mebi)
	return p, nil
}

// firstToEnd waits until a node has ended, as one does without memory. It returns nil if ctx ends first.
func (n *nodes) firstToEnd(ctx context.Context) error {
	for {
		for _, each := range n.Nodes {
			if !each.Running() {
				return fmt.Errorf("%s has ended with exit code %d", each.Name, each.ExitCode())
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(watchEvery):
		}
	}
}

// longestGap writes again and again during work, and returns the longest time without an
// acknowledgement. A write that waits when the work ends counts in full.
func longestGap(write, work func() error) (gap time.Duration, err error) {
	last, done := time.Now(), make(chan struct{})
	var failed error
	var writer sync.WaitGroup
	writer.Go(func() {
		for {
			if err := write(); err != nil {
				failed = fmt.Errorf("the small writer: %w", err)
				return
			}
			gap, last = max(gap, time.Since(last)), time.Now()
			select {
			case <-done:
				return
			case <-time.After(smallPause):
			}
		}
	})
	err = work()
	close(done)
	writer.Wait()
	return gap, errors.Join(err, failed)
}

// judge compares phases with the import, and notes for each goal whether it is met. With gapsOnly, the
// duration and the memory have no goal.
func judge(t *table, gapsOnly bool, imported phase, others ...phase) error {
	missed := 0
	goal := func(p phase, what string, ratio float64, met bool, bound string) {
		verdict := "met"
		if !met {
			verdict = "MISSED"
			missed++
		}
		t.fact("%-6s  %s of the %s: %.2f times that of the import; the goal is %s", verdict, what, p.name, ratio, bound)
	}
	atMost := fmt.Sprint("at most ", mostTimesImport)
	for _, p := range others {
		goal(p, "longest gap", p.gap.Seconds()/imported.gap.Seconds(), p.gap <= mostTimesImport*imported.gap, atMost)
		if gapsOnly {
			continue
		}
		goal(p, "duration", p.took.Seconds()/imported.took.Seconds(), p.took < imported.took, "less than 1")
		// Memory that could not be read is zero, and meets no goal.
		goal(p, "peak memory", float64(p.peak)/float64(imported.peak), p.peak > 0 && p.peak <= mostTimesImport*imported.peak, atMost)
	}
	if missed > 0 {
		return fmt.Errorf("%d %w", missed, errMissed)
	}
	return nil
}
