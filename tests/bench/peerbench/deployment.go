package peerbench

import (
	"context"
	"errors"
	"fmt"
	"sync"
)

// deployment says how the nodes of a system are set up.
type deployment int

const (
	// bare nodes are new, and have the default settings.
	bare deployment = iota
	// bareWithTLS nodes encrypt their connections to clients and to each other.
	bareWithTLS
	// production nodes have TLS too. They authenticate the clients, and their leader serves otherWatches.
	// StemeDB's also have otherKeys and a full audit log.
	production
)

const (
	// otherWatches follow subjects that no load writes.
	otherWatches = 400
	// otherKeys belong to tenants, and no load uses them.
	otherKeys = 2000
)

// Watch opens watch number i, which lasts as long as ctx. wait discards its events, and returns why it has ended.
type Watch func(ctx context.Context, i int) (wait func() error, err error)

// watches are held open beside the loads. The zero value has none.
type watches struct {
	ctx     context.Context
	end     context.CancelCauseFunc
	readers sync.WaitGroup
}

// open opens otherWatches. Call close even if it fails.
func (w *watches) open(ctx context.Context, watch Watch) error {
	w.ctx, w.end = context.WithCancelCause(ctx)
	for i := range otherWatches {
		wait, err := watch(w.ctx, i)
		if err != nil {
			return fmt.Errorf("open watch %d: %w", i, err)
		}

		w.readers.Go(func() { w.end(errors.Join(fmt.Errorf("watch %d has ended", i), wait())) })
	}
	return nil
}

// check returns an error if a watch has ended, since a load would then cost less than it should.
func (w *watches) check() error {
	if w.ctx == nil {
		return nil
	}
	return context.Cause(w.ctx)
}

func (w *watches) close() {
	if w.end != nil {
		w.end(nil)
	}
	w.readers.Wait()
}
