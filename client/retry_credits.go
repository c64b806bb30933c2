package client

import (
	"errors"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"
)

// A retry after `overloaded` costs one credit, and earns two if it is served. So retries multiply
// while most of them get through, as after a burst, and die out while most do not. A window cannot
// do that for many small clients, none of which fills its own. The Python and TypeScript SDKs have the same figures.
const (
	creditsForRetry        = 2
	creditsForFirstAttempt = 0.1
	maxCredits             = 64
	// freeRetryInterval is how often a client without credits may retry all the same, to see
	// whether the overload has ended.
	freeRetryInterval = 5 * time.Second
)

// retryCredits limit the retries after `overloaded` of all the calls of a client.
type retryCredits struct {
	mu          sync.Mutex
	balance     float64
	nextFreeOne time.Time
}

// spend reports whether a retry may be sent now, and pays for it if so.
func (r *retryCredits) spend() bool {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.balance >= 1 {
		r.balance--
		return true
	}

	now := time.Now()
	if now.Before(r.nextFreeOne) {
		return false
	}
	r.nextFreeOne = now.Add(freeRetryInterval)
	return true
}

// earn rewards a call that a node has served. retried says that the call has paid for a retry.
func (r *retryCredits) earn(retried bool) {
	earned := creditsForFirstAttempt
	if retried {
		earned = creditsForRetry
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	r.balance = min(r.balance+earned, maxCredits)
}

// wasServed reports whether a node had time for a call. An answer such as "not found" shows that as
// well as a success does.
func wasServed(err error) bool {
	if err == nil {
		return true
	}

	var refusal *Error
	return errors.As(err, &refusal) && refusal.Status < http.StatusInternalServerError && refusal.Status != http.StatusTooManyRequests
}

// creditPause is how long a call without a credit waits before it looks again. On average, that is as
// long as another refusal and its Retry-After would have taken. It varies widely, so that the calls of
// a burst do not come back together.
func creditPause(asked time.Duration) time.Duration {
	return max(asked, time.Second) + rand.N(2*time.Second)
}
