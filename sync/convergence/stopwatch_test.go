package convergence

import (
	"math"
	"testing"
	"time"

	"github.com/fxamacker/cbor/v2"
	"github.com/prometheus/client_golang/prometheus"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/sync/gossip"
)

const (
	ms         = time.Millisecond
	interval   = 250 * ms
	leaderTook = 2 * ms
	never      = time.Hour
)

// member describes a node of a simulated cluster.
type member struct {
	takes  time.Duration // from a commit until it has applied it
	oneWay time.Duration // between it and the leader
	phase  time.Duration // of its reports
	dies   time.Duration // 0 if it does not; the leader notices that two seconds later
	muted  time.Duration // when its gossip is blocked, or 0; gossip loses it five seconds later
	old    bool          // it runs 0.10
	loses  bool          // every third report of it is lost
}

// simulated is a member with its stopwatch.
type simulated struct {
	member
	name     string
	watch    *Stopwatch
	registry *prometheus.Registry
	applied  uint64
	reports  int
}

// simulation runs a leader and its followers in steps of a millisecond. Every clock shows another time.
type simulation struct {
	now    time.Duration
	nodes  []*simulated // the leader first
	events map[time.Duration][]func()
	commit uint64
	found  []time.Duration
	size   int // of the largest timing, encoded
}

func newSimulation(t *testing.T, followers ...member) *simulation {
	t.Helper()
	s := &simulation{events: map[time.Duration][]func(){}}
	for i, m := range append([]member{{takes: leaderTook}}, followers...) {
		n := &simulated{member: m, name: string(rune('a' + i)), registry: prometheus.NewRegistry()}
		n.watch = NewStopwatch(func() time.Time { return time.Unix(int64(i)*86400, 0).Add(s.now) })
		if err := n.watch.Register(n.registry); err != nil {
			t.Fatal(err)
		}
		s.nodes = append(s.nodes, n)
	}
	return s
}

func (s *simulation) after(d time.Duration, do func()) {
	s.events[s.now+d] = append(s.events[s.now+d], do)
}

// run commits at even intervals for a time, and returns the times that the leader has found so far.
func (s *simulation) run(length, between time.Duration) []time.Duration {
	for end := s.now + length; s.now < end; s.now += ms {
		if between != never && s.now%between == 0 {
			s.write()
		}
		for _, do := range s.events[s.now] {
			do()
		}
		for _, n := range s.nodes {
			if s.now%interval == n.phase && (n.dies == 0 || s.now < n.dies) {
				s.report(n)
			}
		}
	}
	return s.found
}

func (s *simulation) write() {
	s.commit++
	index := s.commit
	for _, n := range s.nodes {
		s.after(n.takes, func() {
			n.applied = index
			n.watch.Applied(index, leaderTook)
		})
	}
}

// followers are those that the leader waits for. Gossip is slower than Raft to lose a dead node, and here it never does.
func (s *simulation) followers() map[string]time.Duration {
	roundTrips := map[string]time.Duration{}
	var members []gossip.Member
	for _, n := range s.nodes[1:] {
		if n.dies == 0 || s.now < n.dies+2*time.Second {
			roundTrips[n.name] = 2 * n.oneWay
		}

		state := gossip.Alive
		if n.muted > 0 && s.now >= n.muted+5*time.Second {
			state = gossip.Dead
		}
		members = append(members, gossip.Member{Meta: gossip.Meta{NodeID: n.name}, State: state})
	}
	return Reporting(roundTrips, members)
}

func (s *simulation) report(from *simulated) {
	leader := s.nodes[0]
	progress := Progress{Commit: from.applied, Applied: from.applied, Leads: from == leader, Followers: s.followers()}

	report := gossip.Report{NodeID: from.name, Index: from.applied}
	if !from.old {
		report.Timing = new(from.watch.Tick(progress))
		s.found = append(s.found, report.Timing.Converged...)
		encoded, _ := cbor.Marshal(report.Timing)
		s.size = max(s.size, len(encoded))
	}

	from.reports++
	for _, to := range s.nodes {
		switch way := from.oneWay + to.oneWay; {
		case to == from, from.loses && from.reports%3 == 0, from.muted > 0 && s.now >= from.muted:
		case way == 0:
			to.watch.Observe(report)
		default:
			s.after(way, func() { to.watch.Observe(report) })
		}
	}
}

func (n *simulated) histogram(t *testing.T) (count int, sum float64) {
	t.Helper()
	families, err := n.registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	h := families[0].GetMetric()[0].GetHistogram()
	return int(h.GetSampleCount()), h.GetSampleSum()
}

func TestConvergenceEndsWhenTheLastNodeHasAppliedWhateverTheReportsDo(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		millis := func(name string, least, most int) time.Duration {
			return time.Duration(rapid.IntRange(least, most).Draw(rt, name)) * ms
		}

		want := leaderTook
		followers := make([]member, rapid.IntRange(0, 4).Draw(rt, "followers"))
		for i := range followers {
			followers[i] = member{
				takes: millis("takes", 1, 2000), oneWay: millis("one way", 0, 200), phase: millis("phase", 0, 249), loses: rapid.Bool().Draw(rt, "loses"),
			}
			want = max(want, followers[i].takes)
		}

		s := newSimulation(t, followers...)
		s.run(2*time.Second, millis("between writes", 5, 900))
		found := s.run(5*time.Second, never)
		if len(found) == 0 || len(found) > int(min(s.commit, 9)) {
			rt.Fatalf("%d samples of %d commits", len(found), s.commit)
		}
		for _, took := range found {
			if took != want {
				rt.Fatalf("the times are %v, want %v", found, want)
			}
		}
		for _, n := range s.nodes {
			if count, sum := n.histogram(t); count != len(found) || math.Abs(sum-float64(count)*want.Seconds()) > 1e-6 {
				rt.Fatalf("%s has %d samples with %v s, want %d of %v", n.name, count, sum, len(found), want)
			}
		}
	})
}

func TestWhoHoldsUpConvergence(t *testing.T) {
	quick := member{takes: 10 * ms, phase: 100 * ms}
	for name, test := range map[string]struct {
		other       member
		least, most time.Duration
		samples     int
	}{
		"a node that dies":           {member{takes: 5 * ms, dies: time.Second}, 10 * ms, 10 * ms, 20},
		"a node of 0.10":             {member{takes: 5 * ms, phase: 60 * ms, old: true}, 10 * ms, 10 * ms, 20},
		"a slow node of 0.10":        {member{takes: time.Second, phase: 60 * ms, old: true}, time.Second - interval, time.Second, 20},
		"a node that is far behind":  {member{takes: 9 * time.Second}, 9 * time.Second, 9 * time.Second, maxSamples},
		"a node that never gets far": {member{takes: never}, maxWait, maxWait + interval, maxSamples},
		"a node without gossip":      {member{takes: 5 * ms, muted: 2 * time.Second}, 10 * ms, 10 * ms, 20},
	} {
		s := newSimulation(t, quick, test.other)
		s.run(5*time.Second, 20*ms)
		found := s.run(10*time.Second, never)

		if len(found) != test.samples {
			t.Errorf("%s: %d samples, want %d", name, len(found), test.samples)
		}
		for _, took := range found {
			if took < test.least || took > test.most {
				t.Errorf("%s: a commit took %v, want %v to %v", name, took, test.least, test.most)
			}
		}
		if s.size > 400 {
			t.Errorf("%s: a timing has %d bytes", name, s.size)
		}
	}
}

func TestALeaderThatIsSlowToApplyIsTheLastNode(t *testing.T) {
	s := newSimulation(t)
	watch := s.nodes[0].watch
	if asked := watch.Tick(Progress{Commit: 7, Leads: true}).Asked; len(asked) != 1 {
		t.Fatalf("it asks about %v", asked)
	}

	s.now += 3 * time.Second
	watch.Applied(9, ms)
	s.now += 100 * ms
	if found := watch.Tick(Progress{Commit: 7, Applied: 9, Leads: true}).Converged; len(found) != 1 || found[0] != 3*time.Second {
		t.Errorf("it has found %v, want 3 s", found)
	}
}

func TestANewLeaderDoesNotTimeWhatWasCommittedBefore(t *testing.T) {
	watch := newSimulation(t).nodes[0].watch
	followers := map[string]time.Duration{"b": 0}
	for i, step := range []struct {
		commit uint64
		leads  bool
		asks   int
	}{{5, false, 0}, {5, true, 0}, {6, true, 1}, {6, false, 0}, {6, true, 0}} {
		timing := watch.Tick(Progress{Commit: step.commit, Applied: step.commit, Leads: step.leads, Followers: followers})
		if len(timing.Asked) != step.asks || len(timing.Converged) != 0 {
			t.Errorf("step %d: %+v", i, timing)
		}
	}
}

func TestACommitThatAFollowerHasForgottenIsNoSample(t *testing.T) {
	s := newSimulation(t, member{})
	leader, follower := s.nodes[0].watch, s.nodes[1].watch
	tick := func(index uint64) gossip.Timing {
		return leader.Tick(Progress{Commit: index, Applied: index, Leads: true, Followers: map[string]time.Duration{"b": 0}})
	}

	tick(2)
	question := tick(3)
	for index := range uint64(timelineLength + 2) { // it remembers from 3 on
		s.now += ms
		follower.Applied(index+1, 0)
	}

	follower.Observe(gossip.Report{NodeID: "a", Timing: &question})
	leader.Observe(gossip.Report{NodeID: "b", Timing: new(follower.Tick(Progress{}))})
	if got := tick(3); len(got.Asked) != 0 || len(got.Converged) != 1 || got.Converged[0] != 3*ms {
		t.Errorf("%+v, want only the 3 ms of index 3", got)
	}
}

func TestNotingABatchAllocatesNothing(t *testing.T) {
	watch, index := newSimulation(t).nodes[0].watch, uint64(0)
	allocations := testing.AllocsPerRun(2*timelineLength, func() {
		index++
		watch.Applied(index, ms)
	})
	if allocations != 0 {
		t.Errorf("%v allocations", allocations)
	}
}
