package recount

import (
	"context"
	"fmt"
	"runtime/debug"
	"sync"
	"time"
)

const (
	maxRunning = 4
	maxKept    = 256
	maxSize    = 1_000_000
	// A count is followed by a rest of restFactor times its length, unless the reader can wait for it.
	restFactor = 4
	// refreshAfter is when a result is counted again although the log has not grown, since time
	// alone can change it.
	refreshAfter = time.Minute
)

// Result is what a count has found.
type Result[T any] struct {
	Value T
	// Index is the log index of the state that was counted.
	Index uint64
	// Size is the number of items that Value holds.
	Size int
}

// Request asks for the figures of a state.
type Request[T any] struct {
	// Key says what is counted.
	Key string
	// When Basis changes, all results are dropped.
	Basis string
	// Index is the log index of the reader's state.
	Index uint64
	// Wait is how long the reader waits for figures of that state.
	Wait time.Duration
	// Incremental says that a count continues from the last, so that it needs no rest.
	Incremental bool
	// Count counts the newest state. It may outlive the request.
	Count func(context.Context) (Result[T], error)
}

// Keeper keeps the results of one kind of count. Its zero value is ready, and it is safe for
// concurrent use.
type Keeper[T any] struct {
	mu      sync.Mutex
	basis   string
	entries map[string]*entry[T]
	running map[*entry[T]]context.CancelFunc
	closed  bool
	counts  sync.WaitGroup
}

type entry[T any] struct {
	last *Result[T]
	// err is that of the last count, until a reader has been told.
	err          error
	asked, ended time.Time
	took         time.Duration
	done         chan struct{} // nil unless a count is running
}

// Get returns the newest result that there is after the wait, or nil if there is none yet. It is
// outdated if its Index is below that of the request.
func (k *Keeper[T]) Get(ctx context.Context, req Request[T]) (*Result[T], error) {
	patience := time.NewTimer(req.Wait)
	defer patience.Stop()
	for {
		last, done, err := k.look(ctx, req)
		if done == nil || err != nil {
			return last, err
		}
		select {
		case <-done:
		case <-patience.C:
			return last, nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// look starts a count if one is due. It returns a channel if there is reason to wait.
func (k *Keeper[T]) look(ctx context.Context, req Request[T]) (last *Result[T], done <-chan struct{}, err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.entries == nil || k.basis != req.Basis {
		k.basis, k.entries = req.Basis, map[string]*entry[T]{}
		k.cancel()
	}
	e := k.entries[req.Key]
	if e == nil {
		e = new(entry[T])
		k.entries[req.Key] = e
	}
	e.asked = time.Now()
	k.trim()
	err, e.err = e.err, nil
	if err != nil {
		return nil, nil, err
	}
	age, current := e.asked.Sub(e.ended), e.last != nil && e.last.Index >= req.Index
	rested := req.Incremental || e.took <= req.Wait || age >= restFactor*e.took
	if (!current || age >= refreshAfter) && rested && e.done == nil && len(k.running) < maxRunning && !k.closed {
		k.start(ctx, e, req.Count)
	}
	if current {
		return e.last, nil, nil
	}
	return e.last, e.done, nil
}

func (k *Keeper[T]) start(ctx context.Context, e *entry[T], count func(context.Context) (Result[T], error)) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	if k.running == nil {
		k.running = map[*entry[T]]context.CancelFunc{}
	}
	k.running[e], e.done = cancel, make(chan struct{})
	k.counts.Go(func() {
		defer cancel()
		began := time.Now()
		result, err := guarded(ctx, count)
		k.mu.Lock()
		defer k.mu.Unlock()
		e.err = err
		if err == nil {
			e.last = &result
		}
		close(e.done)
		delete(k.running, e)
		e.done, e.ended, e.took = nil, time.Now(), time.Since(began)
		k.trim()
	})
}

// guarded turns a panic into an error, as the goroutine of a request would.
func guarded[T any](ctx context.Context, count func(context.Context) (Result[T], error)) (result Result[T], err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
		}
	}()
	return count(ctx)
}

// trim drops the results that were asked for least recently. One always stays, whatever its size.
func (k *Keeper[T]) trim() {
	for len(k.entries) > 1 {
		size, oldest := 0, ""
		var asked time.Time
		for key, e := range k.entries {
			if e.last != nil {
				size += e.last.Size
			}
			if asked.IsZero() || e.asked.Before(asked) {
				oldest, asked = key, e.asked
			}
		}
		if size <= maxSize && len(k.entries) <= maxKept {
			return
		}
		delete(k.entries, oldest)
	}
}

func (k *Keeper[T]) cancel() {
	for _, cancel := range k.running {
		cancel()
	}
}

// Close ends the running counts and waits for them. No further count is started.
func (k *Keeper[T]) Close() {
	k.mu.Lock()
	k.closed = true
	k.cancel()
	k.mu.Unlock()
	k.counts.Wait()
}
