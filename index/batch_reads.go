package index

import (
	"bytes"
	"errors"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/batchrepr"
)

// A batch answers most of its lookups from memory: from the keyFilters and the supportCache.
// They are fed from the bytes of Pebble's batches, so code that writes need not know of them.

// seek returns the value of a key as the readable batch shows it, or pebble.ErrNotFound. It is fastest for
// keys that are missing or were written recently. The value is valid until the next seek.
func (b *Batch) seek(key []byte) (value []byte, err error) {
	if err := b.observeReadable(); err != nil {
		return nil, err
	}
	known := false
	switch key[0] {
	case spaceHash:
		known = b.db.hashes.excludes(key)
	case spaceSupport:
		known = b.db.questions.excludes(key)
		if !known {
			value, known = b.db.writer.support.get(key)
		}
	}
	switch {
	case !known:
		return b.seekStored(bytes.Clone(key)) // so that callers can keep the key on their stack
	case len(value) == 0:
		return nil, pebble.ErrNotFound
	}
	return value, nil
}

// seekStored is seek in Pebble.
func (b *Batch) seekStored(key []byte) (value []byte, err error) {
	if b.readableIter == nil {
		b.readableIter, err = b.readable.NewIter(&unlikely)
		if err != nil {
			return nil, b.db.checkCorruption(err)
		}
	} else {
		b.readableIter.SetOptions(&unlikely) // shows what was written to the readable batch meanwhile
	}
	return b.db.seek(b.readableIter, key)
}

// observeReadable observes what was written to the readable batch since the last call.
func (b *Batch) observeReadable() error {
	writes := b.readable.Reader()[b.observed:]
	if len(writes) == 0 {
		return nil
	}
	b.observed += len(writes)
	return b.db.observe(writes)
}

// observe passes writes on to the filters and the cache. Observing them again does no harm.
func (d *DB) observe(writes batchrepr.Reader) error {
	d.writer.support.mu.Lock()
	defer d.writer.support.mu.Unlock()
	for {
		kind, k, value, ok, err := writes.Next()
		switch {
		case !ok:
			return err
		case kind != pebble.InternalKeyKindSet && kind != pebble.InternalKeyKindDelete: // a range is deleted
			d.writer.support.reset(suspended)
		case k[0] == spaceHash:
			d.hashes.add(k)
		case k[0] == spaceSupport:
			d.questions.add(k)
			if err := d.writer.support.write(k, value); err != nil {
				return d.checkCorruption(err)
			}
		default:
			d.used.add(k)
		}
	}
}

// firstOrder returns the first order after a prefix.
func (b *Batch) firstOrder(prefix []byte) (o orderKey, found bool, err error) {
	it, err := b.readable.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return o, false, b.db.checkCorruption(err)
	}
	if it.First() {
		if k := it.Key(); len(k) >= len(prefix)+orderLen {
			o, found = orderKey(k[len(prefix):len(prefix)+orderLen]), true
		}
	}
	return o, found, b.db.checkCorruption(errors.Join(it.Error(), it.Close()))
}

// walkPrefix walks the keys below a prefix, as the batch leaves them.
func (b *Batch) walkPrefix(prefix []byte, visit func(k, value []byte) error) error {
	it, err := b.readable.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return b.db.checkCorruption(err)
	}
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		err = visit(it.Key(), it.Value())
	}
	return b.db.checkCorruption(errors.Join(err, it.Error(), it.Close()))
}

// firstWithPrefix is the first key below a prefix with its value, nil if there is none.
func (b *Batch) firstWithPrefix(prefix []byte) (k, value []byte, err error) {
	it, err := b.readable.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return nil, nil, b.db.checkCorruption(err)
	}
	if it.First() {
		k, value = bytes.Clone(it.Key()[len(prefix):]), bytes.Clone(it.Value())
	}
	return k, value, b.db.checkCorruption(errors.Join(it.Error(), it.Close()))
}
