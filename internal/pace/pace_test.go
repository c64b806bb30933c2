package pace

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/procfs"
)

func TestOnlyLongWorkIsPaused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var p Pacer
		work := func(d time.Duration) (err error) {
			for ; d > 0 && err == nil; d -= slice / 4 {
				err = p.Step(ctx)
				time.Sleep(slice / 4)
			}
			return err
		}
		if err := work(free); err != nil || p.Paused != 0 {
			t.Errorf("short work was paused for %v, %v", p.Paused, err)
		}
		if err := work(time.Second); err != nil || p.Paused != 7*time.Second {
			t.Errorf("a second of work was paused for %v, %v", p.Paused, err)
		}
		cancel()
		if err := work(2 * slice); !errors.Is(err, context.Canceled) {
			t.Errorf("after the context ended: %v", err)
		}
	})
}

func TestBusy(t *testing.T) {
	before := procfs.CPUStat{User: 100, Idle: 9000}
	for after, want := range map[procfs.CPUStat]bool{
		{User: 105, System: 4, Idle: 9001}: true,
		{User: 105, Idle: 9005}:            false,
		{User: 101, Iowait: 9, Idle: 9000}: false,
		{User: 101, Nice: 9, Idle: 9000}:   false,
		before:                             false,
		{}:                                 false,
	} {
		if got := busy(before, after); got != want {
			t.Errorf("%+v: busy is %t", after, got)
		}
	}
}
