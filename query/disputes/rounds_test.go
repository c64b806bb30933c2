package disputes_test

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// Each of the flats gets a dispute, beside those that a fixture begins with.
const flats, givenDisputes = 10, 1

// offerAll has a source state its own rent for each flat.
func (f *fixture) offerAll(source int) {
	for flat := range flats {
		f.Write(querytest.Rent(fmt.Sprint("flat ", flat), float64(100*source), fmt.Sprint("site ", source), now))
	}
}

func TestARoundEndsAlthoughWritesGoOn(t *testing.T) {
	f := newFixture(t)
	f.offerAll(1)
	for f.advance() {
	}

	f.offerAll(2)
	steps, source := 1, 3
	for ; f.advanceBy(2); steps++ {
		if steps > 2*flats {
			t.Fatalf("the round has not ended after %d steps", steps)
		}
		f.Write(querytest.Rent("flat 0", float64(100*source), fmt.Sprint("site ", source), now))
		source++
	}

	if steps < flats/2 {
		t.Errorf("the round ended after %d steps, before its questions were resolved", steps)
	}
	if listed := f.disputes(disputes.ConflictsRequest{}); len(listed) != flats+givenDisputes {
		t.Errorf("a read finds the disputes %q", listed)
	}
}

// advanceBy works on the list for some small steps, and reports whether more remains in the round.
func (f *fixture) advanceBy(steps int) bool {
	f.Helper()
	_, more, err := f.tracker.AdvanceDisputes(f.Context(), f.Options.At, func() bool {
		steps--
		return steps <= 0
	})
	if err != nil {
		f.Fatal(err)
	}
	return more
}

func TestTheBackgroundWorkMakesWayForARead(t *testing.T) {
	f := newFixture(t)
	f.offerAll(1)
	f.offerAll(2)

	r, err := f.Engine.Reader(t.Context(), f.Options)
	if err != nil {
		t.Fatal(err)
	}
	defer r.View.Close()

	total := make(chan int)
	read := func() {
		page, err := f.tracker.Conflicts(r, disputes.ConflictsRequest{Limit: flats})
		if err != nil {
			t.Error(err)
		}
		total <- page.Total
	}

	steps := 0
	_, more, err := f.tracker.AdvanceDisputes(t.Context(), f.Options.At, func() bool {
		steps++
		if steps == 1 {
			go read()
			wait.For(t, "the read to wait", f.tracker.IsAwaited)
		}
		return false
	})

	if got := <-total; err != nil || !more || steps != 1 || got != flats+givenDisputes {
		t.Errorf("after %d steps, more is %t and the read finds %d disputes: %v", steps, more, got, err)
	}
}
