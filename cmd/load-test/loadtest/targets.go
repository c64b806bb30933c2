package loadtest

import (
	"fmt"
	"slices"
	"strings"
)

// The bounds that scenarios must meet.
const (
	latencyLimitMS     = 200.0  // p99
	stallLimitMS       = 400.0  // without an acknowledgement
	failoverStallMS    = 1200.0 // the same while the leader is killed
	loadedReadLimitMS  = 50.0   // p99 of reads beside writes
	degradationLimit   = 2.0    // a latency under more load, divided by that under less
	leastReads         = 1000   // of one reader, and of all readers
	goodWindowsPercent = 99.0   // of the windows must have a p99 below latencyLimitMS
	heldRate           = 0.99   // of the rate that was asked
	keptUpRate         = 0.95   // of that rate; below it, a backlog grows for as long as the load lasts
	memoryGrowthLimit  = 0.15   // of the second quarter of the time, in the fourth
	memoryGrowthBytes  = 64 << 20
	memorySamplesLeast = 8
	cachesFillFor      = 55 * 60 // seconds in which a node that has just started may grow
	memoryFilledBytes  = 1 << 30 // to so much, with the settings that are the default
)

const nothingMeasured = "nothing was measured"

func below(name string, value, limit float64, unit string) Target {
	return Target{Name: name, Value: value, Limit: limit, Unit: unit, Below: true, Met: value < limit}
}

func atMost(name string, value, limit float64, unit string) Target {
	return Target{Name: name, Value: value, Limit: limit, Unit: unit, Met: value <= limit}
}

func atLeast(name string, value, limit float64, unit string) Target {
	return Target{Name: name, Value: value, Limit: limit, Unit: unit, AtLeast: true, Met: value >= limit}
}

// onlyReported returns a target that is shown but cannot fail the run.
func onlyReported(t Target) Target {
	t.Reported = true
	return t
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
	targets = append(targets, hidden, atLeast("claims acknowledged", float64(r.Verification.Acknowledged), 1, ""))
	for _, p := range r.Phases {
		for _, m := range p.measurements() {
			targets = append(targets, atMost(labelled(p, m, "failed requests"), float64(m.Failed), 0, ""))
		}
	}
	switch r.Scenario {
	case Concurrent:
		return append(targets, judgeConcurrent(r.Phases)...)
	case Contention:
		return append(targets, judgeContention(r.Phases)...)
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
				rate := atLeast("rate held", m.PerSecond, heldRate*m.AskedPerSecond, "/s")
				rate.Spread = m.rateSpread()
				targets = append(targets, rate)
			}
			worst := judgeLatency("p99 throughout", m.worstWindow(), m)
			worst.Note = join(worst.Note, fmt.Sprintf("the worst of %d windows of %g s", len(m.Series), m.WindowSeconds))
			targets = append(targets, judgeWindows(m), onlyReported(worst), atMost("longest time without an acknowledgement", m.LongestGapMS, stallLimitMS, "ms"))
		}
	}
	if r.Scenario == Sustained {
		targets = append(targets, judgeMemory(r.Memory)...)
	}
	return targets
}

// reportSpeed takes the targets of speed out of the verdict: those on a time, a ratio
// of times, a share of windows, or a rate. Counts of what went wrong, and memory, still decide.
func reportSpeed(targets []Target) {
	for i, t := range targets {
		targets[i].Reported = t.Reported || isOfSpeed(t)
	}
}

// withRatesReached returns the targets of a scenario. If the nodes fell behind its open loops, it gives the rates
// that they reached in place of the latencies, which then only measure how long the load lasted.
func withRatesReached(r *Result) []Target {
	var rates []Target
	for _, p := range r.Phases {
		for _, m := range p.measurements() {
			if m.Loop == LoopOpen && m.PerSecond < keptUpRate*m.AskedPerSecond {
				rate := atLeast(labelled(p, m, "rate reached"), m.PerSecond, m.AskedPerSecond, "/s")
				rate.Note = "the nodes cannot keep the rate, so no latency is given"
				rates = append(rates, rate)
			}
		}
	}
	if len(rates) == 0 {
		return r.Targets
	}

	others := slices.DeleteFunc(slices.Clone(r.Targets), isOfSpeed)
	return append(others, rates...)
}

func isOfSpeed(t Target) bool { return slices.Contains([]string{"ms", "x", "%", "/s"}, t.Unit) }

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
	t.Spread = m.p99Spread()
	if m.Operations == 0 {
		t.Met, t.Note = false, nothingMeasured
	}
	return t
}

// goodWindows counts the windows whose p99 is within the limit. A window in which no operation
// ended is not one of them.
func goodWindows(series []Window) (good int) {
	for _, w := range series {
		if w.P99 > 0 && w.P99 < latencyLimitMS {
			good++
		}
	}
	return good
}

func judgeWindows(m *Measurement) Target {
	good := goodWindows(m.Series)
	percent := float64(100*good) / float64(max(len(m.Series), 1))
	t := atLeast(fmt.Sprintf("share of windows with a p99 below %g ms", latencyLimitMS), percent, goodWindowsPercent, "%")
	t.Note = fmt.Sprintf("%d of %d windows of %g s", good, len(m.Series), m.WindowSeconds)
	return t
}

// judgeConcurrent judges reads and writes that run together. The ratios of the p99s are only
// reported, because they rise when a node gets faster at either load alone.
func judgeConcurrent(phases []*Phase) []Target {
	readsAlone, _ := latenciesIn(phases, readersAlone)
	_, writesAlone := latenciesIn(phases, writersAlone)
	reads, writes := latenciesIn(phases, bothLoads)
	return []Target{
		judgeRatio("read median under both loads / alone", reads.medians, readsAlone.medians),
		judgeRounds("read p99 under both loads", reads.p99s, loadedReadLimitMS),
		judgeRounds("write p99 under both loads", writes.p99s, latencyLimitMS),
		onlyReported(judgeRatio("read p99 under both loads / alone", reads.p99s, readsAlone.p99s)),
		onlyReported(judgeRatio("write p99 under both loads / alone", writes.p99s, writesAlone.p99s)),
		onlyReported(judgeRatio("write median under both loads / alone", writes.medians, writesAlone.medians)),
	}
}

// judgeReaders compares all readers with one reader.
func judgeReaders(phases []*Phase) []Target {
	one, _ := latenciesIn(phases, oneReader)
	all, _ := latenciesIn(phases, allReaders)
	targets := []Target{
		atLeast("number of reads by one reader", float64(one.operations), leastReads, ""),
		atLeast("number of reads by all readers", float64(all.operations), leastReads, ""),
	}
	for i, t := range targets {
		if !t.Met {
			targets[i].Note = "too few for a p99: raise --duration or --rounds"
		}
	}
	return append(targets, judgeRatio("read p99 of all readers / one reader", all.p99s, one.p99s))
}

// judgeContention compares all readers with one that sends as many reads. Both sides must hold the rate: a lone
// reader that falls behind waits for itself, which would flatter the ratio.
func judgeContention(phases []*Phase) []Target {
	one, _ := latenciesIn(phases, oneReader)
	all, _ := latenciesIn(phases, allReaders)
	unpaused, _ := latenciesIn(phases, unpausedReaders)
	return append(judgeReaders(phases),
		judgeRates("rate held by one reader", one.rates, heldRate*one.asked),
		judgeRates("rate held by all readers", all.rates, heldRate*all.asked),
		onlyReported(judgeRounds("read p99 of one reader", one.p99s, latencyLimitMS)),
		onlyReported(judgeRounds("read p99 of all readers", all.p99s, latencyLimitMS)),
		onlyReported(judgeRates("rate without pauses", unpaused.rates, all.asked)),
		onlyReported(judgeRounds("read median without pauses", unpaused.medians, latencyLimitMS)),
		onlyReported(judgeRounds("read p99 without pauses", unpaused.p99s, latencyLimitMS)),
	)
}

// judgeRates holds the median of the rounds' rates to a lower limit.
func judgeRates(name string, rates []float64, limit float64) Target {
	if !everyRoundMeasured(rates) {
		return Target{Name: name, Limit: limit, Unit: "/s", AtLeast: true, Note: nothingMeasured}
	}

	t := atLeast(name, Median(rates), limit, "/s")
	t.Spread = spreadOf(rates, "rounds")
	return t
}

// latencies has one median and one p99 of a load for each round, in milliseconds. Both are 0 for a
// round in which no operation succeeded.
type latencies struct {
	medians, p99s []float64
	operations    uint64 // in all rounds
	// rates are the operations a second of each round, and asked is how many were due.
	rates []float64
	asked float64
}

func (l *latencies) add(m *Measurement) {
	if m == nil {
		return
	}
	p50, p99 := m.P50, m.P99
	if m.Operations == 0 {
		p50, p99 = 0, 0
	}
	l.medians = append(l.medians, p50)
	l.p99s = append(l.p99s, p99)
	l.operations += m.Operations
	l.rates, l.asked = append(l.rates, m.PerSecond), m.AskedPerSecond
}

// latenciesIn collects the latencies of one phase from all rounds.
func latenciesIn(phases []*Phase, wanted phasePlan) (reads, writes latencies) {
	for _, p := range phases {
		if strings.HasPrefix(p.Name, wanted.name) {
			reads.add(p.Reads)
			writes.add(p.Writes)
		}
	}
	return reads, writes
}

func everyRoundMeasured(ms []float64) bool { return len(ms) > 0 && slices.Min(ms) > 0 }

// judgeRounds holds the median of the rounds' latencies to a limit.
func judgeRounds(name string, ms []float64, limit float64) Target {
	if !everyRoundMeasured(ms) {
		return Target{Name: name, Limit: limit, Unit: "ms", Below: true, Note: nothingMeasured}
	}
	t := below(name, Median(ms), limit, "ms")
	t.Spread = spreadOf(ms, "rounds")
	if len(ms) > 1 {
		t.Note = fmt.Sprintf("the median of %.3g", ms)
	}
	return t
}

// judgeRatio divides the median of the rounds' latencies under more load by that under less.
func judgeRatio(name string, more, less []float64) Target {
	if !everyRoundMeasured(more) || !everyRoundMeasured(less) {
		return Target{Name: name, Limit: degradationLimit, Unit: "x", Below: true, Note: nothingMeasured}
	}
	t := below(name, Median(more)/Median(less), degradationLimit, "x")
	t.Spread = ratioSpread(more, less)
	t.Note = fmt.Sprintf("%.3g ms over %.3g ms", Median(more), Median(less))
	if len(more) > 1 {
		t.Note += fmt.Sprintf(", the medians of %.3g and of %.3g", more, less)
	}
	return t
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
