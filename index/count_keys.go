package index

import (
	"io"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// CountKeys makes the view and its later forks add to a counter each key that an iterator comes upon, and each
// point read, whether it finds something or not. It slows reads down, and is meant for measuring their cost.
func (v *View) CountKeys(keys *atomic.Int64) { v.snapshot = keyCounter{v.snapshot, keys} }

// committed reports whether the view shows a commit, and not a batch.
func (v *View) committed() bool {
	reader := v.snapshot
	if counter, ok := reader.(keyCounter); ok {
		reader = counter.Reader
	}
	_, ok := reader.(*numberedSnapshot)
	return ok
}

type keyCounter struct {
	pebble.Reader
	keys *atomic.Int64
}

func (c keyCounter) Get(key []byte) ([]byte, io.Closer, error) {
	c.keys.Add(1)
	return c.Reader.Get(key)
}

func (c keyCounter) NewIter(o *pebble.IterOptions) (*pebble.Iterator, error) {
	counted := *o
	counted.SkipPoint = func([]byte) bool {
		c.keys.Add(1)
		return false
	}
	return c.Reader.NewIter(&counted)
}
