package loadtest

import (
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/load/timing"
)

const (
	// leastRounds is the fewest rounds whose median two unlucky ones cannot move.
	leastRounds = 5
	// A node has caught up when it has used less than idleShare of a processor for calmFor. Without clients, its
	// background work runs at full speed. An idle leader can take an eighth on a slow virtual machine.
	idleShare = 0.25
	calmFor   = 500 * time.Millisecond
	// settleFor is the pause after writes. A leader looks every ten seconds whether to learn the truth
	// model, and may need two looks to see that the writes have ended. Until then it seems idle.
	settleFor = 21 * time.Second
	// catchUpWithin is how long a phase waits for the nodes to catch up, that pause included.
	catchUpWithin = 5 * time.Minute
	// mostGarbage is the heap at which this program collects garbage even during a phase.
	mostGarbage = 2 << 30
	// requestsOfAProcessor is how many lean requests a second leave half of a slow processor idle.
	requestsOfAProcessor = 3000
	// scrapeEvery is how often rounds read the nodes' memory: as often as a monitor would, since
	// each reading holds up some requests.
	scrapeEvery = 15 * time.Second
)

// phasePlan says which loads run in a phase. In rounds, the phase's name is followed by the round.
type phasePlan struct {
	name        string
	write, read bool
	readers     readerPlan
}

// readerPlan says how many of a scenario's readers read in a phase, and how often.
type readerPlan int

const (
	allAtTheRate readerPlan = iota
	oneAtTheRate
	allWithoutPauses
)

// The phases of the scenarios concurrent and contention.
var (
	writersAlone = phasePlan{name: "writers alone", write: true}
	readersAlone = phasePlan{name: "readers alone", read: true}
	bothLoads    = phasePlan{name: "both", write: true, read: true}

	claimsToRead    = phasePlan{name: "claims to read", write: true}
	oneReader       = phasePlan{name: "one reader", read: true, readers: oneAtTheRate}
	allReaders      = phasePlan{name: "all readers", read: true}
	unpausedReaders = phasePlan{name: "readers without pauses", read: true, readers: allWithoutPauses}

	concurrentPhases = []phasePlan{writersAlone, readersAlone, bothLoads}
)

// concurrent runs writers, readers and both: once, or in rounds.
func (s *scenario) concurrent(ctx context.Context) error {
	if s.plan.rounds > 0 {
		return s.inRounds(ctx, concurrentPhases, time.Time{})
	}
	for _, p := range concurrentPhases {
		s.phase(ctx, p)
	}
	return nil
}

// ConcurrentRound runs one round of the scenario concurrent on running nodes, so that a benchmark
// can let two servers take turns. It returns the readers alone, and both loads together. Unlike a
// missed target of speed, a failed request or a lost claim is an error.
func ConcurrentRound(ctx context.Context, urls []string, duration time.Duration) (alone, both *Phase, err error) {
	o := Defaults()
	o.Rounds, o.Duration = 1, duration
	n, err := openNodes(urls, &o)
	if err != nil {
		return nil, nil, err
	}
	defer n.close()
	s := &scenario{name: Concurrent, options: &o, plan: o.plan(Concurrent), nodes: n, progress: &progress{}}
	result, err := s.run(ctx)
	if err != nil {
		return nil, nil, err
	}
	reportSpeed(result.Targets)
	report := Report{Results: []*Result{result}}
	if !report.Passed() {
		return nil, nil, errors.New(strings.Join(report.Missed(), "; "))
	}
	return result.Phases[slices.Index(concurrentPhases, readersAlone)], result.Phases[slices.Index(concurrentPhases, bothLoads)], nil
}

// contention stores claims, and then lets one reader and many read them in turn.
func (s *scenario) contention(ctx context.Context) error {
	s.phase(ctx, claimsToRead)
	return s.inRounds(ctx, []phasePlan{oneReader, allReaders, unpausedReaders}, time.Now().Add(s.plan.settle))
}

// inRounds repeats the phases, and begins no earlier than settled. Each phase starts on idle
// nodes, so that none is slowed down by what the one before has left to do.
func (s *scenario) inRounds(ctx context.Context, phases []phasePlan, settled time.Time) error {
	for round := 1; round <= s.plan.rounds; round++ {
		for _, p := range phases {
			p.name = fmt.Sprintf("%s, round %d", p.name, round)
			if err := s.readyFor(ctx, p.write, settled); err != nil {
				return fmt.Errorf("before %s: %w", p.name, err)
			}
			withoutCollector(func() { s.onFewProcessors(func() { s.phase(ctx, p) }) })
			if p.write {
				settled = time.Now().Add(s.plan.settle)
			}
		}
	}
	return nil
}

// readyFor does what must not happen during a phase: it signs, lets the nodes catch up, which it
// asks them only once they have settled, and opens the connections.
func (s *scenario) readyFor(ctx context.Context, write bool, settled time.Time) error {
	if write && len(s.result.Phases) > 0 { // prepare has signed for the first phase
		if err := s.supply.close(); err != nil {
			return err
		}
		s.supply = newSupply(ctx, s.corpus, s.options.Batch, s.supply.next.Load(), s.requests())
	}
	ctx, cancel := context.WithTimeout(ctx, catchUpWithin)
	defer cancel()
	if err := timing.Sleep(ctx, time.Until(settled)); err != nil {
		return err
	}
	if err := s.nodes.caughtUp(ctx, s.plan.calm); err != nil {
		return err
	}
	for _, w := range slices.Concat(s.writers, s.readers) {
		_, err := w.lean.send("/livez", nil)
		if err != nil { // the node may have closed an idle connection
			_, err = w.lean.send("/livez", nil)
		}
		if err != nil {
			return fmt.Errorf("open a connection to %s: %w", w.lean.to, err)
		}
	}
	return nil
}

// withoutCollector measures while this program's garbage collector rests. Each collection would
// delay requests by 10 to 40 ms, and would do so more often the more requests there are.
func withoutCollector(measure func()) {
	runtime.GC()
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(min(debug.SetMemoryLimit(-1), mostGarbage)))
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	measure()
}

// onFewProcessors measures with no more processors than the rates need. Go wakes any further one for each
// request, only to find that it has nothing to do, and so takes time from nodes on the same machine.
func (s *scenario) onFewProcessors(measure func()) {
	if s.plan.rate > 0 && s.plan.readRate > 0 && s.options.Batch == 1 && s.supply.method == signedBefore {
		needed := int(math.Ceil((s.plan.rate + s.plan.readRate) / requestsOfAProcessor))
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(min(needed, runtime.GOMAXPROCS(0))))
	}
	measure()
}

// caughtUp waits until the list of disputes and the search index of every node are current, and
// until the nodes have then been idle for a while, which covers flushes, merges and compactions.
func (n *nodes) caughtUp(ctx context.Context, calm time.Duration) error {
	for i, c := range n.each {
		if _, err := c.Conflicts(ctx, client.Query{Limit: 1}); err != nil { // it waits for the list
			return fmt.Errorf("wait for the list of disputes of %s: %w", n.urls[i], err)
		}
	}
	var before []backlog
	for {
		now := make([]backlog, len(n.each))
		for i, c := range n.each {
			var err error
			if now[i], err = backlogOf(ctx, c); err != nil && ctx.Err() == nil {
				return fmt.Errorf("ask %s whether it has caught up: %w; give the URLs of the nodes, not of a proxy", n.urls[i], err)
			}
			now[i].busy = before == nil || now[i].behind || now[i].worked-before[i].worked > idleShare*calm.Seconds()
		}
		busy := slices.IndexFunc(now, func(b backlog) bool { return b.busy })
		if busy < 0 && ctx.Err() == nil {
			return nil
		}
		if err := timing.Sleep(ctx, calm); err != nil {
			return fmt.Errorf("%s is still at work: %w; rounds need a cluster that nobody else uses", n.urls[max(busy, 0)], err)
		}
		before = now
	}
}

// backlog is what a node's metrics say about its background work.
type backlog struct {
	worked       float64 // seconds of processor time
	behind, busy bool
}

func backlogOf(ctx context.Context, c *client.Client) (backlog, error) {
	page, err := c.Document(ctx, 0, "/metrics")
	if err != nil {
		return backlog{}, err
	}
	worked, noTime := MetricIn(page, "process_cpu_seconds_total")
	applied, noIndex := MetricIn(page, "stemedb_applied_index")
	searchable, noSearch := MetricIn(page, "stemedb_search_applied_index")
	return backlog{worked: worked, behind: noSearch == nil && searchable < applied}, errors.Join(noTime, noIndex)
}
