package scalebench

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math"
	"os"
	"sync"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/cli"
	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/bench/harness"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

const (
	phasePredicate = "value"
	// smallPause is how long the small writer pauses after each acknowledgement.
	smallPause = 20 * time.Millisecond
	// watchEvery is far shorter than the peaks of memory, which last for seconds.
	watchEvery = 250 * time.Millisecond
)

// These goals bound a figure of a phase, divided by that of the import.
var (
	phaseGapGoal      = goal{2, "×", false}
	phaseDurationGoal = goal{1, "×", true}
	phaseMemoryGoal   = goal{2, "×", false}
)

// phasedRun is a run of `bench keys` or `bench editions`, which take a new cluster through phases of bulk work.
type phasedRun struct {
	report
	claims  int
	idleFor time.Duration
	cluster *localcluster.TemporaryCluster
	db      *client.Client
}

// phase is what a piece of work has cost.
type phase struct {
	name string
	took time.Duration
	gap  time.Duration // the longest time in which the small writer got no acknowledgement
	peak uint64        // the most resident bytes of any node
}

// phasesCommand declares the flags of a benchmark with phases, which needs at least so many claims.
func phasesCommand(flags *flag.FlagSet, fewest int, measure func(*phasedRun, context.Context) error) harness.Run {
	r := &phasedRun{report: report{progress: os.Stderr}}
	var setup harness.Setup
	setup.AddFlags(flags)
	flags.IntVar(&r.claims, "claims", 1_000_000, "claims of the import")
	flags.DurationVar(&r.idleFor, "idle", 15*time.Second, "how long the nodes must be idle before the next phase begins")
	nodes := flags.Int("nodes", 3, "nodes of the cluster")

	return func(ctx context.Context) (err error) {
		if r.claims < fewest || *nodes < 1 || r.idleFor <= 0 {
			return cli.UsageError(fmt.Sprintf("-claims must be at least %d, and -nodes and -idle positive", fewest))
		}

		r.cluster, err = setup.Start(ctx, *nodes, nil)
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, r.cluster.Close()) }()

		r.db, err = patientClient(r.cluster.URLs()...)
		if err != nil {
			return err
		}
		defer r.db.Close()

		r.began = time.Now()
		err = measure(r, ctx)
		if err == nil {
			err = r.awaitSameDigests(ctx)
		}

		fmt.Printf("%s. %d claims, nodes: %d.\n", harness.Machine(), r.claims, *nodes)
		r.print(os.Stdout)
		return errors.Join(err, r.missed())
	}
}

// patientClient tries a request until its context ends, because the work may take minutes.
func patientClient(urls ...string) (*client.Client, error) {
	return client.New(urls, client.WithAttempts(math.MaxInt))
}

// measurePhase does work beside a small writer. The gap and the memory are watched until search has caught up too, so
// that they include what the work has left for later. Then every node must give the wanted answers, and become idle.
func (r *phasedRun) measurePhase(ctx context.Context, name string, work func(context.Context) error, want map[string]backing) (phase, error) {
	db, err := patientClient(r.cluster.URLs()...)
	if err != nil {
		return phase{}, err
	}
	defer db.Close()

	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)

	p := phase{name: name}
	watching, stopWatching := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() {
		if err := r.watchNodes(watching, &p.peak); err != nil {
			abort(err)
		}
	})

	r.say("phase %s", name)
	began, written, key := time.Now(), 0, claimtest.Key("small writer")
	write := func() error {
		written++
		claim, err := client.NewClaim(fmt.Sprint("Small:", name, written), phasePredicate, assertion.Number(1)).
			Source("small writer", assertion.Observational).Sign(key)
		if err != nil {
			return err
		}

		_, err = db.Assert(ctx, claim)
		return err
	}
	p.gap, err = longestGap(write, func() error {
		if err := work(ctx); err != nil {
			return err
		}

		p.took = time.Since(began)
		return r.awaitSearch(ctx)
	})
	stopWatching()
	watcher.Wait()

	if err := errors.Join(context.Cause(ctx), err); err != nil {
		return p, err
	}
	r.note("the "+name, "%.1f s, at most %v between %d small writes, at most %.0f MiB of memory", p.took.Seconds(), p.gap.Round(time.Millisecond), written, mebibytes(p.peak))

	if err := r.verify(ctx, want); err != nil {
		return p, err
	}
	return p, harness.AwaitIdle(ctx, r.idleFor, r.cluster.Nodes...)
}

// watchNodes raises peak to the most memory that any node has, until ctx ends. It fails if a node ends, as one does without memory.
func (r *phasedRun) watchNodes(ctx context.Context, peak *uint64) error {
	for {
		for _, n := range r.cluster.Nodes {
			if !n.Running() {
				return fmt.Errorf("%s has ended with exit code %d", n.Name, n.ExitCode())
			}

			memory, err := harness.ResidentOf(n.PID())
			if err != nil {
				return fmt.Errorf("read the memory of %s: %w", n.Name, err)
			}
			*peak = max(*peak, memory.Total())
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

// judgeGaps compares the longest gaps of phases with that of the import.
func (r *report) judgeGaps(imported phase, others []phase) {
	for _, p := range others {
		r.judge("longest gap, "+p.name+" to import", p.gap.Seconds()/imported.gap.Seconds(), phaseGapGoal)
	}
}

// judgeCosts compares the durations and the memory of phases with those of the import.
func (r *report) judgeCosts(imported phase, others []phase) {
	for _, p := range others {
		r.judge("duration, "+p.name+" to import", p.took.Seconds()/imported.took.Seconds(), phaseDurationGoal)
		r.judge("peak memory, "+p.name+" to import", float64(p.peak)/float64(imported.peak), phaseMemoryGoal)
	}
}
