package heavyread

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/fault"
)

// bubble runs a test on the clock of synctest, with a Pool that must be empty afterwards.
func bubble(t *testing.T, processors int, test func(*testing.T, *Pool)) {
	synctest.Test(t, func(t *testing.T) {
		p := NewPool(processors, 0)
		t.Cleanup(func() {
			if p.taken+p.running+len(p.senders)+len(p.slotQueue)+len(p.runQueue) != 0 {
				t.Errorf("the pool is not empty: %+v", p)
			}
		})
		test(t, p)
	})
}

// overloaded reports whether an error is a refusal that the SDKs can tell from that of an overloaded node.
func overloaded(err error) bool {
	if err == nil {
		return false
	}

	f := fault.Of(err)
	return f.Code == v1.CodeOverloaded && f.HeavyRead && strings.Contains(f.Detail, v1.HeavyReads)
}

// hold begins a read that does nothing until the test ends.
func hold(t *testing.T, p *Pool, who string, weight Weight) (*Read, error) {
	r := &Read{Pool: p, From: Name(who), Weight: weight}
	t.Cleanup(r.End)
	return r, r.Begin(t.Context())
}

// work is a heavy read of so many steps, each of which takes a millisecond.
func work(ctx context.Context, p *Pool, who string, weight Weight, steps int, each func()) error {
	r := &Read{Pool: p, From: Name(who), Weight: weight}
	defer r.End()
	err := r.Begin(ctx)
	for ; steps > 0 && err == nil; steps-- {
		time.Sleep(time.Millisecond)
		each()
		err = r.Step(ctx)
	}
	return err
}

func TestEachSenderLeavesSlotsForTheNext(t *testing.T) {
	for _, c := range []struct {
		processors int
		weight     Weight
		want       []int
	}{{1, Unlimited, []int{8, 4, 2, 1, 1, 0}}, {2, Heavy, []int{2, 2, 2, 2, 2, 2, 2, 1, 1, 0}}, {9, Unlimited, []int{16, 8}}, {9, Heavy, []int{16, 8}}} {
		bubble(t, c.processors, func(t *testing.T, p *Pool) {
			got := make([]int, len(c.want))
			for i := range got {
				for {
					began := time.Now()
					if _, err := hold(t, p, fmt.Sprint(i), c.weight); err != nil {
						if !overloaded(err) || time.Since(began) != maxSlotWait {
							t.Errorf("%v after %v", err, time.Since(began))
						}
						break
					}
					got[i]++
				}
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("%+v: the senders got %v places", c, got)
			}
		})
	}
}

func TestAFreeSlotGoesToTheSenderWithFewest(t *testing.T) {
	bubble(t, 2, func(t *testing.T, p *Pool) {
		var first *Read
		for i := range minSlots {
			first, _ = hold(t, p, fmt.Sprint(i), Unlimited)
		}
		var got [2]error
		var waiting sync.WaitGroup
		for i, who := range []string{"0", "newcomer"} {
			waiting.Go(func() { _, got[i] = hold(t, p, who, Unlimited) })
			synctest.Wait()
		}
		first.End()
		waiting.Wait()
		if !overloaded(got[0]) || got[1] != nil {
			t.Errorf("got %v", got)
		}
	})
}

func TestAFloodIsServedOrRefusedAndDelaysOthersByOneTimeSlice(t *testing.T) {
	bubble(t, 2, func(t *testing.T, p *Pool) {
		var served, refused atomic.Int32
		var flood sync.WaitGroup
		for range 128 {
			flood.Go(func() {
				if err := work(t.Context(), p, "flood", Heavy, 200, func() {}); err == nil {
					served.Add(1)
				} else if overloaded(err) {
					refused.Add(1)
				}
			})
		}
		time.Sleep(timeSliceLength + timeSliceLength/2)
		began := time.Now()
		if err := work(t.Context(), p, "other", Small, freeSteps, func() {}); err != nil || time.Since(began) != freeSteps*time.Millisecond {
			t.Errorf("a small read took %v: %v", time.Since(began), err)
		}
		began = time.Now()
		if err := work(t.Context(), p, "other", Heavy, 1, func() {}); err != nil || time.Since(began) > timeSliceLength+time.Millisecond {
			t.Errorf("a heavy read of another sender took %v: %v", time.Since(began), err)
		}
		flood.Wait()
		if served.Load() < 3 || served.Load()+refused.Load() != 128 || refused.Load() < 100 {
			t.Errorf("%d were served and %d refused", served.Load(), refused.Load())
		}
	})
}

func TestABurstOfShortReadsIsServed(t *testing.T) {
	bubble(t, 2, func(t *testing.T, p *Pool) {
		var burst sync.WaitGroup
		for range 128 {
			burst.Go(func() {
				if err := work(t.Context(), p, "one", Heavy, 5, func() {}); err != nil {
					t.Error(err)
				}
			})
		}
		burst.Wait()
	})
}

func TestSendersShareAllProcessorsButOneEqually(t *testing.T) {
	bubble(t, 3, func(t *testing.T, p *Pool) {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		var steps [2]atomic.Int32
		var all sync.WaitGroup
		for _, who := range []int{0, 0, 0, 0, 0, 0, 1, 1} {
			all.Go(func() {
				if err := work(ctx, p, fmt.Sprint(who), Unlimited, 1<<30, func() { steps[who].Add(1) }); !errors.Is(err, context.DeadlineExceeded) {
					t.Error(err)
				}
			})
		}
		all.Wait()
		for i := range steps { // each of the two time slices is good for 10,000 steps
			if n := steps[i].Load(); n < 9000 || n > 11_000 {
				t.Errorf("sender %d took %d steps", i, n)
			}
		}
	})
}

func TestATimeSliceEndsWhenTheReadYieldsOrHangs(t *testing.T) {
	bubble(t, 2, func(t *testing.T, p *Pool) {
		began := time.Now()
		resting, _ := hold(t, p, "a", Unlimited)
		if resting.Processors() != 2 {
			t.Errorf("a read by itself gets %d processors", resting.Processors())
		}
		resting.Yield()
		resting.Yield()
		hold(t, p, "b", Unlimited)
		if time.Since(began) != 0 {
			t.Errorf("a resting read kept its turn for %v", time.Since(began))
		}
		if err := resting.Step(t.Context()); err != nil || time.Since(began) != timeSliceLength {
			t.Errorf("a hanging read kept its turn for %v: %v", time.Since(began), err)
		}
	})
}

func TestASmallReadThatGoesOnNeedsASlot(t *testing.T) {
	bubble(t, 2, func(t *testing.T, p *Pool) {
		for range timedPerRunner {
			hold(t, p, "a", Heavy)
		}
		if err := work(t.Context(), p, "a", Small, freeSteps+1, func() {}); !overloaded(err) {
			t.Errorf("got %v", err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := work(ctx, p, "a", Heavy, 0, nil); !errors.Is(err, context.Canceled) {
			t.Errorf("a client that has gone: %v", err)
		}
	})
}

func TestRunningOutOfTimeIsAnErrorOnlyInACrowd(t *testing.T) {
	bubble(t, 2, func(t *testing.T, p *Pool) {
		small, _ := hold(t, p, "a", Small)
		if err := errors.Join(small.OutOfTime(), (*Read)(nil).OutOfTime()); err != nil {
			t.Error(err)
		}
		first, _ := hold(t, p, "a", Heavy)
		if first.OutOfTime() != nil || !overloaded(small.OutOfTime()) {
			t.Errorf("by itself: %v; beside it: %v", first.OutOfTime(), small.OutOfTime())
		}
		second := first.Detached()
		defer second.End()
		if err := second.Begin(t.Context()); err != nil || !overloaded(first.OutOfTime()) {
			t.Errorf("%v, and with another read: %v", err, first.OutOfTime())
		}
		first.End()
		if !overloaded(second.OutOfTime()) {
			t.Error("the crowd at its beginning is forgotten")
		}
	})
}
