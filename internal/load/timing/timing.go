package timing

import (
	"context"
	"iter"
	"time"
)

// Sleep waits for a time. If ctx ends first, it returns the cause.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

// Ticks yields after each interval until ctx ends. A loop that takes too long misses ticks.
func Ticks(ctx context.Context, interval time.Duration) iter.Seq[time.Time] {
	return ticks(ctx, interval, false)
}

// NowAndTicks is like Ticks, but first yields at once, even if ctx has ended.
func NowAndTicks(ctx context.Context, interval time.Duration) iter.Seq[time.Time] {
	return ticks(ctx, interval, true)
}

func ticks(ctx context.Context, interval time.Duration, atOnce bool) iter.Seq[time.Time] {
	return func(yield func(time.Time) bool) {
		ticker := time.NewTicker(interval)
		defer ticker.Stop()
		for more := !atOnce || yield(time.Now()); more; {
			select {
			case now := <-ticker.C:
				more = yield(now)
			case <-ctx.Done():
				return
			}
		}
	}
}
