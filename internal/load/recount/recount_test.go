package recount

import (
	"context"
	"errors"
	"strconv"
	"testing"
	"testing/synctest"
	"time"
)

// slowCount takes some time of a test's own clock, and finds the index that the log had when it began.
type slowCount struct {
	Keeper[int]
	t     *testing.T
	takes time.Duration
	basis string
	index uint64
	runs  int
}

func (c *slowCount) get(wait time.Duration) (index int) {
	c.t.Helper()
	began := c.index
	result, err := c.Get(c.t.Context(), Request[int]{Basis: c.basis, Index: began, Wait: wait, Count: func(ctx context.Context) (Result[int], error) {
		c.runs++
		select {
		case <-time.After(c.takes):
			return Result[int]{Index: began}, nil
		case <-ctx.Done():
			return Result[int]{}, ctx.Err()
		}
	}})
	synctest.Wait()
	if err != nil {
		c.t.Fatal(err)
	}
	if result == nil {
		return -1
	}
	return int(result.Index)
}

func TestReadersGetTheLastResultWhileTheNextIsCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &slowCount{t: t, takes: 4 * time.Second}
		defer c.Close()
		for _, step := range []struct {
			name        string
			after, wait time.Duration
			basis       string
			index       uint64
			want, runs  int
		}{
			{"nothing was counted yet", 0, time.Second, "", 1, -1, 1},
			{"the count is under way", 0, time.Second, "", 1, -1, 1},
			{"it has ended", 3 * time.Second, 0, "", 1, 1, 1},
			{"a write comes during the rest", 0, time.Second, "", 2, 1, 1},
			{"the rest is over", 20 * time.Second, time.Second, "", 2, 1, 2},
			{"a patient reader waits for that count and the next", 0, 10 * time.Second, "", 3, 3, 3},
			{"time alone starts a count", 2 * time.Minute, 0, "", 3, 3, 4},
			{"an erasure drops the result", 0, 0, "erased", 4, -1, 5},
		} {
			time.Sleep(step.after)
			c.basis, c.index = step.basis, step.index
			if got := c.get(step.wait); got != step.want || c.runs != step.runs {
				t.Errorf("%s: the result of index %d after %d counts, want %d after %d", step.name, got, c.runs, step.want, step.runs)
			}
		}
	})
}

func TestAFailureIsReportedAndNotKept(t *testing.T) {
	var k Keeper[int]
	defer k.Close()
	broken := errors.New("broken")
	get := func(count func(context.Context) (Result[int], error)) (*Result[int], error) {
		return k.Get(t.Context(), Request[int]{Wait: time.Hour, Count: count})
	}
	if _, err := get(func(context.Context) (Result[int], error) { return Result[int]{}, broken }); !errors.Is(err, broken) {
		t.Errorf("got %v", err)
	}
	if _, err := get(func(context.Context) (Result[int], error) { panic("broken") }); err == nil {
		t.Error("a panic is not reported")
	}
	if got, err := get(func(context.Context) (Result[int], error) { return Result[int]{Value: 7}, nil }); err != nil || got.Value != 7 {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestWorkAndMemoryAreBounded(t *testing.T) {
	var k Keeper[int]
	defer k.Close()
	for i := range 5 {
		if _, err := k.Get(t.Context(), Request[int]{Key: strconv.Itoa(i), Wait: time.Hour, Count: func(context.Context) (Result[int], error) {
			return Result[int]{Size: maxSize / 2}, nil
		}}); err != nil {
			t.Fatal(err)
		}
	}
	if len(k.entries) != 2 || k.entries["4"] == nil {
		t.Errorf("kept %v", k.entries)
	}
	for i := range 2 * maxKept {
		if _, err := k.Get(t.Context(), Request[int]{Key: "endless " + strconv.Itoa(i), Count: func(ctx context.Context) (Result[int], error) {
			<-ctx.Done()
			return Result[int]{}, ctx.Err()
		}}); err != nil {
			t.Fatal(err)
		}
	}
	if len(k.running) != maxRunning || len(k.entries) != maxKept {
		t.Errorf("%d counts run, and %d are kept", len(k.running), len(k.entries))
	}
}
