package search

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"sync/atomic"

	"github.com/stemedb/stemedb/index/search/segments"
	"github.com/stemedb/stemedb/internal/load/pace"
)

var (
	// errUnusable means that the index has to be built again.
	errUnusable = errors.New("the search index is unusable")
	errNotSaved = errors.New("the search index could not be saved: check the space and the permissions of its folder")
)

// engine is one open index. It has one writer and any number of readers.
type engine struct {
	*segments.Set
	codes codeCache
	// damage is what a reader has found wrong.
	damage atomic.Pointer[error]
}

// openEngine does not verify the checksums of the files; scrub does.
func (x *Index) openEngine(dir string) (*engine, error) {
	set, err := segments.Open(dir, x.config.Budget.Worker(pace.Search, x.awaited).Step)
	if segments.Exhausted(err) {
		return nil, fmt.Errorf("open the search index: %w", err)
	}
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errUnusable, err)
	}
	return &engine{Set: set}, nil
}

// health reports damage, and failures of the saving in the background.
func (e *engine) health() error {
	if damage := e.damage.Load(); damage != nil {
		return *damage
	}
	return explain(e.Err())
}

// explain says what an error of saving means for the index.
func explain(err error) error {
	switch {
	case err == nil, segments.Exhausted(err):
		return err
	case errors.Is(err, segments.ErrDamaged):
		return fmt.Errorf("%w: %w", errUnusable, err)
	}
	return fmt.Errorf("%w: %w", errNotSaved, err)
}

// write makes some batches visible together, with the checkpoint that holds after them.
func (e *engine) write(ctx context.Context, at checkpoint, batches ...*segments.Batch) error {
	note, err := at.encode()
	if err != nil {
		return err
	}
	return guarded(func() error { return explain(e.Apply(ctx, note, batches...)) })
}

// scrub verifies the files of an open index.
func (e *engine) scrub(ctx context.Context) error {
	return e.inspect(func(s *Snapshot) error {
		err := s.stored.Verify(ctx)
		if ctx.Err() == nil {
			return explain(err)
		}
		return ctx.Err()
	})
}

// guarded turns a panic into an error, because readers trust the files that are mapped into memory.
func guarded(work func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("%w: %v", errUnusable, cause)
		}
	}()
	return work()
}
