package pace

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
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
