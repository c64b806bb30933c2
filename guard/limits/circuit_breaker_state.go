package limits

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

const (
	// breakerFailures within breakerWindow open a breaker for breakerOpen.
	breakerFailures = 5
	breakerWindow   = time.Minute
	breakerOpen     = 30 * time.Second
	// breakerIdle is how long a breaker that nobody tries is half-open. Then it
	// is closed.
	breakerIdle = 10 * time.Minute
	// breakerMemory is how long a failure counts: as long as it can keep a breaker
	// from being closed, and a failure that follows on it open. What is older is
	// kept maxAhead longer, since it counts still for a node whose clock is behind.
	breakerMemory = breakerWindow + breakerOpen + breakerIdle + breakerOpen
	// trialTimeout is when a trial that said nothing is given up, trialWait how
	// long others are asked to wait meanwhile.
	trialTimeout = time.Minute
	trialWait    = time.Second
	// maxFailures bounds the failures of one principal that are remembered: the
	// newest ones.
	maxFailures = 32
)

// Reason is why a request failed. The numbers are part of the form in which
// nodes report it.
type Reason uint8

// The failures that open a breaker.
const (
	InvalidSignature Reason = 1 + iota
	InvalidInput
	BadWork
	OverQuota
)

// String is the reason's name: invalid_signature, invalid_input, bad_work,
// quota.
func (r Reason) String() string {
	switch r {
	case InvalidSignature:
		return "invalid_signature"
	case InvalidInput:
		return "invalid_input"
	case BadWork:
		return "bad_work"
	case OverQuota:
		return "quota"
	}
	return fmt.Sprintf("reason %d", uint8(r))
}

// BreakerState is what a breaker does with requests.
type BreakerState uint8

// The states.
const (
	Closed   BreakerState = iota // lets all through
	Open                         // lets none through
	HalfOpen                     // lets one at a time through on each node
)

// String is the state's name: closed, open, half_open.
func (s BreakerState) String() string {
	switch s {
	case Closed:
		return "closed"
	case Open:
		return "open"
	case HalfOpen:
		return "half_open"
	}
	return fmt.Sprintf("state %d", uint8(s))
}

// failure is one failure of a principal.
type failure struct {
	at       int64  // unix nanoseconds
	instance uint64 // the node that saw it
	reason   Reason
	trial    bool // seen when the breaker was half-open: opens it again
}

func (f failure) compare(g failure) int {
	return cmp.Or(cmp.Compare(f.at, g.at), cmp.Compare(f.instance, g.instance))
}

// record is what is known of one principal. Its failures are ordered, all after
// closedAt.
type record struct {
	closedAt int64 // unix nanoseconds, 0 if never
	failures []failure
	trialAt  int64 // when this node let a trial through, unix nanoseconds
	trialOf  int64 // the opening that it was for
}

// over reports whether nothing that is known counts any more, on any node.
func (r *record) over(now int64) bool {
	return r.newest() <= now-int64(breakerMemory+maxAhead)
}

// newest is the time of the last event.
func (r *record) newest() int64 {
	if n := len(r.failures); n > 0 {
		return r.failures[n-1].at
	}
	return r.closedAt
}

// merge takes in events of the same principal.
func (r *record) merge(closedAt int64, failures []failure) {
	r.closedAt = max(r.closedAt, closedAt)
	all := append(r.failures, failures...)
	slices.SortFunc(all, failure.compare)
	all = slices.CompactFunc(all, func(f, g failure) bool { return f.compare(g) == 0 })
	all = slices.DeleteFunc(all, func(f failure) bool { return f.at <= r.closedAt })
	r.failures = slices.Delete(all, 0, max(len(all)-maxFailures, 0))
}

// status is the state at a time and, unless it is closed, when the breaker
// opened and until when it is open, unix nanoseconds. It depends on nothing but
// the failures of the last breakerMemory.
func (r *record) status(now int64) (state BreakerState, opened, until int64) {
	first := 0 // the first failure that counts
	for i, f := range r.failures {
		if f.at <= now-int64(breakerMemory) {
			first = i + 1
			continue
		}
		if opened != 0 && f.at >= until+int64(breakerIdle) {
			opened, first = 0, i
		}
		if opened != 0 && f.at < until && !f.trial {
			continue
		}
		enough := i-first+1 >= breakerFailures && f.at-r.failures[i-breakerFailures+1].at < int64(breakerWindow)
		if opened != 0 || f.trial || enough {
			opened, until = f.at, f.at+int64(breakerOpen)
		}
	}
	switch {
	case opened == 0 || now >= until+int64(breakerIdle):
		return Closed, 0, 0
	case now < until:
		return Open, opened, until
	}
	return HalfOpen, opened, until
}

// recent counts the failures within breakerWindow before a time, by reason.
func (r *record) recent(now int64) map[Reason]int {
	counts := map[Reason]int{}
	for _, f := range r.failures {
		if f.at > now-int64(breakerWindow) {
			counts[f.reason]++
		}
	}
	return counts
}

// trying reports whether a trial of an opening is under way on this node.
func (r *record) trying(opened, now int64) bool {
	return r.trialAt != 0 && r.trialOf == opened && now-r.trialAt < int64(trialTimeout)
}

// notable reports whether the breaker is not closed or has recent failures.
func (r *record) notable(now int64) bool {
	state, _, _ := r.status(now)
	return state != Closed || len(r.recent(now)) > 0
}

func (r *record) breaker(p Principal, now int64) Breaker {
	state, opened, until := r.status(now)
	breaker := Breaker{Principal: p, State: state, Failures: r.recent(now)}
	if state != Closed {
		breaker.OpenedAt, breaker.Until = time.Unix(0, opened), time.Unix(0, until)
	}
	return breaker
}
