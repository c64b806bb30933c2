package index

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// FeedItems is Feed for a follower of the log. It reads only the question of each claim, which takes
// half the time.
func (v *View) FeedItems(after assertion.Position, limit int, kinds ...assertion.Kind) (items []cluster.FeedItem, more bool, err error) {
	var last assertion.Question
	more, err = v.walkFeed(after, limit, false, kinds, func(s seq, raw []byte) (err error) {
		last, err = storedQuestion(s, raw, last)
		items = append(items, cluster.FeedItem{Position: s.position(), Question: last, Bytes: len(last.Subject) + len(last.Predicate)})
		return v.db.checkCorruption(err)
	}, func(e assertion.Event, size int) {
		items = append(items, cluster.FeedItem{Position: e.Commit.Position, Event: &e, Bytes: size})
	})
	if err != nil {
		return nil, false, err
	}
	return items, more, nil
}

// ClaimAt returns the claim of a FeedItem in its present state, or cluster.ErrNotFound if it was erased.
func (v *View) ClaimAt(p assertion.Position) (*assertion.Claim, error) {
	raw, err := v.db.get(v.snapshot, claimKey(newSeq(p)))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, cluster.ErrNotFound
	}
	if err != nil {
		return nil, err
	}
	stored, err := decodeStored(newSeq(p), raw)
	if err != nil {
		return nil, v.db.checkCorruption(err)
	}
	c, err := v.asKnown(stored)
	if c == nil && err == nil {
		return nil, cluster.ErrNotFound
	}
	return c, err
}

// storedQuestion reads the names of a stored claim. It shares those that are as expected.
func storedQuestion(q seq, b []byte, expected assertion.Question) (assertion.Question, error) {
	var s storedClaim
	record, err := s.decodeHead(q, b, false)
	if err != nil {
		return expected, err
	}
	subject, predicate, ok := recordNames(record)
	if !ok {
		return expected, fmt.Errorf("%w: stored claim %x does not begin with its names", ErrCorrupt, q)
	}
	if string(subject) != expected.Subject {
		expected.Subject = string(subject)
	}
	if string(predicate) != expected.Predicate {
		expected.Predicate = string(predicate)
	}
	return expected, nil
}

// The major types of CBOR with which a record begins.
const cborBytes, cborText, cborArray = 2, 3, 4

// recordNames finds the first two fields of the content in what Assertion.MarshalBinary writes.
func recordNames(record []byte) (subject, predicate []byte, ok bool) {
	rest := record[min(1, len(record)):] // after the version
	for _, major := range [...]byte{cborArray, cborBytes, cborArray} {
		_, rest = cborHead(rest, major)
	}
	var names [2][]byte
	for i := range names {
		var length int
		length, rest = cborHead(rest, cborText)
		if rest == nil || length > len(rest) {
			return nil, nil, false
		}
		names[i], rest = rest[:length], rest[length:]
	}
	return names[0], names[1], true
}

// cborHead reads the length that begins an item. rest is nil unless that is of the major type.
func cborHead(b []byte, major byte) (length int, rest []byte) {
	const oneByte, fourBytes = 24, 26
	if len(b) == 0 || b[0]>>5 != major || b[0]&31 > fourBytes {
		return 0, nil
	}
	if b[0]&31 < oneByte {
		return int(b[0] & 31), b[1:]
	}
	size := 1 << (b[0]&31 - oneByte)
	if len(b) <= size {
		return 0, nil
	}
	for _, digit := range b[1 : 1+size] {
		length = length<<8 | int(digit)
	}
	return length, b[1+size:]
}
