package pace

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyLongWorkIsPaused(t *testing.T) {
	for full, want := range map[bool]time.Duration{false: 7 * time.Second, true: 15 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			var p Pacer
			pausesIn := func(work time.Duration) time.Duration {
				began := time.Now()
				for range work / (slice / 4) {
					p.Step(full)
					time.Sleep(slice / 4)
				}
				return time.Since(began) - work
			}

			if paused := pausesIn(free); paused != 0 {
				t.Errorf("full: %t; short work was paused for %v", full, paused)
			}
			if paused := pausesIn(time.Second); paused != want {
				t.Errorf("full: %t; a second of work was paused for %v", full, paused)
			}
		})
	}
}
