//go:build !linux

package loadtest

import "time"

// wakeEvery has nothing to do where Go waits with kqueue, whose time limits are in nanoseconds.
func wakeEvery(time.Duration) (stop func(), err error) { return func() {}, nil }
