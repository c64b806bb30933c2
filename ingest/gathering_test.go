package ingest

import (
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/spacing"
)

// gateRun counts what has passed a gate, on the clock of a synctest bubble.
type gateRun struct {
	gate    gate
	crowded atomic.Bool
	active  atomic.Int64
	// takes is the time of a write behind the gate.
	takes time.Duration
	full  bool

	mu              sync.Mutex
	writes, delayed int
	longest         time.Duration
	moments         map[time.Time]bool // at which writes went on
	checks          []int              // how many claims shared each check of signatures at the gate
}

func newGateRun(crowded bool) *gateRun {
	r := &gateRun{moments: map[time.Time]bool{}, takes: 2 * time.Millisecond, full: crowded}
	r.gate.backlog.underWay, r.gate.backlog.full = r.active.Load, func() bool { return r.full }
	r.gate.strained = func() bool { return false }
	r.crowded.Store(crowded)
	r.gate.spacer.Policy = spacing.Processors(r.crowded.Load)
	r.gate.check = func(claims []*assertion.Assertion) []error {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.checks = append(r.checks, len(claims))
		return make([]error, len(claims))
	}
	return r
}

// write passes the gate, and then takes its time.
func (r *gateRun) write() {
	defer r.active.Add(-1)
	arrived := time.Now()
	if group := r.gate.arrive(r.active.Add(1) > 1); group != nil {
		_ = group.pass(new(assertion.Assertion)) // check refuses none
	}
	waited := time.Since(arrived)
	r.mu.Lock()
	r.writes, r.longest, r.moments[time.Now()] = r.writes+1, max(r.longest, waited), true
	if waited > 0 {
		r.delayed++
	}
	r.mu.Unlock()

	defer r.gate.backlog.noteEnd(time.Now())
	time.Sleep(r.takes)
}

// steadily sends writes whether or not the earlier ones were answered.
func (r *gateRun) steadily(every, length time.Duration) {
	var writers sync.WaitGroup
	for range length / every {
		writers.Go(r.write)
		time.Sleep(every)
	}
	writers.Wait()
}

// inTurn lets each of some clients wait for its answer before it writes again.
func (r *gateRun) inTurn(clients int, length time.Duration) {
	var writers sync.WaitGroup
	for range clients {
		writers.Go(func() {
			for end := time.Now().Add(length); time.Now().Before(end); {
				r.write()
			}
		})
		time.Sleep(100 * time.Microsecond)
	}
	writers.Wait()
}

func TestSteadyWritesOnACrowdedNodeGoInGroups(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newGateRun(true)
		r.steadily(time.Millisecond, 5*time.Second)
		if r.writes != 5000 || len(r.moments) > 600 || r.longest > r.gate.spacer.Policy.Interval {
			t.Errorf("%d writes went on at %d moments, after up to %v", r.writes, len(r.moments), r.longest)
		}
	})
}

func TestAStrainedNodeLeavesOutEveryOtherBeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newGateRun(true)
		r.gate.strained = func() bool { return true }
		r.steadily(time.Millisecond, 5*time.Second)
		if groups := len(r.checks); groups < 110 || groups > 125 || r.longest > 2*spacing.Beat {
			t.Errorf("the writes went on in %d groups, after up to %v", groups, r.longest)
		}
	})
}

func TestAGroupSharesAsFewChecksOfSignaturesAsItCan(t *testing.T) {
	for every, want := range map[time.Duration]struct{ checks, largest int }{
		time.Millisecond:      {50, 20},
		time.Millisecond / 10: {200, maxSharedClaims},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newGateRun(true)
			r.steadily(every, time.Second)
			// A claim that arrives just as the gate opens can fall into either group.
			if len(r.checks) > want.checks || slices.Max(r.checks) < want.largest || slices.Max(r.checks) > want.largest+1 {
				t.Errorf("claims that came every %v were checked in batches of %v", every, r.checks)
			}
		})
	}
}

func TestAGroupStopsWaitingForASlowClaim(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		g := &newGateRun(true).gate
		g.opensAt = time.Now().Add(time.Millisecond)
		group, slow := g.arrive(true), g.arrive(true)
		<-group.opened
		opened, quick := time.Now(), group.gathering()
		quick.Queued()
		quick.Queued() // which must not count for the other
		<-quick.Complete
		if waited := time.Since(opened); slow != group || waited != groupPatience {
			t.Errorf("the quick claim waited for %v", waited)
		}
		slow.gathering().Queued()
	})
}

func TestSomeWritesNeverWaitAtTheGate(t *testing.T) {
	for name, c := range map[string]struct {
		crowded bool
		load    func(*gateRun)
	}{
		"with processors to spare": {false, func(r *gateRun) { r.steadily(time.Millisecond, 3*time.Second) }},
		"a lone writer":            {true, func(r *gateRun) { r.inTurn(1, 3*time.Second) }},
		"few writes":               {true, func(r *gateRun) { r.steadily(5*time.Millisecond, 5*time.Second) }},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newGateRun(c.crowded)
			c.load(r)
			if r.delayed > 0 || r.writes < 1000 {
				t.Errorf("%s: %d of %d writes waited", name, r.delayed, r.writes)
			}
		})
	}
}

func TestClientsThatWaitForTheirAnswersKeepTheirRateAtTheGate(t *testing.T) {
	for _, clients := range []int{2, 4, 16} {
		synctest.Test(t, func(t *testing.T) {
			free, crowded := newGateRun(false), newGateRun(true)
			free.inTurn(clients, 10*time.Second)
			crowded.inTurn(clients, 10*time.Second)
			if crowded.writes < free.writes*97/100 {
				t.Errorf("%d clients wrote %d claims, and %d through an open gate", clients, crowded.writes, free.writes)
			}
		})
	}
}

func TestOnlyABacklogClosesTheGateBeforeTheNodeIsCrowded(t *testing.T) {
	for name, c := range map[string]struct {
		clients       int
		takes         time.Duration
		full, grouped bool
	}{
		"many slow writes on full processors": {2 * backlogWrites, backlogTime, true, true},
		"a distant leader":                    {2 * backlogWrites, backlogTime, false, false},
		"few writers":                         {backlogWrites - 1, backlogTime, true, false},
		"quick writes":                        {2 * backlogWrites, backlogTime - time.Millisecond, true, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newGateRun(false)
			r.takes, r.full = c.takes, c.full
			r.inTurn(c.clients, 3*time.Second)
			if c.grouped && r.delayed < r.writes/2 || !c.grouped && r.delayed > 0 {
				t.Errorf("%s: %d of %d writes waited", name, r.delayed, r.writes)
			}
		})
	}
}

func TestABacklogCostsClientsThatWaitAQuarterAtWorst(t *testing.T) {
	for _, takes := range []time.Duration{backlogTime + time.Millisecond, backlogTime + spacing.Beat + time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			free, gated := newGateRun(false), newGateRun(false)
			free.takes, gated.takes, gated.full = takes, takes, true
			gated.gate.strained = func() bool { return true }

			free.inTurn(2*backlogWrites, 10*time.Second)
			gated.inTurn(2*backlogWrites, 10*time.Second)
			if gated.writes < free.writes*3/4 {
				t.Errorf("with writes of %v, the clients wrote %d claims, and %d through an open gate", takes, gated.writes, free.writes)
			}
		})
	}
}

func TestTheGateOpensOnceTheNodeIsNoLongerCrowded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newGateRun(true)
		r.steadily(2*time.Millisecond/3, time.Second)
		r.crowded.Store(false)
		r.steadily(2*time.Millisecond/3, r.gate.spacer.Policy.Trial)
		before := r.delayed
		r.steadily(2*time.Millisecond/3, time.Second)
		if before == 0 || r.delayed > before {
			t.Errorf("%d writes waited at first, and %d more afterwards", before, r.delayed-before)
		}
	})
}
