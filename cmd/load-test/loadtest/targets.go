package loadtest

import (
	"fmt"
	"slices"
)

// The bounds that scenarios must meet.
const (
	latencyLimitMS     = 200.0  // p99
	stallLimitMS       = 400.0  // without an acknowledgement
	failoverStallMS    = 1200.0 // the same while the leader is killed
	degradationLimit   = 2.0    // p99 under both loads divided by p99 alone
	heldRate           = 0.99   // of the rate that was asked
	memoryGrowthLimit  = 0.15   // of the second quarter of the time, in the fourth
	memoryGrowthBytes  = 64 << 20
	memorySamplesLeast = 8
	cachesFillFor      = 55 * 60 // seconds in which a node that has just started may grow
	memoryFilledBytes  = 1 << 30 // to so much, with the settings that are the default
)

func below(name string, value, limit float64, unit string) Target {
	return Target{Name: name, Value: value, Limit: limit, Unit: unit, Below: true, Met: value < limit}
}

func atMost(name string, value, limit float64, unit string) Target {
	return Target{Name: name, Value: value, Limit: limit, Unit: unit, Met: value <= limit}
}

// judge holds a scenario to its bounds.
func judge(r *Result) []Target {
	targets := []Target{
		atMost("acknowledged claims lost", float64(r.Verification.Lost), 0, ""),
		atMost("acknowledged claims that could not be read", float64(r.Verification.Unread), 0, ""),
	}
	hidden := atMost("claims quarantined", float64(r.Quarantined), 0, "")
	if !hidden.Met {
		hidden.Note = "the content defence keeps them out of answers, so the figures are not representative; with --value-bytes 64 or more it accepts the texts"
	}
	targets = append(targets, hidden)
	written := Target{Name: "claims acknowledged", Value: float64(r.Verification.Acknowledged), Limit: 1, AtLeast: true}
	written.Met = written.Value >= written.Limit
	targets = append(targets, written)
	for _, p := range r.Phases {
		for _, m := range p.measurements() {
			targets = append(targets, atMost(labelled(p, m, "failed requests"), float64(m.Failed), 0, ""))
		}
	}
	switch r.Scenario {
	case Concurrent:
		return append(targets, judgeDegradation(r.Phases)...)
	case Failover:
		for _, p := range r.Phases {
			targets = append(targets, below("longest time without an acknowledged write", p.Writes.LongestGapMS, failoverStallMS, "ms"))
		}
		return targets
	}
	for _, p := range r.Phases {
		for _, m := range p.measurements() {
			targets = append(targets, judgeLatency(labelled(p, m, "p99"), m.P99, m))
			if r.Scenario != Sustained {
				continue
			}
			if m.Loop == LoopOpen {
				held := Target{Name: "rate held", Value: m.PerSecond, Limit: heldRate * m.AskedPerSecond, Unit: "/s", AtLeast: true}
				held.Met = held.Value >= held.Limit
				targets = append(targets, held)
			}
			worst := judgeLatency("p99 throughout", m.worstWindow(), m)
			worst.Note = join(worst.Note, fmt.Sprintf("the worst of %d windows of %g s", len(m.Series), m.WindowSeconds))
			targets = append(targets, worst, atMost("longest time without an acknowledgement", m.LongestGapMS, stallLimitMS, "ms"))
		}
	}
	if r.Scenario == Sustained {
		targets = append(targets, judgeMemory(r.Memory)...)
	}
	return targets
}

// reportSpeed takes the targets of speed out of the verdict: those on a time, a ratio
// of times, or a rate. Counts of what went wrong, and memory, still decide.
func reportSpeed(targets []Target) {
	for i, t := range targets {
		targets[i].Reported = slices.Contains([]string{"ms", "x", "/s"}, t.Unit)
	}
}

func labelled(p *Phase, m *Measurement, what string) string {
	name := m.Kind + " " + what
	if p.Name != "" {
		name += ", " + p.Name
	}
	return name
}

// judgeLatency takes nothing measured for a target missed.
func judgeLatency(name string, ms float64, m *Measurement) Target {
	t := below(name, ms, latencyLimitMS, "ms")
	if m.Operations == 0 {
		t.Met, t.Note = false, "nothing was measured"
	}
	return t
}

// judgeDegradation compares the p99 of the phases in which all run with that of the phases in which
// one runs alone. Of several rounds it takes the medians.
func judgeDegradation(phases []*Phase) []Target {
	var targets []Target
	for _, kind := range []string{KindRead, KindWrite} {
		var alone, both []float64
		measured := true
		for _, p := range phases {
			all := p.measurements()
			for _, m := range all {
				switch {
				case m.Kind != kind:
				case m.Operations == 0 || m.P99 <= 0:
					measured = false
				case len(all) == 1:
					alone = append(alone, m.P99)
				default:
					both = append(both, m.P99)
				}
			}
		}
		t := Target{Name: kind + " p99 under both loads / alone", Limit: degradationLimit, Unit: "x", Below: true, Note: "nothing was measured"}
		if measured && len(alone) > 0 && len(both) > 0 {
			t = below(t.Name, Median(both)/Median(alone), degradationLimit, "x")
			if t.Note = fmt.Sprintf("%.3g ms over %.3g ms", Median(both), Median(alone)); len(both) > 1 {
				t.Note += fmt.Sprintf(", the medians of %.3g and of %.3g", both, alone)
			}
		}
		targets = append(targets, t)
	}
	return targets
}

// judgeMemory compares each node's median in the last quarter of the time with
// that in the second: in the first quarter caches fill. In a run of less than
// cachesFillFor they may go on filling.
func judgeMemory(nodes []*Memory) []Target {
	var targets []Target
	for _, n := range nodes {
		t := Target{Name: "memory growth of " + n.URL, Unit: "MiB", Limit: memoryGrowthBytes >> 20}
		switch {
		case n.Fault != "":
			t.Note = "not measured: " + n.Fault + "; give the URLs of the nodes, not of a proxy"
		case len(n.Samples) < memorySamplesLeast:
			t.Note = fmt.Sprintf("not measured: %d samples are too few, let it run for longer", len(n.Samples))
		default:
			quarter := len(n.Samples) / 4
			early, late := median(n.Samples[quarter:2*quarter]), median(n.Samples[len(n.Samples)-quarter:])
			limit, note := max(memoryGrowthBytes, memoryGrowthLimit*early), ""
			if n.Samples[len(n.Samples)-1].AtSeconds < cachesFillFor && memoryFilledBytes-early > limit {
				limit, note = memoryFilledBytes-early, "caches fill, up to 1 GiB in all: only a run of an hour shows whether it stays flat"
			}
			t = atMost(t.Name, (late-early)/(1<<20), limit/(1<<20), "MiB")
			t.Note = join(fmt.Sprintf("median of the second quarter %.0f MiB, of the last %.0f MiB", early/(1<<20), late/(1<<20)), note)
		}
		targets = append(targets, t)
	}
	if len(targets) == 0 {
		targets = append(targets, Target{Name: "memory growth", Unit: "MiB", Limit: memoryGrowthBytes >> 20, Note: "not measured"})
	}
	return targets
}

func median(samples []MemorySample) float64 {
	values := make([]float64, len(samples))
	for i, s := range samples {
		values[i] = s.Bytes
	}
	slices.Sort(values)
	return values[len(values)/2]
}

// join joins two notes, of which either may be empty.
func join(a, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + "; " + b
}
