package loadtest

import (
	"fmt"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// wakeEvery wakes Go's scheduler at each multiple of a period from now, until stop is called. An
// idle Go program sleeps for whole milliseconds, so its timers fire up to one late, which is longer
// than a read takes. An event on a file ends that sleep at once.
func wakeEvery(period time.Duration) (stop func(), err error) {
	fd, err := unix.TimerfdCreate(unix.CLOCK_MONOTONIC, unix.TFD_NONBLOCK|unix.TFD_CLOEXEC)
	if err != nil {
		return nil, fmt.Errorf("make a timer: %w", err)
	}
	timer, every := os.NewFile(uintptr(fd), "timer"), unix.NsecToTimespec(period.Nanoseconds())
	if err := unix.TimerfdSettime(fd, 0, &unix.ItimerSpec{Interval: every, Value: every}, nil); err != nil {
		timer.Close()
		return nil, fmt.Errorf("set a timer: %w", err)
	}
	var reading sync.WaitGroup
	reading.Go(func() {
		for ticks := make([]byte, 8); ; {
			if _, err := timer.Read(ticks); err != nil { // it was closed
				return
			}
		}
	})
	return func() { timer.Close(); reading.Wait() }, nil
}
