package convergence

import (
	"fmt"
	"maps"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/sync/gossip"
)

// maxSamples bounds the commits that are timed at once, so that a report still fits into a packet.
const maxSamples = 16

// maxWait is how long a commit is timed. After that its age counts as its time, so that a node that is stuck shows
// as slow convergence, and not as a cluster without writes.
const maxWait = 10 * time.Second

// Stopwatch measures the time to converge. With each report the leader picks its newest commit, and asks the others
// how long ago they applied it. It passes the results on, so that every node has the same histogram.
//
// Suppose that the leader commits at 0 ms by its clock. At 400 ms it gets a report which says "applied 230 ms ago",
// from a follower with a round trip of 300 ms. That report left at about 250 ms, so the follower took 20 ms.
type Stopwatch struct {
	clock     func() time.Duration // since the start
	histogram prometheus.Histogram
	timeline  timeline

	mu      sync.Mutex
	commit  uint64    // the commit index at the last tick
	samples []*sample // what this node times as the leader
	asked   []uint64  // what the leader has asked about since the last tick
	// followers is Progress.Followers of the last tick.
	followers map[string]time.Duration
}

// sample is a commit that the leader times.
type sample struct {
	index     uint64
	committed time.Duration
	applied   time.Duration   // by the last of the nodes that have answered
	awaited   map[string]bool // the followers that have not
	forgotten bool            // one of them could not say when
}

// Progress is how far a node has come when it reports.
type Progress struct {
	Commit, Applied uint64
	Leads           bool
	// Followers has the round trip to each member that the leader waits for, by its id. See Reporting.
	Followers map[string]time.Duration
}

// Reporting keeps the round trips to those members that gossip calls alive. Another may answer Raft, but its
// reports do not arrive.
func Reporting(roundTrips map[string]time.Duration, members []gossip.Member) map[string]time.Duration {
	followers := map[string]time.Duration{}
	for _, m := range members {
		trip, answers := roundTrips[m.Of()]
		if answers && m.State == gossip.Alive {
			followers[m.Of()] = trip
		}
	}
	return followers
}

// NewStopwatch makes a stopwatch. now is a monotonic clock.
func NewStopwatch(now func() time.Time) *Stopwatch {
	start := now()
	return &Stopwatch{
		clock: func() time.Duration { return now().Sub(start) },
		histogram: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    "stemedb_sync_convergence_seconds",
			Help:    "Time from a commit until the last node that answers the leader has applied it, or about 10 s if one takes longer. The leader times one commit for each of its reports, and tells the other nodes.",
			Buckets: prometheus.ExponentialBuckets(0.00125, 2, 17),
		}),
	}
}

// Register exports the histogram, unless registerer is nil.
func (s *Stopwatch) Register(registerer prometheus.Registerer) error {
	if registerer == nil {
		return nil
	}

	if err := registerer.Register(s.histogram); err != nil {
		return fmt.Errorf("register the metric of convergence: %w", err)
	}
	return nil
}

// Applied notes that this node has just applied the log up to an index, and how long that batch took.
func (s *Stopwatch) Applied(index uint64, took time.Duration) {
	now := s.clock()
	s.timeline.note(batch{last: index, began: now - took, ended: now})
}

// Tick returns what this node's next report says about convergence. Call it once for each report.
func (s *Stopwatch) Tick(p Progress) gossip.Timing {
	s.Applied(p.Applied, 0) // a snapshot comes in no batch

	s.mu.Lock()
	defer s.mu.Unlock()

	committed := p.Commit > s.commit
	s.commit = p.Commit
	s.followers = p.Followers
	if !p.Leads {
		s.samples = nil
		return gossip.Timing{Applied: s.answer()}
	}

	if committed && len(s.samples) < maxSamples {
		s.begin(p.Commit)
	}

	timing := gossip.Timing{Converged: s.finish()}
	for _, c := range s.samples {
		timing.Asked = append(timing.Asked, c.index)
	}
	s.record(timing.Converged)
	return timing
}

// Observe takes another node's report.
func (s *Stopwatch) Observe(r gossip.Report) {
	arrived := s.clock()

	s.mu.Lock()
	defer s.mu.Unlock()

	sent := arrived - s.followers[r.Of()]/2
	for _, c := range s.samples {
		if c.awaited[r.Of()] {
			c.hear(r, sent)
		}
	}

	if r.Timing == nil {
		return
	}
	if len(r.Timing.Asked) > 0 {
		s.asked = r.Timing.Asked[:min(len(r.Timing.Asked), maxSamples)]
	}
	s.record(r.Timing.Converged)
}

// hear takes the report of a follower that the sample waits for.
func (c *sample) hear(r gossip.Report, sent time.Duration) {
	if r.Timing == nil { // it counts for as long as it is known to lack the commit
		if r.Index < c.index {
			c.applied = max(c.applied, sent)
			return
		}
		delete(c.awaited, r.Of())
		return
	}

	for _, answer := range r.Timing.Applied {
		if answer.Index == c.index {
			delete(c.awaited, r.Of())
			c.applied = max(c.applied, sent-answer.Ago)
			c.forgotten = c.forgotten || answer.Forgotten
		}
	}
}

// answer tells when this node applied what the leader has asked about. The leader asks until it has an answer.
func (s *Stopwatch) answer() []gossip.Applied {
	var answers []gossip.Applied
	for _, index := range s.asked {
		b, applied, forgotten := s.timeline.find(index)
		if applied {
			answers = append(answers, gossip.Applied{Index: index, Ago: s.clock() - b.ended, Forgotten: forgotten})
		}
	}

	s.asked = nil
	return answers
}

// begin starts to time the newest commit. Raft does not say when that was. A leader begins to apply a commit at
// once, unless it is busy with earlier ones, and then the newest commit has only just happened.
func (s *Stopwatch) begin(index uint64) {
	c := &sample{index: index, committed: s.clock(), awaited: map[string]bool{}}
	if b, applied, _ := s.timeline.find(index); applied {
		c.committed = b.began
	}
	for id := range s.followers {
		c.awaited[id] = true
	}

	s.samples = append(s.samples, c)
}

// finish ends the samples that wait for nobody any more or have waited too long, and returns their times.
func (s *Stopwatch) finish() []time.Duration {
	var times []time.Duration
	var open []*sample
	for _, c := range s.samples {
		maps.DeleteFunc(c.awaited, func(id string, _ bool) bool {
			_, answers := s.followers[id]
			return !answers
		})

		own, applied, forgotten := s.timeline.find(c.index)
		if applied && !forgotten {
			c.applied = max(c.applied, own.ended)
		}

		waits := !applied || len(c.awaited) > 0
		age := s.clock() - c.committed
		switch {
		case waits && age >= maxWait:
			times = append(times, age)
		case waits:
			open = append(open, c)
		case !c.forgotten:
			times = append(times, c.applied-c.committed)
		}
	}

	s.samples = open
	return times
}

func (s *Stopwatch) record(times []time.Duration) {
	for _, took := range times {
		s.histogram.Observe(max(took, 0).Seconds())
	}
}
