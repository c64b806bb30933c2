package spacing

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

const (
	us = time.Microsecond
	ms = time.Millisecond
)

// model is a group commit on a simulated clock.
type model struct {
	spacer *Spacer       // nil for one that never waits
	commit time.Duration // the mean time of a commit
	coarse bool          // timers fire after whole milliseconds, as in an idle Go program
	random *rand.Rand
	now    time.Duration
}

func newModel(commit time.Duration, coarse bool) *model {
	return &model{spacer: &Spacer{Policy: Syncs}, commit: commit, coarse: coarse, random: rand.New(rand.NewPCG(1, 2))}
}

type outcome struct {
	writes, commits, waits int
}

// around is within a half of a mean, and once in fifty times four times as long.
func (m *model) around(mean time.Duration) time.Duration {
	if m.random.IntN(50) == 0 {
		return 4 * mean
	}
	return time.Duration((0.5 + m.random.Float64()) * float64(mean))
}

// run commits the writes that arrive at the sorted times. If think is not 0, each client sends
// its next write about that long after its answer.
func (m *model) run(t *testing.T, arrivals []time.Duration, think, length time.Duration) (o outcome) {
	t.Helper()
	epoch := time.Unix(1_700_000_000, 0)
	for end := m.now + length; len(arrivals) > 0 && m.now < end; {
		began := max(m.now, arrivals[0])
		size, _ := slices.BinarySearch(arrivals, began+1)
		arrivals = arrivals[size:]
		m.now = began + m.around(m.commit)
		overlapped := size > 1 || len(arrivals) > 0 && arrivals[0] <= m.now
		o.writes += size
		o.commits++
		if think > 0 {
			for range size {
				arrivals = append(arrivals, m.now+m.around(think))
			}
			slices.Sort(arrivals)
		}
		if m.spacer == nil {
			continue
		}
		due := m.spacer.Next(Commit{Began: epoch.Add(began), Claims: size, Overlapped: overlapped})
		if due.Sub(epoch.Add(began)) > m.spacer.Policy.Interval {
			t.Fatalf("a commit is due %v after the one before it", due.Sub(epoch.Add(began)))
		}
		if !due.After(epoch.Add(m.now)) {
			continue
		}
		wait := due.Sub(epoch) - m.now
		if m.coarse {
			wait = wait.Truncate(ms) + ms
		}
		m.now += wait
		o.waits++
	}
	return o
}

func (m *model) closedLoop(t *testing.T, clients int, think, length time.Duration) outcome {
	t.Helper()
	return m.run(t, slices.Repeat([]time.Duration{m.now}, clients), think, length)
}

// openLoop sends writes at a rate, either at random times or by a schedule that each misses a little.
func (m *model) openLoop(t *testing.T, perSecond int, scheduled bool, length time.Duration) outcome {
	t.Helper()
	arrivals := make([]time.Duration, int(length.Seconds()*float64(perSecond)))
	for i := range arrivals {
		if scheduled {
			arrivals[i] = m.now + time.Duration(i)*time.Second/time.Duration(perSecond) + m.around(300*us)
		} else {
			arrivals[i] = m.now + time.Duration(m.random.Int64N(int64(length)))
		}
	}
	slices.Sort(arrivals)
	return m.run(t, arrivals, 0, length)
}

func TestSteadyWritesAreGrouped(t *testing.T) {
	const length = 30 * time.Second
	for _, commit := range []time.Duration{250 * us, 500 * us, 900 * us} {
		for _, coarse := range []bool{false, true} {
			for _, scheduled := range []bool{false, true} {
				o := newModel(commit, coarse).openLoop(t, 1000, scheduled, length)
				between := length / time.Duration(o.commits)
				if between < 1750*us || between > 2600*us {
					t.Errorf("commits of %v, coarse timers %t, scheduled writes %t: %v between commits", commit, coarse, scheduled, between)
				}
			}
		}
	}
}

func TestSomeLoadsNeverWait(t *testing.T) {
	const length = 10 * time.Second
	for name, load := range map[string]func(*model) outcome{
		"a fast lone writer": func(m *model) outcome { return m.closedLoop(t, 1, 50*us, length) },
		"a slow lone writer": func(m *model) outcome { return m.closedLoop(t, 1, 700*us, length) },
		"many clients":       func(m *model) outcome { return m.closedLoop(t, 64, 2*ms, length) },
		"few writes":         func(m *model) outcome { return m.openLoop(t, 300, false, length) },
		"very many writes":   func(m *model) outcome { return m.openLoop(t, 10_000, false, length) },
		"a slow disk": func(m *model) outcome {
			m.commit = 2 * ms
			return m.openLoop(t, 1000, true, length)
		},
	} {
		if o := load(newModel(300*us, true)); o.waits > 0 {
			t.Errorf("%s: %d of %d commits were followed by a wait", name, o.waits, o.commits)
		}
	}
}

func TestClientsThatWaitForTheirAnswersKeepTheirRate(t *testing.T) {
	const length = 10 * time.Second
	for _, clients := range []int{2, 3, 4, 8, 16} {
		for _, commit := range []time.Duration{200 * us, 600 * us, 1200 * us} {
			for _, think := range []time.Duration{100 * us, 400 * us, 1500 * us, 4 * ms} {
				t.Run(fmt.Sprintf("%d clients, commit %v, think %v", clients, commit, think), func(t *testing.T) {
					plain := newModel(commit, true)
					plain.spacer = nil
					want := plain.closedLoop(t, clients, think, length)
					got := newModel(commit, true).closedLoop(t, clients, think, length)
					least := 0.98
					if think > ms { // a small loss of such clients looks like chance
						least = 0.95
					}
					if float64(got.writes) < least*float64(want.writes) {
						t.Errorf("%d writes, and %d without spacing", got.writes, want.writes)
					}
				})
			}
		}
	}
}

func TestAChangeOfTheLoadIsNoticed(t *testing.T) {
	spaced := func() *model {
		m := newModel(400*us, true)
		if o := m.openLoop(t, 1000, true, time.Second); o.waits < 300 {
			t.Fatalf("only %d commits of the first second were followed by a wait", o.waits)
		}
		return m
	}
	if o := spaced().closedLoop(t, 1, 100*us, 10*time.Second); o.waits > mostAlone {
		t.Errorf("the last writer waited %d times", o.waits)
	}

	m := spaced()
	m.now += time.Second
	if o := m.closedLoop(t, 1, 100*us, time.Second); o.waits > 0 {
		t.Errorf("a lone writer after a pause waited %d times", o.waits)
	}

	m = spaced()
	m.closedLoop(t, 4, 100*us, Syncs.Trial)
	if o := m.closedLoop(t, 4, 100*us, 5*time.Second); o.waits > o.commits/100 {
		t.Errorf("clients that took over waited after %d of %d commits", o.waits, o.commits)
	}

	m = newModel(400*us, true)
	m.closedLoop(t, 2, 100*us, 20*time.Second)
	m.now += time.Second
	if o := m.openLoop(t, 1000, true, time.Second); o.waits < 300 {
		t.Errorf("after failed trials and a pause, only %d commits were followed by a wait", o.waits)
	}
}

func TestSlackCarriesATrialOverAStall(t *testing.T) {
	for slack, wantSpaced := range map[time.Duration]bool{0: false, 40 * ms: true} {
		s := Spacer{Policy: Processors(nil)}
		s.Policy.Slack = slack
		now := time.Unix(1_700_000_000, 0)
		for s.Next(Commit{Began: now, Claims: 1, Overlapped: true}).IsZero() {
			now = now.Add(ms)
		}
		if due := s.Next(Commit{Began: now.Add(60 * ms), Claims: 20, Overlapped: true}); due.IsZero() == wantSpaced {
			t.Errorf("with a slack of %v, the next commit is due at %v", slack, due)
		}
	}
}

func TestNoTrialBeginsUnlessItIsWanted(t *testing.T) {
	for _, wanted := range []bool{false, true} {
		m := newModel(300*us, false)
		m.spacer.Policy.Wanted = func() bool { return wanted }
		if o := m.openLoop(t, 1000, false, 3*time.Second); (o.waits > 0) != wanted {
			t.Errorf("wanted: %t, and %d of %d commits were followed by a wait", wanted, o.waits, o.commits)
		}
	}
}

// gate feeds a Spacer of Processors with the commits of a gate, on a simulated clock.
type gate struct {
	Spacer
	now, due             time.Time
	backlogged, strained bool
}

func newGate(wanted func() bool) *gate {
	return &gate{Spacer: Spacer{Policy: Processors(wanted)}, now: time.Unix(1_700_000_000, 7_000_000)}
}

// write lets a claim arrive at each interval, and returns for how long the gate was open.
func (g *gate) write(every, length time.Duration) (open time.Duration) {
	for end := g.now.Add(length); g.now.Before(end); {
		claims := 1
		if g.due.After(g.now) {
			claims = int(g.due.UnixNano()/int64(every) - g.now.UnixNano()/int64(every))
			g.now = g.due
		} else {
			g.now = g.now.Add(every)
			open += every
		}
		g.due = g.Next(Commit{Began: g.now, Claims: claims, Overlapped: true, Backlogged: g.backlogged, Strained: g.strained})
	}
	return open
}

// stall lets time pass, whose claims never arrive.
func (g *gate) stall(length time.Duration) {
	g.now = g.now.Add(length)
	g.due = g.Next(Commit{Began: g.now, Claims: 1, Overlapped: true, Backlogged: g.backlogged})
}

// provenGate has had one successful trial with a claim every 2 ms, and is a second into the next.
func provenGate(t *testing.T) *gate {
	g := newGate(nil)
	if open := g.write(2*ms, g.Policy.Trial+1500*ms); open > 600*ms {
		t.Fatalf("the gate was open for %v", open)
	}
	return g
}

func TestAStallDoesNotEndSpacingThatHasSucceeded(t *testing.T) {
	for name, trouble := range map[string]func(*gate) (open time.Duration){
		"a short stall": func(g *gate) time.Duration { g.stall(150 * ms); return 0 },
		"a long stall":  func(g *gate) time.Duration { g.stall(900 * ms); return 0 },
		"a backlog":     func(g *gate) time.Duration { return g.write(10*ms, 900*ms) + g.write(ms, 720*ms) },
		"a stall every few seconds": func(g *gate) (open time.Duration) {
			for range 5 {
				g.stall(500 * ms)
				open += g.write(2*ms, 2*time.Second)
			}
			return open
		},
	} {
		g := provenGate(t)
		if open := trouble(g) + g.write(2*ms, 20*time.Second); open > 0 {
			t.Errorf("%s opened the gate for %v", name, open)
		}
	}
}

func TestABacklogIsSpacedAndCountsForNothing(t *testing.T) {
	for name, since := range map[string]time.Duration{"an observation": 100 * ms, "a first trial": 2 * time.Second, "a later one": 15 * time.Second} {
		g, undisturbed := newGate(nil), newGate(nil)
		g.write(2*ms, since)
		undisturbed.write(2*ms, since)

		g.backlogged = true
		g.stall(2 * time.Second)
		if open := g.write(10*ms, 5*time.Second); open > 0 {
			t.Errorf("in %s, the gate was open for %v of the backlog", name, open)
		}

		g.backlogged = false
		if open, want := g.write(2*ms, 30*time.Second), undisturbed.write(2*ms, 30*time.Second); open != want {
			t.Errorf("in %s, the gate was open for %v after the backlog, and for %v without one", name, open, want)
		}
	}
}

func TestALoadThatEndsInABacklogDelaysNoLaterWriter(t *testing.T) {
	g := provenGate(t)
	g.backlogged = true
	g.write(2*ms, time.Second)

	g.backlogged = false
	g.stall(time.Hour)
	if !g.due.IsZero() {
		t.Error("the next write has to wait")
	}
}

func TestAShortfallThatLastsEndsSpacing(t *testing.T) {
	g := provenGate(t)
	if open := g.write(10*ms, 5*time.Second); open < 3700*ms {
		t.Errorf("with a fifth of the writes, the gate was open for %v of 5 s", open)
	}

	g = provenGate(t)
	g.stall(g.Policy.Stall + ms)
	if !g.due.IsZero() {
		t.Error("the first write after a long pause is taken for the same load")
	}
}

func TestASlightShortfallTakesTheSuccessBack(t *testing.T) {
	g := provenGate(t)
	if open := g.write(2200*us, g.Policy.Trial); open == 0 || g.toleratedStall() > 0 {
		t.Errorf("after a trial with a tenth fewer writes, the gate was open for %v and tolerates %v", open, g.toleratedStall())
	}
}

func TestAFullNodeKeepsSpacingWhenOtherNodesTakeSomeOfItsWrites(t *testing.T) {
	for name, c := range map[string]struct {
		strained bool
		every    time.Duration
		keeps    bool
	}{
		"a fifth fewer":               {true, 2500 * us, true},
		"half as many":                {true, 4 * ms, false},
		"a fifth fewer, and relieved": {false, 2500 * us, false},
	} {
		g := newGate(nil)
		g.strained = true
		g.write(2*ms, 600*ms)

		g.strained = c.strained
		if open := g.write(c.every, 30*time.Second); (open == 0) != c.keeps {
			t.Errorf("%s: the gate was open for %v", name, open)
		}
	}
}

func TestAFirstTrialEndsAtOnceIfWritesFallShort(t *testing.T) {
	g := newGate(nil)
	g.write(2*ms, 600*ms)
	if open := g.write(10*ms, time.Second); open < 800*ms {
		t.Errorf("the gate was open for %v of a second", open)
	}
}

func TestATrialIsRenewedOnlyWhileTheLoadStaysTheSame(t *testing.T) {
	const observation = leastObserved * 2 * ms
	if open := provenGate(t).write(2*ms, time.Minute); open != observation {
		t.Errorf("a steady load was observed for %v in a minute, want %v", open, observation)
	}

	g := provenGate(t)
	if open := g.write(ms, g.Policy.Trial); open == 0 {
		t.Error("twice the rate was not observed after the trial")
	}

	g = provenGate(t)
	g.Policy.Wanted = func() bool { return false }
	if open := g.write(2*ms, 2*g.Policy.Trial); open < g.Policy.Trial {
		t.Errorf("when it was no longer wanted, the gate was open for %v", open)
	}
}

func TestGatesOpenOnTheSameBeat(t *testing.T) {
	for _, offset := range []time.Duration{0, 3 * ms, 19 * ms} {
		g := newGate(nil)
		g.now = g.now.Add(offset)
		g.write(2*ms, time.Second)
		g.stall(offset) // as a timer that is late

		if !g.due.Equal(g.now.Truncate(Beat).Add(Beat)) {
			t.Errorf("at %v, the next commit is due at %v", g.now, g.due)
		}
	}
}
