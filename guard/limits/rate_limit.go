package limits

import (
	"sync"
	"time"

	"golang.org/x/time/rate"

	"github.com/stemedb/stemedb/assertion"
)

// Limiter holds each key to its rate over the whole cluster: every node grants
// rate ÷ live members, by a token bucket (golang.org/x/time/rate) that holds one
// second's share, rounded up. A client that uses one node of n gets an
// nth; one that uses all of them gets the rate, and while a member's death is
// not yet known, or members see each other only in parts, at most n times the
// share of the fewest members that a node sees. The zero value is ready for use.
type Limiter struct {
	mu      sync.Mutex
	buckets map[string]*rate.Limiter
}

// Allow takes one request of a key at a time. If it is one too many, it returns
// how long to wait.
func (l *Limiter) Allow(k *assertion.APIKey, members int, now time.Time) (wait time.Duration, ok bool) {
	if k.RatePerSecond == 0 {
		return 0, true
	}

	// A request costs a token for each member, so shares need no rounding. If they are not whole, the bucket also
	// has room for the tokens that were too few for a request: a client that waits whole seconds loses none.
	cost := max(members, 1)
	burst := int(k.RatePerSecond)
	if burst%cost != 0 {
		burst += cost - 1
	}
	return l.take(k.ID, rate.Limit(k.RatePerSecond), burst, cost, now)
}

// take takes cost tokens from the bucket of an id, or returns how long to wait for them.
func (l *Limiter) take(id string, refill rate.Limit, burst, cost int, now time.Time) (wait time.Duration, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	bucket := l.buckets[id]
	if bucket == nil {
		if l.buckets == nil {
			l.buckets = map[string]*rate.Limiter{}
		}
		bucket = rate.NewLimiter(refill, burst)
		l.buckets[id] = bucket
	}
	if bucket.Limit() != refill || bucket.Burst() != burst {
		bucket.SetLimitAt(now, refill)
		bucket.SetBurstAt(now, burst)
	}
	reservation := bucket.ReserveN(now, cost)
	wait = reservation.DelayFrom(now)
	if wait > 0 {
		reservation.CancelAt(now)
		return wait, false
	}
	return 0, true
}
