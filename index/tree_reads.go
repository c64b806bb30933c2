package index

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// leafRun is the leaves under one key. It is valid until its iterator moves.
type leafRun struct {
	first  uint64
	leaves []byte
}

func (r leafRun) end() uint64 { return r.first + uint64(len(r.leaves)/runLeafBytes) }

// leaf takes the index of a leaf in the tree.
func (r leafRun) leaf(index uint64) (seq, assertion.Hash) {
	raw := r.leaves[int(index-r.first)*runLeafBytes:]
	return seq(raw), assertion.Hash(raw[seqLen:])
}

// leafRunIterator finds the runs of leaves.
type leafRunIterator struct{ *pebble.Iterator }

func (d *DB) withRuns(r pebble.Reader, use func(leafRunIterator) error) error {
	it, err := r.NewIter(&pebble.IterOptions{LowerBound: runKey(0), UpperBound: runKey(math.MaxUint64)})
	if err != nil {
		return d.checkCorruption(err)
	}
	return d.checkCorruption(errors.Join(use(leafRunIterator{it}), it.Close()))
}

func (it leafRunIterator) current() (leafRun, error) {
	if !it.Valid() {
		return leafRun{}, it.Error()
	}
	raw, err := it.ValueAndErr()
	if err == nil && (len(it.Key()) != len(runKey(0)) || len(raw) == 0 || len(raw)%runLeafBytes != 0) {
		err = fmt.Errorf("%w: the leaves at %x have %d bytes", ErrCorrupt, it.Key(), len(raw))
	}
	if err != nil {
		return leafRun{}, err
	}
	return leafRun{binary.BigEndian.Uint64(it.Key()[2:]), raw}, nil
}

// holding returns the run with a leaf.
func (it leafRunIterator) holding(index uint64) (leafRun, error) {
	it.SeekLT(runKey(index + 1))
	return it.currentHolding(index)
}

func (it leafRunIterator) currentHolding(index uint64) (leafRun, error) {
	r, err := it.current()
	if err == nil && (index < r.first || index >= r.end()) {
		err = fmt.Errorf("%w: leaf %d of the tree is missing", ErrCorrupt, index)
	}
	return r, err
}

// each visits the leaves from one index up to another.
func (it leafRunIterator) each(from, to uint64, visit func(seq, assertion.Hash) error) (err error) {
	var r leafRun
	for index := from; index < to && err == nil; index++ {
		if index == from {
			r, err = it.holding(index)
		} else if index == r.end() {
			it.Next()
			r, err = it.currentHolding(index)
		}
		if err == nil {
			err = visit(r.leaf(index))
		}
	}
	return err
}

// countLeaves reads the size of the tree from its last run, which saves every batch a key.
func (d *DB) countLeaves(r pebble.Reader) (size uint64, err error) {
	err = d.withRuns(r, func(it leafRunIterator) error {
		it.Last()
		last, err := it.current()
		size = last.end()
		return err
	})
	return size, err
}

// leavesThrough returns how many leaves a tree of some size had after a log index.
func (d *DB) leavesThrough(r pebble.Reader, index, size uint64) (leaves uint64, err error) {
	err = d.withRuns(r, func(it leafRunIterator) error {
		for high := size; leaves < high; {
			run, err := it.holding(leaves + (high-leaves)/2)
			if err != nil {
				return err
			}

			later := run.first
			for ; later < run.end(); later++ {
				if at, _ := run.leaf(later); at.position().Index > index {
					high = later
					break
				}
			}
			if later > run.first {
				leaves = later
			}
		}
		return nil
	})
	return leaves, err
}

// TreeSize is the number of leaves in the tree over the history. It is 0 before proof.Format.
func (v *View) TreeSize() uint64 { return v.head.leaves }

// LeafHashes returns the hashes of the leaves from one index up to another, at most TreeSize.
func (v *View) LeafHashes(from, to uint64) (hashes []assertion.Hash, err error) {
	hashes = make([]assertion.Hash, 0, to-from)
	err = v.db.withRuns(v.snapshot, func(it leafRunIterator) error {
		return it.each(from, to, func(_ seq, hash assertion.Hash) error {
			hashes = append(hashes, hash)
			return nil
		})
	})
	return hashes, err
}

// LeafAt returns the leaf that follows from the record at a position, and the index of the first
// leaf at that position. The error is cluster.ErrNotFound if either is not there.
func (v *View) LeafAt(p assertion.Position) (leaf proof.Leaf, index uint64, err error) {
	s, found := newSeq(p), false
	err = v.db.withRuns(v.snapshot, func(it leafRunIterator) error {
		for low, high := uint64(0), v.head.leaves; low < high && !found; {
			r, err := it.holding(low + (high-low)/2)
			if err != nil {
				return err
			}
			if first, _ := r.leaf(r.first); first.position().Compare(p) > 0 {
				high = r.first
				continue
			}
			for low = r.first; low < r.end() && !found; low++ {
				at, _ := r.leaf(low)
				index, found = low, at == s
			}
		}
		return nil
	})
	if err != nil {
		return leaf, 0, err
	}
	r, err := v.recordAt(s)
	if err == nil && (r == nil || !found) {
		err = fmt.Errorf("%w: the tree has no leaf for a record at position %d.%d", cluster.ErrNotFound, p.Index, p.Offset)
	}
	if err != nil {
		return leaf, 0, err
	}
	leaf, err = v.leafOf(r)
	return leaf, index, err
}

// leafOf returns the leaf that follows from a record, and gives the record its salt.
func (v *View) leafOf(r *storedRecord) (_ proof.Leaf, err error) {
	if r.entry == nil {
		return r.ClaimLeaf(r.claim), nil
	}
	if r.Salt, err = v.db.salt(v.snapshot, newSeq(r.Commit.Position)); err != nil {
		return proof.Leaf{}, err
	}
	return r.EntryLeaf(r.entry)
}

// salt returns nil for a record that has none.
func (d *DB) salt(r pebble.Reader, s seq) ([]byte, error) {
	salt, err := d.get(r, saltKey(s))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	return salt, err
}

// erasedLeaf returns the leaf with a hash if an erasure has taken its record, and otherwise nil.
func (v *View) erasedLeaf(hash assertion.Hash) (*proof.Leaf, error) {
	raw, err := v.db.get(v.snapshot, erasedLeafKey(hash))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	leaf, err := proof.ParseLeaf(raw)
	return &leaf, err
}
