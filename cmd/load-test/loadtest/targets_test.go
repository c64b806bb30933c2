package loadtest

import (
	"slices"
	"strings"
	"testing"
)

// sound is the result of a scenario that meets every target.
func sound(scenario string) *Result {
	m := func(kind string) *Measurement {
		return &Measurement{
			Kind: kind, Loop: LoopOpen, Workers: 4, ItemsPerOperation: 1, AskedPerSecond: 1000, PerSecond: 1000, Seconds: 60, Operations: 60_000,
			P50: 2, P90: 4, P99: 10, P999: 20, Max: 90, LongestGapMS: 50, WindowSeconds: 10, Series: []Window{{0, 1000, 2, 10, 20}, {10, 1000, 2, 12, 90}},
			Distribution: []Percentile{{50, 2}, {99, 10}, {100, 90}},
		}
	}
	r := &Result{Scenario: scenario, Agents: 2, ValueBytes: 256, Consistency: "linearizable", Signing: signedAhead, Verification: Verification{Acknowledged: 60_000, Reads: 60_000}}
	for range 12 {
		if len(r.Memory) == 0 {
			r.Memory = []*Memory{{URL: "http://n1"}}
		}
		r.Memory[0].Samples = append(r.Memory[0].Samples, MemorySample{AtSeconds: 300 * float64(len(r.Memory[0].Samples)), Bytes: 300 << 20})
	}
	r.Processors = []ProcessorSample{{AtSeconds: 10, Busy: 0.5}, {AtSeconds: 20, Busy: 0.75, Stolen: 0.25}}
	switch scenario {
	case Concurrent:
		r.Phases = []*Phase{{Name: "writers alone", Writes: m(KindWrite)}, {Name: "readers alone", Reads: m(KindRead)}, {Name: "both", Writes: m(KindWrite), Reads: m(KindRead)}}
	case Contention:
		r.Phases = []*Phase{{Name: "claims to read", Writes: m(KindWrite)}, {Name: "one reader, round 1", Reads: m(KindRead)}, {Name: "all readers, round 1", Reads: m(KindRead)}}
		r.Phases = append(r.Phases, &Phase{Name: "readers without pauses, round 1", Reads: m(KindRead)})
	case Mixed:
		r.Phases = []*Phase{{Writes: m(KindWrite), Reads: m(KindRead)}}
	default:
		r.Phases = []*Phase{{Writes: m(KindWrite)}}
	}
	if scenario == Failover {
		r.Events = []Event{{10, "node1, the leader, was killed (SIGKILL)"}}
	}
	return r
}

func TestSoundResultsMeetEveryTarget(t *testing.T) {
	for _, s := range knownScenarios {
		for _, target := range judge(sound(s)) {
			if !target.Met {
				t.Errorf("%s: %+v", s, target)
			}
		}
	}
}

func TestReportedSpeedDoesNotDecide(t *testing.T) {
	for name, c := range map[string]struct {
		scenario string
		change   func(*Result)
		passes   bool
	}{
		"slow":          {Baseline, func(r *Result) { r.Phases[0].Writes.P99 = 900 }, true},
		"behind":        {Sustained, func(r *Result) { r.Phases[0].Writes.PerSecond = 700 }, true},
		"slowed down":   {Concurrent, func(r *Result) { r.Phases[2].Reads.P99 = 80 }, true},
		"bad windows":   {Sustained, func(r *Result) { r.Phases[0].Writes.Series[0].P99 = 900 }, true},
		"few reads":     {Contention, func(r *Result) { r.Phases[1].Reads.Operations = 999 }, false},
		"lost":          {Baseline, func(r *Result) { r.Verification.Lost = 1 }, false},
		"unread":        {Baseline, func(r *Result) { r.Verification.Unread = 1 }, false},
		"a failed read": {Concurrent, func(r *Result) { r.Phases[2].Reads.Failed = 1 }, false},
		"no memory":     {Sustained, func(r *Result) { r.Memory = nil }, false},
	} {
		r := sound(c.scenario)
		c.change(r)
		r.Targets = judge(r)
		report := &Report{Results: []*Result{r}}
		if report.Passed() {
			t.Errorf("%s: passes when everything decides", name)
		}
		reportSpeed(r.Targets)
		if report.Passed() != c.passes || strings.Contains(report.outcome(), "only reported") != c.passes {
			t.Errorf("%s: %s: %q", name, report.outcome(), report.Missed())
		}
	}
}

func TestEachFaultMissesItsTarget(t *testing.T) {
	last := func(r *Result) *Phase { return r.Phases[len(r.Phases)-1] }
	grow := func(to float64) func(*Result) {
		return func(r *Result) {
			for i := 9; i < 12; i++ {
				r.Memory[0].Samples[i].Bytes = to
			}
		}
	}
	// windows makes a series in which some windows have the given p99.
	windows := func(all, some int, p99 float64) func(*Result) {
		return func(r *Result) {
			last(r).Writes.Series = slices.Concat(slices.Repeat([]Window{{P99: 10}}, all-some), slices.Repeat([]Window{{P99: p99}}, some))
		}
	}
	brief := func(r *Result) {
		for i := range r.Memory[0].Samples {
			r.Memory[0].Samples[i].AtSeconds /= 10
		}
	}
	for _, c := range []struct {
		what     string
		scenario string
		spoil    func(*Result)
		missed   string // what the missed target's name begins with; "" if none is
	}{
		{"lost", Baseline, func(r *Result) { r.Verification.Lost = 1 }, "acknowledged claims lost"},
		{"lost, fast as it is", Failover, func(r *Result) { r.Verification.Lost = 1 }, "acknowledged claims lost"},
		{"unread", Hotspot, func(r *Result) { r.Verification.Unread = 1 }, "acknowledged claims that could not"},
		{"quarantined", Baseline, func(r *Result) { r.Quarantined = 1 }, "claims quarantined"},
		{"nothing written", Mixed, func(r *Result) { r.Verification.Acknowledged = 0 }, "claims acknowledged"},
		{"failed write", Failover, func(r *Result) { last(r).Writes.Failed = 1 }, "write failed requests"},
		{"failed read", Mixed, func(r *Result) { last(r).Reads.Failed = 1 }, "read failed requests"},
		{"p99 just within", Baseline, func(r *Result) { last(r).Writes.P99 = 199.9 }, ""},
		{"p99 at the limit", Baseline, func(r *Result) { last(r).Writes.P99 = 200 }, "write p99"},
		{"p99 of reads", Mixed, func(r *Result) { last(r).Reads.P99 = 201 }, "read p99"},
		{"p99 of nothing", Hotspot, func(r *Result) { last(r).Writes.Operations, last(r).Writes.P99 = 0, 0 }, "write p99"},
		{"p99 of the hour just within", Sustained, func(r *Result) { last(r).Writes.P99 = 199.9 }, ""},
		{"p99 of the hour at the limit", Sustained, func(r *Result) { last(r).Writes.P99 = 200 }, "write p99"},
		{"three bad windows in an hour", Sustained, windows(360, 3, 900), ""},
		{"four bad windows in an hour", Sustained, windows(360, 4, 200), "share of windows"},
		{"four windows just within", Sustained, windows(360, 4, 199.9), ""},
		{"four empty windows", Sustained, windows(360, 4, 0), "share of windows"},
		{"one bad window of 100", Sustained, windows(100, 1, 250), ""},
		{"one bad window of 99", Sustained, windows(99, 1, 250), "share of windows"},
		{"no windows", Sustained, windows(0, 0, 0), "share of windows"},
		{"stall", Sustained, func(r *Result) { last(r).Writes.LongestGapMS = 400.1 }, "longest time without"},
		{"stall just within", Sustained, func(r *Result) { last(r).Writes.LongestGapMS = 400 }, ""},
		{"rate not held", Sustained, func(r *Result) { last(r).Writes.PerSecond = 989 }, "rate held"},
		{"memory grows", Sustained, grow(400 << 20), "memory growth of http://n1"},
		{"memory grows a little", Sustained, grow(350 << 20), ""},
		{"large memory grows by a tenth", Sustained, func(r *Result) {
			for i := range r.Memory[0].Samples {
				r.Memory[0].Samples[i].Bytes = 3 << 30
			}
			grow(3.3 * (1 << 30))(r)
		}, ""},
		{"caches fill for half of the time", Sustained, func(r *Result) {
			for i := range r.Memory[0].Samples {
				r.Memory[0].Samples[i].AtSeconds = 260 * float64(i)
				r.Memory[0].Samples[i].Bytes = min(100<<20*float64(i+1), 700<<20)
			}
		}, ""},
		{"caches fill", Sustained, func(r *Result) { brief(r); grow(1 << 30)(r) }, ""},
		{"more than caches", Sustained, func(r *Result) { brief(r); grow(1<<30 + 1)(r) }, "memory growth of http://n1"},
		{"memory unknown", Sustained, func(r *Result) { r.Memory[0].Fault = "404" }, "memory growth of http://n1"},
		{"few samples", Sustained, func(r *Result) { r.Memory[0].Samples = r.Memory[0].Samples[:memorySamplesLeast-1] }, "memory growth of http://n1"},
		{"no nodes to ask", Sustained, func(r *Result) { r.Memory = nil }, "memory growth"},
		{"the median of reads almost doubles", Concurrent, func(r *Result) { last(r).Reads.P50 = 3.99 }, ""},
		{"the median of reads doubles", Concurrent, func(r *Result) { last(r).Reads.P50 = 4 }, "read median under both"},
		{"loaded reads just within", Concurrent, func(r *Result) { last(r).Reads.P99 = 49.9 }, ""},
		{"loaded reads at the limit", Concurrent, func(r *Result) { last(r).Reads.P99 = 50 }, "read p99 under both"},
		{"loaded writes just within", Concurrent, func(r *Result) { last(r).Writes.P50, last(r).Writes.P99 = 100, 199.9 }, ""},
		{"loaded writes at the limit", Concurrent, func(r *Result) { last(r).Writes.P99 = 200 }, "write p99 under both"},
		{"no reads alone", Concurrent, func(r *Result) { r.Phases[1].Reads.Operations = 0 }, "read median under both"},
		{"no loaded reads", Concurrent, func(r *Result) { last(r).Reads.Operations = 0 }, "read p99 under both"},
		{"no loaded writes", Concurrent, func(r *Result) { last(r).Writes.Operations = 0 }, "write p99 under both"},
		{"many readers almost double the p99", Contention, func(r *Result) { r.Phases[2].Reads.P99 = 19.9 }, ""},
		{"many readers double the p99", Contention, func(r *Result) { r.Phases[2].Reads.P99 = 20 }, "read p99 of all readers"},
		{"just enough reads", Contention, func(r *Result) { r.Phases[1].Reads.Operations, r.Phases[2].Reads.Operations = 1000, 1000 }, ""},
		{"one reader reads too little", Contention, func(r *Result) { r.Phases[1].Reads.Operations = 999 }, "number of reads by one"},
		{"all readers read too little", Contention, func(r *Result) { r.Phases[2].Reads.Operations = 999 }, "number of reads by all"},
		{"no lone reader", Contention, func(r *Result) { r.Phases = slices.Delete(r.Phases, 1, 2) }, "read p99 of all readers"},
		{"a failed read of many", Contention, func(r *Result) { r.Phases[2].Reads.Failed = 1 }, "read failed requests"},
		{"gap", Failover, func(r *Result) { last(r).Writes.LongestGapMS = 1200 }, "longest time without"},
		{"gap just within", Failover, func(r *Result) { last(r).Writes.LongestGapMS = 1199 }, ""},
	} {
		r := sound(c.scenario)
		c.spoil(r)
		var missed []string
		for _, target := range judge(r) {
			if !target.Met && !target.Reported {
				missed = append(missed, target.Name)
			}
		}
		switch {
		case c.missed == "" && len(missed) > 0:
			t.Errorf("%s: missed %q, want none", c.what, missed)
		case c.missed != "" && !slices.ContainsFunc(missed, func(name string) bool { return strings.HasPrefix(name, c.missed) }):
			t.Errorf("%s: missed %q, want %q", c.what, missed, c.missed)
		}
		r.Targets = judge(r)
		report := Report{Results: []*Result{sound(Baseline), r}}
		if got, want := report.Passed(), len(missed) == 0; got != want {
			t.Errorf("%s: the report passes: %v, want %v", c.what, got, want)
		}
		if report.Lost() != r.Verification.Lost {
			t.Errorf("%s: %d lost, want %d", c.what, report.Lost(), r.Verification.Lost)
		}
	}
}

func TestWhatDoesNotDecideIsStillShown(t *testing.T) {
	concurrent, sustained := sound(Concurrent), sound(Sustained)
	both := concurrent.Phases[2]
	both.Reads.P99, both.Writes.P99, both.Writes.P50 = 40, 50, 6
	sustained.Phases[0].Writes.Series = append(slices.Repeat([]Window{{P99: 10}}, 359), Window{P99: 309})
	concurrent.Targets, sustained.Targets = judge(concurrent), judge(sustained)
	report := &Report{Results: []*Result{concurrent, sustained}}
	var page strings.Builder
	if err := report.WriteMarkdown(&page); err != nil || !report.Passed() {
		t.Fatalf("%v, missed %q", err, report.Missed())
	}
	for _, want := range []string{
		"| read p99 under both loads / alone | &lt; 2 x | 4 x | missed, only reported |",
		"| write p99 under both loads / alone | &lt; 2 x | 5 x | missed, only reported |",
		"| write median under both loads / alone | &lt; 2 x | 3 x | missed, only reported |",
		"| p99 throughout | &lt; 200 ms | 309 ms | missed, only reported | the worst of 360 windows",
		"| >= 99 % | 99.7 % | met | 359 of 360 windows of 10 s |",
	} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("no %q in:\n%s", want, &page)
		}
	}
}

func TestNodesThatFallBehindAreReportedByTheirRate(t *testing.T) {
	for reached, want := range map[float64][]string{950: {"lost", "p99"}, 949: {"lost", "write rate reached, both"}} {
		r := &Result{
			Phases:  []*Phase{{Name: "both", Writes: &Measurement{Kind: KindWrite, Loop: LoopOpen, AskedPerSecond: 1000, PerSecond: reached}}},
			Targets: []Target{atMost("lost", 0, 0, ""), below("p99", 3000, latencyLimitMS, "ms")},
		}

		var names []string
		for _, target := range withRatesReached(r) {
			names = append(names, target.Name)
		}
		if !slices.Equal(names, want) {
			t.Errorf("at %g a second, the targets are %q", reached, names)
		}
	}
}
