package storm

import (
	"errors"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/relay"
)

// This file judges the two promises about service and health. It asks no node and reads no clock.

// Errors that a storm ends with when one of these promises is broken.
var (
	// ErrNoService means that a connected majority has not served within its bound.
	ErrNoService = errors.New("NO SERVICE")
	// ErrFalseHealth means that a node or a cluster has not done what its health says.
	ErrFalseHealth = errors.New("FALSE HEALTH")
)

const (
	// truthTime is how long after a change the reports of health may still be wrong.
	truthTime = 10 * time.Second
	// failoverTime is enough to replace a leader on a busy machine.
	failoverTime = 10 * time.Second
	// recoveryTime covers what does not depend on the link: a restart, a timeout on a silent
	// connection, an election, Raft's pause between two attempts, and applying what has arrived.
	recoveryTime = 30 * time.Second
	// roundTrips is how many of them connecting, electing and finding the end of a log may take.
	roundTrips = 25
	// linkFactor is how much longer than on an idle link a transfer may take. New writes may use
	// half of the link, and a quarter more may be sent than the node lacks.
	linkFactor = 2.5
)

// backlog is what the slowest node that a majority needs must receive, and over which link.
type backlog struct {
	link  relay.Link
	bytes int64
}

// bound is how long after the last change the cluster must serve again.
func (b backlog) bound() time.Duration {
	return recoveryTime + roundTrips*b.link.RoundTrip + time.Duration(linkFactor*float64(b.link.Time(b.bytes)))
}

// check judges an attempt that has failed, and that began so long after the last change.
func (b backlog) check(sinceChange time.Duration) error {
	if sinceChange <= b.bound() {
		return nil
	}
	return fmt.Errorf("%w for %v, although a majority is connected and the link carries the %d bytes that are missing in %v",
		ErrNoService, b.bound().Round(time.Second), b.bytes, b.link.Time(b.bytes).Round(100*time.Millisecond))
}

// tolerance is the claim of a healthy cluster that it can lose a voter, put to the test.
type tolerance struct {
	changed time.Time // the last change before the claim
	killed  time.Time
}

// check judges a write that began at a time and has failed. What a node still lacks is no excuse.
func (t tolerance) check(begun time.Time) error {
	if begun.Sub(t.killed) <= failoverTime || begun.Sub(t.changed) <= truthTime+failoverTime {
		return nil
	}
	return fmt.Errorf("%w: the cluster was called healthy with voters to spare, but takes no write %v after they were killed",
		ErrFalseHealth, begun.Sub(t.killed).Round(time.Second))
}

// checkOutdated judges a report that a change has made false, and that was asked for so long after it.
func checkOutdated(report string, sinceChange time.Duration) error {
	if sinceChange <= truthTime {
		return nil
	}
	return fmt.Errorf("%w: %s, %v later", ErrFalseHealth, report, sinceChange.Round(100*time.Millisecond))
}

// look is a question to a node whether it is ready, and a default read if it says so.
type look struct {
	begun           time.Time
	ready, answered bool
}

// readiness holds what one node says against what it does.
type readiness struct {
	since time.Time // since when it has said ready and answered nothing; zero if it has not
}

// check takes the next look at the node, and the time of the last change.
func (r *readiness) check(l look, changed time.Time) error {
	if !l.ready || l.answered {
		r.since = time.Time{}
		return nil
	}
	if r.since.IsZero() {
		r.since = l.begun
	}
	lasted := min(l.begun.Sub(r.since), l.begun.Sub(changed))
	if lasted <= truthTime {
		return nil
	}
	return fmt.Errorf("%w: it has said for %v that it is ready, and has answered no default read", ErrFalseHealth, lasted.Round(time.Second))
}
