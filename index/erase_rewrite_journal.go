package index

import (
	"context"
	"errors"
	"slices"
	"sync"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// journal queues the batches that are committed during a Rewrite, in a file.
type journal struct {
	file vfs.File
	read int64 // offset of the first batch that was not replayed

	mu    sync.Mutex
	sizes []int // of the batches from there on
	err   error
}

// record appends a batch, unless j is nil. A failure ends the rewrite, not the commit.
func (j *journal) record(batch *pebble.Batch) {
	if j == nil {
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.err == nil {
		var size int
		size, j.err = j.file.Write(slices.Clone(batch.Repr())) // a vfs.File may modify its argument
		j.sizes = append(j.sizes, size)
	}
}

// replay applies the batches that were recorded since the last call.
func (j *journal) replay(ctx context.Context, to *pebble.DB) error {
	j.mu.Lock()
	sizes, err := j.sizes, j.err
	j.sizes = nil
	j.mu.Unlock()
	if err != nil {
		return err
	}
	for _, size := range sizes {
		repr := make([]byte, size)
		if _, err := j.file.ReadAt(repr, j.read); err != nil {
			return err
		}
		j.read += int64(size)
		batch := to.NewBatch()
		err := batch.SetRepr(repr)
		if err == nil {
			err = batch.Commit(pebble.NoSync)
		}
		err = errors.Join(err, batch.Close(), ctx.Err())
		if err != nil {
			return err
		}
	}
	return nil
}

func (j *journal) close() error {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.err = ErrClosed
	return j.file.Close()
}
