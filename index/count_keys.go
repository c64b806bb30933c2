package index

import (
	"io"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2"
)

// CountKeys makes the view and its later forks add to a counter each key that an iterator comes upon, and each
// point read, whether it finds something or not. It slows reads down, and is meant for measuring their cost.
func (v *View) CountKeys(keys *atomic.Int64) { v.snapshot = keyCounter{Reader: v.snapshot, keys: keys} }

// CountKeysAndBytes is CountKeys that also adds up the sizes of those keys and their values.
func (v *View) CountKeysAndBytes(keys, bytes *atomic.Int64) {
	v.snapshot = keyCounter{v.snapshot, keys, bytes}
}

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
	keys  *atomic.Int64
	bytes *atomic.Int64 // may be nil
}

func (c keyCounter) Get(key []byte) ([]byte, io.Closer, error) {
	c.keys.Add(1)
	value, closer, err := c.Reader.Get(key)
	if c.bytes != nil {
		c.bytes.Add(int64(len(key) + len(value)))
	}
	return value, closer, err
}

func (c keyCounter) NewIter(o *pebble.IterOptions) (*pebble.Iterator, error) {
	counted := *o
	counted.SkipPoint = func(key []byte) bool {
		if c.bytes == nil {
			c.keys.Add(1)
		} else if _, closer, err := c.Get(key); err == nil { // the iterator does not show the value here
			_ = closer.Close()
		}
		return false
	}
	return c.Reader.NewIter(&counted)
}
