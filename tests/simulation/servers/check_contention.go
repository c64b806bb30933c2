package servers

import (
	"context"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/contention"
)

// contendEvery is the time between the steps of the competitors, who all take theirs at the same instant.
const contendEvery = 1500 * time.Millisecond

// What the competitors count in the journal.
const (
	conditionalWrites    = "conditional writes: stored"
	conditionalConflicts = "conditional writes: in conflict"
)

// contend lets three clients compete by conditional writes until over is closed, and then judges their history.
func (s *simulation) contend(ctx context.Context, over <-chan struct{}) {
	erases := slices.ContainsFunc(s.plan.actions, func(a action) bool { return strings.HasPrefix(a.name, "erase") })
	history := contention.NewHistory(erases)

	var all sync.WaitGroup
	for _, name := range []string{"cat", "dan", "eve"} {
		competitor, err := contention.NewClient(name, s.sdk(rootSecret, s.machines...), history)
		must(err)
		all.Go(func() { s.compete(ctx, competitor, over) })
	}
	all.Wait()

	writes, conflicts, unknowns := history.Counts()
	for what, n := range map[string]int{conditionalWrites: writes, conditionalConflicts: conflicts, "conditional writes: unknown": unknowns} {
		for range n {
			s.count(what)
		}
	}
	if err := history.Check(time.Minute); err != nil {
		must(history.Write(os.Stdout))
		s.failf("conditional writes: %v", err)
	}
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
