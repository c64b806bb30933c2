package servers

import (
	"context"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/contention"
)

// simulation is the run of one seed.
type simulation struct {
	*cluster

	random  *rand.Rand // for the faults and the checks; each user has their own
	users   []*user
	watches []*watch
	markers []assertion.Hash // the claims that faults have written
	// contended is the history of the conditional writes.
	contended *contention.History
	// lastReading is the value that the meter has set last.
	lastReading int
}

// simulate runs a plan in the working directory.
func simulate(t *testing.T, p plan, serve Serve) {
	s := &simulation{cluster: newCluster(journal{t}, p, serve), random: rand.New(rand.NewPCG(p.seed, 1))}
	s.notef("%v", p)
	s.start(s.machines...)
	defer s.close()
	if !s.awaitHealthy() {
		return
	}

	var background sync.WaitGroup
	defer background.Wait()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	s.users = newUsers(s.cluster)
	s.contended = contention.NewHistory()
	s.watches = []*watch{{resumeEvery: time.Hour}, {resumeEvery: 3 * time.Second}}
	for _, w := range s.watches {
		background.Go(func() { w.follow(ctx, s.cluster) })
	}
	for _, m := range s.machines {
		background.Go(func() { s.checkResponsive(ctx, m) })
	}
	background.Go(func() { s.checkTraffic(ctx) })

	if p.expiry {
		s.setExpiry(ctx)
	}
	s.work(ctx)
	s.check(ctx)
}

// work lets the users work until all faults have come and gone.
func (s *simulation) work(ctx context.Context) {
	s.transport.lossy.Store(true)
	defer s.transport.lossy.Store(false)

	over := make(chan struct{})
	var working sync.WaitGroup
	for _, u := range s.users {
		working.Go(func() { u.work(ctx, over) })
	}
	working.Go(func() { s.contend(ctx, over) })
	if s.plan.expiry {
		working.Go(func() { s.meter(ctx, over) })
	}

	for _, f := range s.plan.faults {
		time.Sleep(upTo(s.random, 2*time.Second))
		s.inject(ctx, f)
	}
	close(over)
	working.Wait()
}

// check examines the cluster while there are no faults and nobody writes.
func (s *simulation) check(ctx context.Context) {
	s.notef("CHECK")
	if !s.awaitReady() {
		return
	}
	s.checkContention()
	s.checkErasures(ctx)
	if s.plan.expiry {
		s.checkExpiry()
	}

	rebuilt := oneOf(s.random, s.machines...)
	s.stop(rebuilt)
	rebuilt.removeDerivedFiles()
	s.start(rebuilt)
	if !s.awaitReady() {
		return
	}

	s.checkStored(rebuilt, s.markers)
	s.checkNodesAgree(rebuilt)
	s.checkPresentBecomesPast()
	for _, u := range s.users {
		u.checkWrites()
		u.checkPast()
		u.checkBackups(ctx)
	}
	s.checkWatches()
}
