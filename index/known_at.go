package index

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// timeBoundary is the sequence of the first claim that was committed after a time.
type timeBoundary struct {
	at    uint64
	first seq
}

// knewClaim reports, from its sequence alone, whether a claim had been
// committed.
func (v *View) knewClaim(s seq) (bool, error) {
	if v.known == nil || v.hiddenUntilPublished(s.position()) {
		return v.known == nil, nil
	}
	if *v.known == math.MaxUint64 {
		return !v.isPastEnd(s.position()), nil
	}
	if v.knownBoundary == nil || v.knownBoundary.at != *v.known {
		first, err := v.firstUnknown(spaceClaim, *v.known)
		if err != nil {
			return false, v.db.checkCorruption(err)
		}
		v.knownBoundary = &timeBoundary{*v.known, first}
	}
	return bytes.Compare(s[:], v.knownBoundary.first[:]) < 0 && !v.isPastEnd(s.position()), nil
}

// PositionBefore is the position after which the feed has what was committed or published at or
// after a time.
func (v *View) PositionBefore(at uint64) (assertion.Position, error) {
	if at == 0 {
		return assertion.Position{}, nil
	}
	last := v.head.applied.Index
	if hiddenFrom, err := v.hiddenFromAt(at - 1); err != nil {
		return assertion.Position{}, err
	} else if hiddenFrom != 0 {
		last = hiddenFrom - 1
	}
	for _, space := range []byte{spaceClaim, spaceEntry} {
		first, err := v.firstUnknown(space, at-1)
		if err != nil {
			return assertion.Position{}, v.db.checkCorruption(err)
		}
		last = min(last, first.position().Index-1)
	}
	return assertion.EndOf(last), nil
}

// LastCommitBy returns the commit time of the last record that was committed at or before a time, or 0.
func (v *View) LastCommitBy(at uint64) (last uint64, _ error) {
	for _, space := range []byte{spaceClaim, spaceEntry} {
		committed, err := v.lastCommitIn(space, at)
		if err != nil {
			return 0, v.db.checkCorruption(err)
		}
		last = max(last, committed)
	}
	return last, nil
}

func (v *View) lastCommitIn(space byte, at uint64) (committed uint64, err error) {
	first, err := v.firstUnknown(space, at)
	if err != nil {
		return 0, err
	}

	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: []byte{space}, UpperBound: key(space, first[:])})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, it.Error(), it.Close()) }()

	if it.Last() {
		_, committed, err = committedAt(it)
	}
	return committed, err
}

// firstUnknownEntry is a sequence from which on the view knows no entry. In the present it is past all.
func (v *View) firstUnknownEntry() (seq, error) {
	if v.known == nil || *v.known == math.MaxUint64 {
		return pastEveryClaim(), nil
	}
	first, err := v.firstUnknown(spaceEntry, *v.known)
	return first, v.db.checkCorruption(err)
}

// firstUnknown is the sequence of the first claim, or other entry, that was committed after a
// time, or one past all. Since committed_at never decreases in log
// order, it is found by bisection.
func (v *View) firstUnknown(space byte, at uint64) (first seq, err error) {
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: []byte{space}, UpperBound: []byte{space + 1}})
	if err != nil {
		return first, err
	}
	defer func() { err = errors.Join(err, it.Error(), it.Close()) }()
	first = pastEveryClaim()
	// The first unknown claim is the first at or behind some index in [low, high].
	low, high := uint64(0), v.head.applied.Index+1
	for low < high {
		middle := low + (high-low)/2
		from := newSeq(assertion.Position{Index: middle})
		if !it.SeekGE(key(space, from[:])) {
			if err := it.Error(); err != nil {
				return first, err
			}
			high = middle
			continue
		}
		s, committed, err := committedAt(it)
		if err != nil {
			return first, err
		}
		if committed > at {
			first, high = s, middle
		} else {
			low = s.position().Index + 1 // an entry's claims are committed together
		}
	}
	return first, nil
}

func pastEveryClaim() (s seq) {
	for i := range s {
		s[i] = 0xff
	}
	return s
}

// committedAt reads the sequence and the commit time of the record that an
// iterator of spaceClaim or spaceEntry stands at.
func committedAt(it *pebble.Iterator) (s seq, at uint64, err error) {
	k, raw := it.Key(), it.Value()
	if len(k) == 1+seqLen && k[0] == spaceEntry && len(raw) >= entryHead {
		return seq(k[1:]), binary.BigEndian.Uint64(raw[2:]), nil
	}
	if len(k) != 1+seqLen || !isStoredClaim(raw) {
		return s, 0, fmt.Errorf("%w: record %x has no known form", ErrCorrupt, k)
	}
	return seq(k[1:]), binary.BigEndian.Uint64(raw[3:]), nil
}
