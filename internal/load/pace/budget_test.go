package pace

import (
	"context"
	"errors"
	"math"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

// clients use a node at rates a second, until a time if that is given.
type clients struct {
	reads, writes, claims float64
	pending               uint64
	loading, heavy, busy  bool
	until                 time.Duration
}

// budget returns a Budget that has had time to notice the clients.
func (c clients) budget(processors int) *Budget {
	began := time.Now().Add(LookEvery)
	b := NewBudget(func() Load {
		since := time.Since(began) + LookEvery
		if c.until > 0 {
			since = min(since, c.until+LookEvery)
		}
		count := func(rate float64) uint64 { return uint64(math.Round(rate * since.Seconds())) }
		return Load{Reads: count(c.reads), Writes: count(c.writes), Claims: count(c.claims), Pending: c.pending, Loading: c.loading, Heavy: c.heavy}
	})
	b.busy, b.processors = func() bool { return c.busy }, func() int { return processors }
	b.look()
	time.Sleep(LookEvery)
	return b
}

// work takes small steps for some time, and returns for how long it has worked, and its longest run.
func work(t *testing.T, w *Worker, lasts time.Duration) (worked, longest time.Duration) {
	const piece = 50 * time.Microsecond
	var run time.Duration
	for end := time.Now().Add(lasts); time.Now().Before(end); {
		time.Sleep(piece)
		worked, run = worked+piece, run+piece
		longest = max(longest, run)
		before := w.Paused
		if err := w.Step(t.Context()); err != nil {
			t.Error(err)
		}
		if w.Paused > before {
			run = 0
		}
	}
	return worked, longest
}

func TestWorkersGetLeastWhileALastingStreamFillsTheProcessors(t *testing.T) {
	for name, c := range map[string]struct {
		clients
		since         time.Duration
		full, awaited bool
		want          float64 // in processors
	}{
		"a lasting stream":   {clients{writes: 1000, busy: true}, 2 * lasting, true, false, 2 * leastShare},
		"with time to spare": {clients{writes: 1000, busy: true}, 2 * lasting, false, false, 2 * scarceShare},
		"a burst":            {clients{writes: 1000, busy: true}, time.Second, true, false, 2 * scarceShare},
		"reads":              {clients{reads: 1000, busy: true}, 2 * lasting, true, false, 2 * scarceShare},
		"a request waits":    {clients{writes: 1000, busy: true}, 2 * lasting, true, true, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			b := c.budget(2)
			var full atomic.Bool
			full.Store(c.full)
			b.full = full.Load
			w := b.Worker(Search, func() bool { return c.awaited })

			work(t, w, c.since)
			if worked, _ := work(t, w, time.Second); math.Abs(worked.Seconds()/c.want-1) > 0.05 {
				t.Errorf("%s: the worker got %v of a second, want %.3f s", name, worked, c.want)
			}
			if want := c.full && c.writes > 0 && c.since > lasting; b.Strained() != want || b.Full() != c.full {
				t.Errorf("%s: strained is %t, and full %t", name, b.Strained(), b.Full())
			}

			full.Store(false)
			work(t, w, lasting+time.Second)
			if b.Strained() {
				t.Errorf("%s: the strain has not ended", name)
			}
		})
	}
}

func TestAllWorkersTogetherGetOneShare(t *testing.T) {
	for name, c := range map[string]struct {
		clients
		processors, workers int
		awaited             bool
		want                float64 // in processors
	}{
		"no clients":                 {clients{busy: true}, 2, 2, false, 2},
		"too few clients to notice":  {clients{reads: 50, writes: 40, busy: true}, 2, 1, false, 1},
		"just enough of them":        {clients{reads: 60, writes: 40, busy: true}, 2, 1, false, 0.125},
		"processors to spare":        {clients{reads: 1000}, 2, 1, false, 0.5},
		"three workers beside reads": {clients{reads: 1000}, 2, 3, false, 0.5},
		"a busy node":                {clients{writes: 1000, busy: true}, 2, 3, false, 0.125},
		"a load without new claims":  {clients{loading: true, busy: true}, 2, 1, false, 0.125},
		"a large busy node":          {clients{writes: 1000, busy: true}, 8, 3, false, 0.5},
		"a request waits":            {clients{writes: 1000, busy: true}, 2, 1, true, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			b := c.budget(c.processors)
			b.look() // or else one worker does, and the others go on unpaced until it has finished
			var workers sync.WaitGroup
			for range c.workers {
				workers.Go(func() {
					worked, longest := work(t, b.Worker(Search, func() bool { return c.awaited }), time.Second)
					if each := c.want / float64(c.workers); math.Abs(worked.Seconds()/each-1) > 0.05 {
						t.Errorf("%s: a worker got %v of a second, want %.3f s", name, worked, each)
					}
					if c.want < 1 && longest > workSlice {
						t.Errorf("%s: a worker ran for %v without a pause", name, longest)
					}
				})
			}
			workers.Wait()
		})
	}
}

func TestAWorkerThatWasStuckCostsTheOthersLittle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := clients{writes: 1000, busy: true}.budget(2)
		var stuck sync.WaitGroup
		stuck.Go(func() {
			w := b.Worker(Search, nil)
			time.Sleep(time.Second)
			if err := w.Step(t.Context()); err != nil {
				t.Error(err)
			}
		})
		if worked, _ := work(t, b.Worker(Disputes, nil), 2*time.Second); worked < 2*time.Second/8-3*workSlice {
			t.Errorf("the other worker got %v of two seconds", worked)
		}
		stuck.Wait()
	})
}

func TestWorkWithADeadlinePausesAfterIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const turn, piece = 25 * time.Millisecond, 8 * time.Millisecond
		b, began := clients{writes: 1000, busy: true}.budget(2), time.Now()
		w := b.Worker(Disputes, nil)
		for time.Sleep(piece); w.StepUntil(t.Context(), began.Add(turn)); {
			time.Sleep(piece)
		}
		held := time.Since(began)
		w.Rest()
		if held != piece || time.Since(began) != 8*piece {
			t.Errorf("it held its turn for %v, and went on after %v", held, time.Since(began))
		}
	})
}

func TestHowLongWorkIsPostponed(t *testing.T) {
	for name, c := range map[string]struct {
		clients
		rank Rank
		want time.Duration
	}{
		"no clients":                   {clients{busy: true}, Truth, 0},
		"reads":                        {clients{reads: 1000, busy: true}, Search, 0},
		"occasional writes":            {clients{writes: 90, claims: 90, busy: true}, Search, 0},
		"a few large batches":          {clients{writes: 2, claims: 2000, busy: true}, Search, Patience},
		"a stream, and spare time":     {clients{writes: 1000}, Search, 0},
		"a stream that ends":           {clients{writes: 100, busy: true, until: 5 * time.Second}, Search, 5*time.Second + calm},
		"an endless stream":            {clients{writes: 1000, busy: true}, Disputes, Patience},
		"a batch that takes long":      {clients{pending: 100, busy: true}, Search, Patience},
		"a small one":                  {clients{pending: 99, busy: true}, Search, 0},
		"an endless load":              {clients{loading: true, busy: true}, Search, Patience},
		"search beside a heavy read":   {clients{heavy: true}, Search, 0},
		"disputes beside a heavy read": {clients{heavy: true}, Disputes, Patience},
	} {
		synctest.Test(t, func(t *testing.T) {
			b := c.budget(2)
			level := time.Now()
			for b.Postpones(c.rank, level) {
				time.Sleep(LookEvery)
			}
			if got := time.Since(level); got != c.want {
				t.Errorf("%s: postponed for %v, want %v", name, got, c.want)
			}
		})
	}
}

func TestWorkWaitsForMoreUrgentWorkOnlyWhileThatRuns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := clients{}.budget(2)
		work(t, b.Worker(Disputes, nil), time.Millisecond)
		for rank, want := range map[Rank]bool{Search: false, Disputes: false, Truth: true} {
			if got := b.Postpones(rank, time.Now()); got != want {
				t.Errorf("beside the disputes, rank %d is postponed: %t", rank, got)
			}
		}
		time.Sleep(LookEvery)
		if b.Postpones(Truth, time.Now()) {
			t.Error("it still waits, although the other work has ended or is stuck")
		}
	})
}

func TestWorkThatAsksSeldomSeesAtOnceThatTheClientsHaveGone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var load Load
		b := NewBudget(func() Load { return load })
		b.busy = func() bool { return true }
		for i, step := range []struct {
			writes uint64
			idle   bool
		}{{5000, true}, {10_000, false}, {10_000, true}, {10_199, true}, {10_399, false}, {0, true}} {
			load.Writes = step.writes
			if got := b.Idle(); got != step.idle {
				t.Errorf("look %d, two seconds after the last: idle is %t", i, got)
			}
			time.Sleep(2 * time.Second)
		}
	})
}

func TestWithoutABudgetNothingGivesWay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b *Budget
		w := b.Worker(Truth, nil)
		if worked, _ := work(t, w, time.Second); worked != time.Second || b.Postpones(Truth, time.Now()) || !b.Idle() {
			t.Errorf("it worked for %v of a second", worked)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := w.Step(ctx); !errors.Is(err, context.Canceled) {
			t.Errorf("after the context ended: %v", err)
		}
	})
}

func TestReadsOnABusyNodeAreCrowdedAtOnce(t *testing.T) {
	for name, c := range map[string]struct {
		clients
		want bool
	}{
		"reads on a busy node":  {clients{reads: 100, busy: true}, true},
		"processors to spare":   {clients{reads: 1000, writes: 1000}, false},
		"too few reads":         {clients{reads: 90, writes: 1000, busy: true}, false},
		"writes on a busy node": {clients{writes: 1000, busy: true}, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			b := c.budget(2)
			b.Crowded() // starts a look
			synctest.Wait()
			if got := b.Crowded(); got != c.want {
				t.Errorf("%s: crowded is %t", name, got)
			}
		})
	}
}

func TestWritesCrowdABusyNodeOnlyIfTheyLast(t *testing.T) {
	for name, c := range map[string]struct {
		clients
		after, askEvery time.Duration
		want            bool
	}{
		"a burst":                    {clients{writes: 1000, busy: true}, lasting - time.Second, LookEvery, false},
		"a lasting stream":           {clients{writes: 1000, busy: true}, lasting + time.Second, LookEvery, true},
		"one that is seldom watched": {clients{writes: 1000, busy: true}, lasting + time.Second, time.Second, true},
		"processors to spare":        {clients{writes: 1000}, 2 * lasting, LookEvery, false},
		"too few writes":             {clients{writes: 90, busy: true}, 2 * lasting, LookEvery, false},
		"a stream that has ended":    {clients{writes: 1000, busy: true, until: 2 * lasting}, 2*lasting + time.Second, LookEvery, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			b := c.budget(2)
			b.look()
			for range c.after / c.askEvery {
				time.Sleep(c.askEvery)
				b.look()
			}
			if got := b.Crowded(); got != c.want {
				t.Errorf("%s: crowded is %t", name, got)
			}
		})
	}
}

func TestANodeThatWasBusyForLongKeepsSavingWhileTheStreamLasts(t *testing.T) {
	// Each letter is a second: the node is busy at "B", and takes writes at "B" and "w".
	for seconds, want := range map[string]bool{
		"BBBBBBwwwwwwwwwwwwwwwwwwww":  true,
		"BBBwBBBBwww":                 true,
		"BBBwwww":                     false,
		"BwwwBwwwBwwwBwwwBwwwBwwwBww": false,
		"wwwwwwwwww":                  false,
		"BBBBBBww.":                   false,
		"BBBBBBww..ww":                false,

		"BBBBBB" + strings.Repeat(strings.Repeat("w", 60)+"B", 10): true,
		"BBBBBB" + strings.Repeat("w", 301):                        false,
	} {
		synctest.Test(t, func(t *testing.T) {
			var load Load
			var second rune
			b := NewBudget(func() Load { return load })
			b.busy = func() bool { return second == 'B' }

			for _, second = range seconds {
				for range time.Second / LookEvery {
					time.Sleep(LookEvery)
					if second != '.' {
						load.Writes += 100
					}
					b.look()
				}
			}

			if postpones, crowded := b.Postpones(Search, time.Now()), b.Crowded(); postpones != want || crowded != want {
				t.Errorf("after %s, work is postponed: %t, and the node is crowded: %t", seconds, postpones, crowded)
			}
		})
	}
}

func TestAPauseEndsWhenARequestWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, began := clients{writes: 1000, busy: true}.budget(1), time.Now()
		w := b.Worker(Disputes, func() bool { return time.Since(began) > longestCharge })
		time.Sleep(longestCharge)

		if err := w.Step(t.Context()); err != nil || w.Paused != longestNap {
			t.Errorf("it paused for %v: %v", w.Paused, err)
		}
	})
}

func TestALoadAfterAnUnwatchedPauseIsANewStream(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := clients{loading: true, busy: true}.budget(2)
		b.look()
		time.Sleep(time.Hour)
		b.look()
		if b.Crowded() {
			t.Error("two loads that are an hour apart count as one")
		}
	})
}

func TestBurstsOfWritesDoNotAddUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var load Load
		b := NewBudget(func() Load { return load })
		b.busy = func() bool { return true }
		for passed := time.Duration(0); passed < 5*lasting; passed += LookEvery {
			time.Sleep(LookEvery)
			if passed%lasting < lasting-2*longestStall {
				load.Writes += 100
			}
			b.look()
			if b.Crowded() {
				t.Fatalf("the node is crowded after %v", passed)
			}
			synctest.Wait()
		}
	})
}
