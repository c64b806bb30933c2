package ingest

import (
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/stemedb/stemedb/assertion"
)

// maxSharedClaims closes a shared batch. A larger one is hardly cheaper for each signature,
// and would leave other processors idle.
const maxSharedClaims = 64

// verifier verifies the signatures of concurrent requests in one batch, which costs a third to
// a half for each. It has no timer: the first request yields the processor once, and those that
// were ready to run join it. The verdicts are those of assertion.Verify.
type verifier struct {
	check func([]*assertion.Assertion) []error
	// requests is how many writes are under way. A lone one has nobody to yield to.
	requests atomic.Int64

	mu   sync.Mutex
	open *sharedBatch
}

type sharedBatch struct {
	claims   []*assertion.Assertion
	verdicts func() []error // runs once; a panic reaches every request
	closed   chan struct{}
}

// enter and leave surround each request that writes claims.
func (v *verifier) enter() { v.requests.Add(1) }

func (v *verifier) leave() { v.requests.Add(-1) }

// verify returns one error for each claim, nil if its signatures are good.
func (v *verifier) verify(claims ...*assertion.Assertion) []error {
	if v.requests.Load() < 2 || len(claims) >= maxSharedClaims {
		return v.check(claims)
	}
	return v.share(runtime.Gosched, claims...)
}

// share verifies claims in one batch with those that join it while its first request waits.
func (v *verifier) share(wait func(), claims ...*assertion.Assertion) []error {
	batch, at, first := v.join(claims)
	if first {
		wait()
		v.finish(batch)
	}
	<-batch.closed
	return batch.verdicts()[at:][:len(claims):len(claims)]
}

func (v *verifier) join(claims []*assertion.Assertion) (batch *sharedBatch, at int, first bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	batch = v.open
	first = batch == nil || len(batch.claims)+len(claims) > maxSharedClaims
	if first {
		batch = &sharedBatch{closed: make(chan struct{})}
		batch.verdicts = sync.OnceValue(func() []error { return v.check(batch.claims) })
		v.open = batch
	}
	at, batch.claims = len(batch.claims), append(batch.claims, claims...)
	return batch, at, first
}

func (v *verifier) finish(batch *sharedBatch) {
	v.mu.Lock()
	if v.open == batch {
		v.open = nil
	}
	v.mu.Unlock()
	defer close(batch.closed)
	batch.verdicts()
}
