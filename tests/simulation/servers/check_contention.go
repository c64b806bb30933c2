package servers

import (
	"context"
	"os"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/tests/testkit/contention"
)

// contendEvery is the time between the steps of the competitors, who all take theirs at the same instant.
const contendEvery = 1500 * time.Millisecond

// What the competitors count in the journal.
const (
	conditionalWrites    = "conditional writes: stored"
	conditionalConflicts = "conditional writes: in conflict"
)

// contend lets three clients compete by conditional writes until over is closed.
func (s *simulation) contend(ctx context.Context, over <-chan struct{}) {
	var all sync.WaitGroup
	for _, name := range []string{"cat", "dan", "eve"} {
		competitor, err := contention.NewClient(name, s.sdk(rootSecret, s.machines...), s.contended)
		must(err)
		all.Go(func() { s.compete(ctx, competitor, over) })
	}
	all.Wait()
}

// checkContention judges the history of the conditional writes.
func (s *simulation) checkContention() {
	writes, conflicts, unknowns := s.contended.Counts()
	for what, n := range map[string]int{conditionalWrites: writes, conditionalConflicts: conflicts, "conditional writes: unknown": unknowns} {
		for range n {
			s.count(what)
		}
	}

	var feed []v1.Event
	read := s.eventually(patience, func() (err error) {
		feed, err = s.feed()
		return err
	})
	if !read {
		return
	}

	erasures := erasuresIn(feed)
	if err := s.contended.Check(time.Minute, erasures...); err != nil {
		must(s.contended.Write(os.Stdout))
		s.failf("conditional writes: %v; the erasures are %v", err, erasures)
	}
}

// erasuresIn returns each part of each erasure in a feed. Servers and clients share the simulated clock.
func erasuresIn(feed []v1.Event) (erasures []contention.Erasure) {
	for _, event := range feed {
		if event.Erasure == nil {
			continue
		}

		position, err := v1.ParsePosition(event.Position)
		must(err)
		erasures = append(erasures, contention.Erasure{Index: position.Index, NotBefore: time.Unix(int64(event.CommittedAt), 0)})
	}
	return erasures
}

func (s *simulation) compete(ctx context.Context, competitor *contention.Client, over <-chan struct{}) {
	for {
		select {
		case <-over:
			return
		case <-time.After(time.Until(time.Now().Truncate(contendEvery).Add(contendEvery))):
		}

		step, cancel := context.WithTimeout(ctx, 4*contendEvery)
		err := competitor.Step(step)
		cancel()
		if err != nil {
			s.failf("a conditional write, or its read, is refused: %v", err)
		}
	}
}
