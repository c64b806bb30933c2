package loadtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/process/localcluster"
)

const (
	// mixOf operations of the scenario mixed one is a write.
	mixOf = 5
	// newcomersClaims is after how many claims an agent needs no proof of work any
	// more.
	newcomersClaims = 50
	// mostWindows is about how many points a series has.
	mostWindows = 120
	// readyWithin bounds the start of a node that was killed.
	readyWithin = 2 * time.Minute
)

// scenario is one scenario under way.
type scenario struct {
	name     string
	options  *Options
	plan     plan
	nodes    *nodes
	own      *localcluster.TemporaryCluster // nil on somebody else's cluster
	progress *progress

	corpus           *corpus
	supply           *supply
	ledger           ledger
	quarantined      atomic.Uint64 // of the acknowledged claims
	writers, readers []*worker
	result           *Result
}

func (s *scenario) run(ctx context.Context) (*Result, error) {
	s.result = &Result{
		Scenario: s.name, Started: time.Now().UTC(), Agents: s.options.Agents, ValueBytes: s.options.ValueBytes, Consistency: s.options.Consistency,
	}
	if err := s.prepare(ctx); err != nil {
		return nil, err
	}
	defer s.close()
	memoryEvery := s.window()
	if s.plan.rounds > 0 {
		memoryEvery = scrapeEvery
	}
	stopMemory, stopProcessors := s.nodes.watchMemory(ctx, memoryEvery), watchProcessors(ctx, s.window())
	err := s.phases(ctx)
	s.result.Memory, s.result.Processors = stopMemory(), stopProcessors()
	if err := errors.Join(err, s.supply.close(), ctx.Err()); err != nil {
		return nil, err
	}
	index := uint64(0)
	for _, w := range s.writers {
		index = max(index, w.index, w.sdk.SeenIndex())
	}
	s.result.Verification = s.nodes.verify(ctx, s.corpus, &s.ledger, index, s.name == Failover, s.progress)
	s.result.Quarantined = s.quarantined.Load()
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	s.result.Targets = judge(s.result)
	return s.result, nil
}

// prepare makes what the loads need. Without an error, close gives it back.
func (s *scenario) prepare(ctx context.Context) (err error) {
	if s.corpus, err = newCorpus(s.options.Agents, s.options.ValueBytes, s.name == Hotspot); err != nil {
		return err
	}
	lean := s.plan.rounds > 0 || s.name == Sustained
	if s.writers, err = s.nodes.workers(ctx, s.plan.concurrency, lean, s.options); err != nil {
		return err
	}
	if s.readers, err = s.nodes.workers(ctx, s.plan.readers, lean, s.options); err != nil {
		return err
	}
	if err := s.introduce(ctx); err != nil {
		return fmt.Errorf("introduce the agents: %w", err)
	}
	s.supply = newSupply(ctx, s.corpus, s.options.Batch, 0, s.requests())
	s.result.Signing = s.supply.method

	if s.name == Sustained {
		s.connectWriters()
	}
	return nil
}

// connectWriters makes the TLS handshakes before the clock starts. Those of 256 writers take two cores about half
// a second, mostly in the tester, and would count as the latency of the first writes.
func (s *scenario) connectWriters() {
	var connecting sync.WaitGroup
	for _, w := range s.writers {
		connecting.Go(w.lean.open)
	}
	connecting.Wait()
}

func (s *scenario) close() {
	s.supply.stop()
	for _, w := range append(s.writers, s.readers...) {
		w.close()
	}
}

// introduce lets agents that owe a proof of work do it before the clock starts.
func (s *scenario) introduce(ctx context.Context) error {
	for _, key := range s.corpus.keys {
		status, err := s.writers[0].sdk.AdmissionStatus(ctx, assertion.AgentOf(key))
		if err != nil {
			return err
		}
		if status.Work == nil {
			continue
		}
		var claims []*assertion.Assertion
		for i := range newcomersClaims {
			claim, err := client.NewClaim(s.corpus.name+":introduction", "value", assertion.Number(float64(i))).
				Source(s.corpus.name, assertion.Observational).Sign(key)
			if err != nil {
				return err
			}
			claims = append(claims, claim)
		}
		answer, err := s.writers[0].sdk.AssertBatch(client.WithoutHints(ctx), claims)
		if err != nil {
			return err
		}
		for _, r := range answer.Results {
			if r.Status == v1.StatusRefused {
				return fmt.Errorf("a claim was refused: %s: %s", r.Code, r.Detail)
			}
		}
	}
	return nil
}

// phases runs the loads of the scenario.
func (s *scenario) phases(ctx context.Context) error {
	switch s.name {
	case Concurrent:
		return s.concurrent(ctx)
	case Contention:
		return s.contention(ctx)
	case Mixed:
		s.mixed(ctx)
	case Failover:
		return s.failover(ctx)
	default:
		s.phase(ctx, phasePlan{write: true, read: s.plan.readers > 0})
	}
	return nil
}

// window is how long one point of a series lasts.
func (s *scenario) window() time.Duration {
	const shortest, longest = time.Second, 10 * time.Second
	return min(max(s.plan.duration/mostWindows, shortest), longest).Round(time.Second)
}

// writeLoad is the load of the scenario's writers.
func (s *scenario) writeLoad() Load {
	return Load{
		Workers: s.plan.concurrency, Rate: s.plan.rate / float64(s.options.Batch), Duration: s.plan.duration, Punctual: s.plan.rounds > 0,
		Count: uint64(math.Ceil(float64(s.plan.assertions) / float64(s.options.Batch))),
		Do:    func(ctx context.Context, worker int, _ uint64) error { return s.write(ctx, s.writers[worker]) },
	}
}

// readLoad is the load of the scenario's readers. They end with the writers if
// the time is not bounded.
func (s *scenario) readLoad(readers readerPlan) Load {
	l := Load{
		Workers: s.plan.readers, Rate: s.plan.readRate, Duration: cmp.Or(s.plan.duration, 24*time.Hour), Punctual: s.plan.rounds > 0,
		Do: func(ctx context.Context, worker int, k uint64) error { return s.read(ctx, s.readers[worker], k) },
	}

	switch readers {
	case allAtTheRate:
	case oneAtTheRate:
		// It asks the nodes in turn, as the many do, because a follower answers later than the leader.
		connections := uint64(min(len(s.nodes.urls), len(s.readers)))
		l.Workers = 1
		l.Do = func(ctx context.Context, _ int, k uint64) error {
			return s.read(ctx, s.readers[k/kindsOfRead%connections], k)
		}
	case allWithoutPauses:
		l.Rate = 0
	}
	return l
}

// requests is how many requests are to be signed at most; 0: nobody knows.
func (s *scenario) requests() uint64 {
	l := s.writeLoad()
	n := l.Count
	if l.Rate > 0 {
		n = l.size() + 1 // of the scenario mixed, whose fifths may not come out even
	}
	if s.name == Concurrent && s.plan.rounds == 0 {
		n *= 2 // two phases write; in rounds each has a supply of its own
	}
	return n
}

// phase runs writers, readers, or both.
func (s *scenario) phase(ctx context.Context, run phasePlan) {
	p := &Phase{Name: run.name}
	var writes, reads *Recorder
	w, r := s.writeLoad(), s.readLoad(run.readers)
	reading, endReading := context.WithCancel(ctx)
	defer endReading()
	var loads sync.WaitGroup
	if run.write {
		writes = NewRecorder(s.window())
		loads.Go(func() {
			w.Run(ctx, writes)
			if s.plan.duration == 0 {
				endReading()
			}
		})
	}
	if run.read {
		reads = NewRecorder(s.window())
		loads.Go(func() { r.Run(reading, reads) })
	}
	stop := s.watch(run.name, writes, reads)
	loads.Wait()
	stop()
	if run.write {
		p.Writes = writes.Measured(KindWrite, w, s.options.Batch)
	}
	if run.read {
		p.Reads = reads.Measured(KindRead, r, 1)
	}
	s.result.Phases = append(s.result.Phases, p)
}

// mixed runs writes and reads in turn, by the same workers.
func (s *scenario) mixed(ctx context.Context) {
	w := s.writeLoad()
	all := w
	all.Rate, all.Count = w.Rate*mixOf, w.Count*mixOf
	all.Of = func(k uint64) int { return min(int(k%mixOf), 1) }
	all.Do = func(ctx context.Context, worker int, k uint64) error {
		if all.Of(k) == 0 {
			return s.write(ctx, s.writers[worker])
		}
		return s.read(ctx, s.writers[worker], k)
	}
	writes, reads := NewRecorder(s.window()), NewRecorder(s.window())
	stop := s.watch("", writes, reads)
	all.Run(ctx, writes, reads)
	stop()
	r := w
	r.Rate = w.Rate * (mixOf - 1)
	s.result.Phases = append(s.result.Phases, &Phase{
		Writes: writes.Measured(KindWrite, w, s.options.Batch), Reads: reads.Measured(KindRead, r, 1),
	})
}

// failover kills the leader in the middle of the writes, and starts it again
// afterwards, so that it too must have every claim.
func (s *scenario) failover(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var killed *localcluster.Node
	var fault error
	var killer sync.WaitGroup
	killer.Go(func() {
		var event Event
		if killed, event, fault = killLeader(ctx, s.own, s.half); fault != nil {
			cancel()
			return
		}
		s.result.Events = append(s.result.Events, event)
	})
	s.phase(ctx, phasePlan{write: true, read: s.plan.readers > 0})
	killer.Wait()
	if fault != nil {
		return fault
	}
	if err := killed.Start(); err != nil {
		return err
	}
	ready, cancelReady := context.WithTimeout(ctx, readyWithin)
	defer cancelReady()
	return s.own.WaitReady(ready, killed)
}

// half says whether half of the time is over, or half of the claims are
// acknowledged.
func (s *scenario) half(elapsed time.Duration) bool {
	l := s.writeLoad()
	operations := l.Count
	if l.Rate > 0 {
		operations = l.size()
	}
	half := operations * uint64(s.options.Batch) / 2
	return half > 0 && s.ledger.acknowledged() >= half || s.plan.duration > 0 && elapsed >= s.plan.duration/2
}

// watch shows how far the phase is.
func (s *scenario) watch(phase string, writes, reads *Recorder) (stop func()) {
	start := time.Now()
	var before glance
	last := start
	return s.progress.show(func() string {
		now := time.Now()
		line := s.name
		if phase != "" {
			line += ", " + phase
		}
		line += fmt.Sprintf(": %v", now.Sub(start).Round(time.Second))
		if s.plan.duration > 0 {
			line += fmt.Sprintf(" of %v", s.plan.duration)
		}
		if writes != nil {
			g := writes.glance(now)
			batch := uint64(s.options.Batch)
			line += fmt.Sprintf("; %d claims, %.0f/s, p99 %.1f ms, longest gap %d ms, %d failed",
				g.done*batch, float64((g.done-before.done)*batch)/now.Sub(last).Seconds(), g.p99, g.longest.Milliseconds(), g.failed)
			if s.name == Sustained && g.slowWindows > 0 { // the p99 of a long run hides them
				line += fmt.Sprintf(", slow windows: %d", g.slowWindows)
			}
			before, last = g, now
		}
		if reads != nil {
			g := reads.glance(now)
			line += fmt.Sprintf("; %d reads, p99 %.1f ms, %d failed", g.done, g.p99, g.failed)
		}
		return line
	})
}
