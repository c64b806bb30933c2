package timing

import (
	"context"
	"errors"
	"iter"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestSleepEndsWithTheTimeOrTheContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cause, began := errors.New("stopping"), time.Now()
		ctx, cancel := context.WithTimeoutCause(t.Context(), 3*time.Second, cause)
		defer cancel()
		if err := Sleep(ctx, 2*time.Second); err != nil || time.Since(began) != 2*time.Second {
			t.Errorf("the first sleep ended after %v with %v", time.Since(began), err)
		}
		if err := Sleep(ctx, 2*time.Second); !errors.Is(err, cause) || time.Since(began) != 3*time.Second {
			t.Errorf("the second sleep ended after %v with %v", time.Since(began), err)
		}
	})
}

func TestWhenALoopRuns(t *testing.T) {
	for name, tc := range map[string]struct {
		loop              func(context.Context, time.Duration) iter.Seq[time.Time]
		lasts, work, most int // the seconds of the context and of each round, and the rounds until a break
		want              []int
	}{
		"after each interval":            {Ticks, 35, 0, 9, []int{10, 20, 30}},
		"also at once":                   {NowAndTicks, 35, 0, 9, []int{0, 10, 20, 30}},
		"work does not shift the rounds": {NowAndTicks, 25, 3, 9, []int{0, 10, 20}},
		"long work misses ticks":         {NowAndTicks, 99, 24, 3, []int{0, 24, 48}},
		"a break in the first round":     {NowAndTicks, 35, 0, 1, []int{0}},
		"an ended context":               {Ticks, 0, 0, 9, nil},
		"at once with an ended context":  {NowAndTicks, 0, 0, 9, []int{0}},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Duration(tc.lasts)*time.Second)
			defer cancel()
			var got []int
			began := time.Now()
			for range tc.loop(ctx, 10*time.Second) {
				got = append(got, int(time.Since(began).Seconds()))
				if len(got) == tc.most {
					break
				}
				time.Sleep(time.Duration(tc.work) * time.Second)
			}
			if !slices.Equal(got, tc.want) {
				t.Errorf("%s: the rounds began at %v, want %v", name, got, tc.want)
			}
		})
	}
}
