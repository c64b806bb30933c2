package demand

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// fixture offers the part Search, each build of which takes some time.
type fixture struct {
	*Node
	t      *testing.T
	builds atomic.Int32
	stuck  bool
	fail   func() error
}

func withNode(t *testing.T, takes time.Duration, test func(*testing.T, *fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		f, began := &fixture{Node: New(), t: t, fail: func() error { return nil }}, time.Now()
		defer f.Stop()
		f.Offer(Search, Work{
			Build: func(ctx context.Context, _ uint64) error {
				f.builds.Add(1)
				return errors.Join(timing.Sleep(ctx, takes), f.fail())
			},
			Progress: func() string {
				if f.stuck {
					return "stuck"
				}
				return fmt.Sprint("at ", time.Since(began))
			},
		})
		test(t, f)
	})
}

// ask makes one request with a time limit.
func (f *fixture) ask(logIndex uint64) error {
	ctx, cancel := context.WithTimeout(f.Serve(f.t.Context()), 15*time.Second)
	defer cancel()
	return Need(ctx, Search, logIndex)
}

// insist asks again as a client does, and returns the progress that it was told of.
func (f *fixture) insist(logIndex func() uint64) (told []string, err error) {
	for {
		if err = f.ask(logIndex()); err == nil || fault.Of(err).Code != v1.CodeBuilding {
			return told, err
		}
		told = append(told, fault.Of(err).Detail)
	}
}

func at(logIndex uint64) func() uint64 { return func() uint64 { return logIndex } }

func TestARequestIsToldTheProgressUntilThePartIsComplete(t *testing.T) {
	withNode(t, 2500*time.Millisecond, func(t *testing.T, f *fixture) {
		if told, err := f.insist(at(7)); err != nil || fmt.Sprint(told) != "[at 1s at 2s]" || f.builds.Load() != 1 {
			t.Errorf("told %q by %d builds: %v", told, f.builds.Load(), err)
		}
		if err := errors.Join(f.ask(7), f.ask(6)); err != nil || f.builds.Load() != 1 {
			t.Errorf("the same state took %d builds: %v", f.builds.Load(), err)
		}
		if _, err := f.insist(at(8)); err != nil || f.builds.Load() != 2 {
			t.Errorf("a later state took %d builds: %v", f.builds.Load(), err)
		}
	})
}

func TestOnlyANeedStartsABuild(t *testing.T) {
	withNode(t, time.Hour, func(t *testing.T, f *fixture) {
		waiving := func(ctx context.Context) context.Context {
			ctx = f.Serve(ctx)
			Waive(ctx, Search)
			return ctx
		}

		for name, c := range map[string]struct {
			serve func(context.Context) context.Context
			part  Part
		}{
			"a server":    {func(ctx context.Context) context.Context { return ctx }, Search},
			"waived":      {waiving, Search},
			"not offered": {func(ctx context.Context) context.Context { return f.Serve(ctx) }, Truth},
		} {
			ctx := c.serve(t.Context())
			if err := Need(ctx, c.part, 1); err != nil || Gates(ctx, c.part) || f.builds.Load() != 0 {
				t.Errorf("%s: %d builds: %v", name, f.builds.Load(), err)
			}
		}
	})
}

func TestAResponseThatHasBegunWaitsToTheEndAndKeepsItsResult(t *testing.T) {
	withNode(t, time.Hour, func(t *testing.T, f *fixture) {
		f.Keep()
		ctx, reads := f.Serve(t.Context()), 0
		for range 2 {
			got, waited, err := Result(ctx, Search, 1, func() (int, error) { reads++; return reads, nil })
			if got != 1 || !waited || err != nil {
				t.Errorf("got %d, waited %t: %v", got, waited, err)
			}
		}
	})
}

func TestOtherWritersDoNotStarveARequest(t *testing.T) {
	withNode(t, 2300*time.Millisecond, func(t *testing.T, f *fixture) {
		var logIndex uint64
		if _, err := f.insist(func() uint64 { logIndex++; return logIndex }); err != nil || f.builds.Load() != 2 {
			t.Errorf("%d builds: %v", f.builds.Load(), err)
		}
	})
}

func TestANodeThatKeepsItsPartsWaitsForEachOnce(t *testing.T) {
	withNode(t, 5*time.Second, func(t *testing.T, f *fixture) {
		f.Keep()
		<-f.Kept()
		if err := errors.Join(f.ask(1), f.ask(2)); err != nil || f.builds.Load() != 1 {
			t.Errorf("%d builds: %v", f.builds.Load(), err)
		}
	})
}

func TestALongRequestOnANodeThatKeepsItsPartsWaitsOnlyForItsFirstState(t *testing.T) {
	withNode(t, time.Second, func(t *testing.T, f *fixture) {
		f.Keep()
		watch := f.Serve(t.Context())
		if err := errors.Join(Need(watch, Search, 1), Need(watch, Search, 2), Need(watch, Search, 3)); err != nil || f.builds.Load() != 1 || Gates(watch, Search) {
			t.Errorf("%d builds: %v", f.builds.Load(), err)
		}
	})
}

func TestABuildThatFailsOrStallsEndsTheWaiting(t *testing.T) {
	withNode(t, time.Millisecond, func(t *testing.T, f *fixture) {
		for want, fail := range map[string]func() error{"a bad block": func() error { return errors.New("a bad block") }, "a bug": func() error { panic("a bug") }} {
			f.fail = fail
			if err := f.ask(1); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("want %s, got %v", want, err)
			}
		}
	})
	withNode(t, time.Hour, func(t *testing.T, f *fixture) {
		f.stuck = true
		if told, err := f.insist(at(1)); fault.Of(err).Code != v1.CodeTimeout || len(told) < 100 {
			t.Errorf("after %d refusals: %v", len(told), err)
		}
		f.Stop()
		if err := f.ask(1); !errors.Is(err, cluster.ErrStopping) {
			t.Errorf("after the stop: %v", err)
		}
	})
}

func TestARequestDoesNotTakeABuildFromBeforeItsWrite(t *testing.T) {
	withNode(t, 300*time.Millisecond, func(t *testing.T, f *fixture) {
		errs := make(chan error, 2)
		for logIndex := range uint64(2) { // the second sits out the first one's build, and starts its own
			go func() { errs <- f.ask(logIndex) }()
			synctest.Wait()
		}
		first := <-errs
		synctest.Wait()
		if err := errors.Join(first, f.ask(2), <-errs); err != nil || f.builds.Load() != 3 {
			t.Errorf("%d builds: %v", f.builds.Load(), err)
		}
	})
}

func TestARequestDoesWithoutAPartThatHasNoDiskSpace(t *testing.T) {
	withNode(t, time.Millisecond, func(t *testing.T, f *fixture) {
		f.fail = func() error { return cluster.ErrDiskSpace }
		ctx := f.Serve(t.Context())
		if err := errors.Join(Need(ctx, Search, 1), Need(ctx, Search, 1)); err != nil || Gates(ctx, Search) || f.builds.Load() != 1 {
			t.Errorf("%d builds: %v", f.builds.Load(), err)
		}
		f.fail = func() error { return nil }
		if err := f.ask(1); err != nil || f.builds.Load() != 2 {
			t.Errorf("with space again, %d builds: %v", f.builds.Load(), err)
		}
	})
}
