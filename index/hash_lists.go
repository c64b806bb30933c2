package index

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// The methods of this file expand short hashes. Each returns up to limit hashes
// that begin with a prefix, in order, at the cost of one seek for each.

// ClaimHashes finds claims, whatever their state. Erased ones are found only if no other is.
func (v *View) ClaimHashes(p assertion.HashPrefix, limit int) ([]assertion.Hash, error) {
	hashes, err := v.hashesIn(key(spaceHash), p, limit)
	if err != nil || len(hashes) > 0 {
		return hashes, err
	}
	return v.hashesIn(lookup(aboutErased), p, limit)
}

// AgentHashes finds the ids of agents that have signed a claim.
func (v *View) AgentHashes(p assertion.HashPrefix, limit int) ([]assertion.Hash, error) {
	return v.hashesIn(key(spaceAgent), p, limit)
}

// SourceHashes finds sources that are registered or that a claim rests on.
func (v *View) SourceHashes(p assertion.HashPrefix, limit int) (hashes []assertion.Hash, _ error) {
	for _, space := range [][]byte{key(spaceSource), key(spaceText), lookup(aboutSource)} {
		some, err := v.hashesIn(space, p, limit)
		if err != nil {
			return nil, err
		}
		hashes = append(hashes, some...)
	}
	slices.SortFunc(hashes, func(a, b assertion.Hash) int { return bytes.Compare(a[:], b[:]) })
	hashes = slices.Compact(hashes)
	return hashes[:min(len(hashes), limit)], nil
}

// EpochHashes finds declared epochs.
func (v *View) EpochHashes(p assertion.HashPrefix, limit int) (epochs []assertion.Hash, err error) {
	// Votes and the other signed entries are in the same space.
	err = v.walkHashes(lookup(aboutHash), p, func(h assertion.Hash) (bool, error) {
		_, err := v.Epoch(h)
		if errors.Is(err, cluster.ErrNotFound) {
			return true, nil
		}
		epochs = append(epochs, h)
		return len(epochs) < limit, err
	})
	return epochs, err
}

func (v *View) hashesIn(space []byte, p assertion.HashPrefix, limit int) (hashes []assertion.Hash, err error) {
	err = v.walkHashes(space, p, func(h assertion.Hash) (bool, error) {
		hashes = append(hashes, h)
		return len(hashes) < limit, nil
	})
	return hashes, err
}

// walkHashes visits the distinct hashes that follow space in a key and begin with p.
func (v *View) walkHashes(space []byte, p assertion.HashPrefix, visit func(assertion.Hash) (more bool, err error)) (err error) {
	it, err := v.snapshot.NewIter(&pebble.IterOptions{
		LowerBound: slices.Concat(space, p.First[:]),
		UpperBound: upperBound(slices.Concat(space, p.Last[:])),
	})
	if err != nil {
		return v.db.checkCorruption(err)
	}
	defer func() { err = errors.Join(err, v.db.checkCorruption(errors.Join(it.Error(), it.Close()))) }()
	end := len(space) + len(p.First)
	for ok := it.First(); ok; ok = it.SeekGE(upperBound(it.Key()[:end])) {
		if len(it.Key()) < end {
			return fmt.Errorf("%w: key %x is too short", ErrCorrupt, it.Key())
		}
		if more, err := visit(assertion.Hash(it.Key()[len(space):end])); err != nil || !more {
			return err
		}
	}
	return nil
}
