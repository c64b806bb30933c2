package sim

import (
	"sync"
	"time"
)

// waiter is the goroutine that reads from one end of a connection, or the one that writes to it. In all
// times here, zero means never.
type waiter struct {
	turn     chan struct{} // full while a goroutine reads or writes
	deadline time.Time
	timer    *time.Timer
	waiting  bool
	due      time.Time // when the timer fires, while waiting
}

func newWaiter() *waiter {
	timer := time.NewTimer(time.Hour)
	timer.Stop()
	return &waiter{turn: make(chan struct{}, 1), timer: timer}
}

// takeTurn waits until no other goroutine reads, or writes.
func (w *waiter) takeTurn() (release func()) {
	w.turn <- struct{}{}
	return func() { <-w.turn }
}

// wait releases the network's lock until the given time or the deadline, unless wakeAt names an earlier time.
func (w *waiter) wait(lock *sync.Mutex, until time.Time) {
	w.waiting = true
	w.due = time.Time{}
	w.wakeAt(until)
	w.wakeAt(w.deadline)
	lock.Unlock()
	<-w.timer.C
	lock.Lock()
	w.waiting = false
	w.timer.Stop() // wakeAt may have set it again after it fired
}

// wakeAt ends the current wait at t or earlier. It needs the network's lock held.
func (w *waiter) wakeAt(t time.Time) {
	if !w.waiting || t.IsZero() {
		return
	}
	if w.due.IsZero() || t.Before(w.due) {
		w.due = t
		w.timer.Reset(time.Until(t))
	}
}

// passed reports whether a time has come.
func passed(t time.Time) bool { return !t.IsZero() && !t.After(time.Now()) }
