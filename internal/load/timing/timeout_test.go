package timing

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"pgregory.net/rapid"
)

func TestTimeoutActsLikeThatOfTheStandardLibrary(t *testing.T) {
	type key struct{}
	gone := errors.New("the client has gone")
	looks := map[string]func(context.Context) string{
		"Err":      func(c context.Context) string { return fmt.Sprint(c.Err()) },
		"Cause":    func(c context.Context) string { return fmt.Sprint(context.Cause(c)) },
		"Deadline": func(c context.Context) string { return fmt.Sprint(c.Deadline()) },
		"Value":    func(c context.Context) string { return fmt.Sprint(c.Value(key{})) },
		"Done": func(c context.Context) string {
			select {
			case <-c.Done():
				return "done"
			default:
				return "not done"
			}
		},
		"a child": func(c context.Context) string {
			child, cancel := context.WithCancel(c)
			defer cancel()
			return fmt.Sprint(context.Cause(child))
		},
	}
	rapid.Check(t, func(r *rapid.T) {
		look := rapid.SliceOfN(rapid.SampledFrom([]string{"Err", "Cause", "Deadline", "Value", "Done", "a child"}), 0, 4)
		before, after := look.Draw(r, "before"), look.Draw(r, "after")
		end := rapid.SampledFrom([]string{"nothing", "time", "cancel", "parent"}).Draw(r, "end")
		parentsTime := rapid.SampledFrom([]time.Duration{time.Second / 2, time.Hour}).Draw(r, "the parent's time")
		synctest.Test(t, func(t *testing.T) {
			limited, release := context.WithTimeoutCause(context.WithValue(t.Context(), key{}, 7), parentsTime, errors.New("too slow"))
			defer release()
			parent, cancelParent := context.WithCancelCause(limited)
			defer cancelParent(nil)
			got, cancelGot := Timeout(parent, time.Second)
			defer cancelGot()
			want, cancelWant := context.WithTimeout(parent, time.Second)
			defer cancelWant()
			compare := func(names []string) {
				for _, name := range names {
					if got, want := looks[name](got), looks[name](want); got != want {
						t.Errorf("%v, %s, %v: %s is %s, want %s", before, end, after, name, got, want)
					}
				}
			}
			compare(before)
			switch end {
			case "time":
				time.Sleep(time.Second)
			case "cancel":
				cancelGot()
				cancelWant()
			case "parent":
				cancelParent(gone)
			}
			synctest.Wait()
			compare(after)
		})
	})
}

func TestTimeoutSetsNoTimerForWorkThatDoesNotWait(t *testing.T) {
	ctx, cancel := Timeout(t.Context(), time.Hour)
	_, _, _ = ctx.Err(), ctx.Value(0), context.Cause(ctx)
	cancel()
	if lazy, _ := ctx.(*lazyTimeout); lazy.started.Load() != nil {
		t.Error("a timer was set")
	}
}
