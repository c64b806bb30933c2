package index

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
)

// KeyChangeWalk is a walk over what differs between two histories of keys. It goes in bounded chunks,
// each of which may read another view, and may come upon a claim more than once.
//
// The walk has parts, each a range of keys: the claims of each signing key that stands otherwise,
// then the entries behind the earliest point that moved, and then, for each hash that a revocation
// lists, the claim and the entries that have it.
type KeyChangeWalk struct {
	before, after *assertion.KeyHistory
	signers       []signedAfter
	earliest      assertion.Position
	listed        []assertion.Hash
	at            keyChangeCursor
}

// signedAfter selects the claims of a signing key that came behind a point.
type signedAfter struct {
	agent assertion.AgentID
	point assertion.Position
}

// keyChangeCursor is where a KeyChangeWalk goes on: in which part, at which key, and at which of the claims
// that the entry there has hidden or brought back.
type keyChangeCursor struct {
	part, affected uint64
	key            []byte
}

func (c keyChangeCursor) encode() []byte {
	return append(binary.AppendUvarint(binary.AppendUvarint(nil, c.part), c.affected), c.key...)
}

// decodeKeyChangeCursor reads an empty cursor as the beginning.
func decodeKeyChangeCursor(raw []byte) (c keyChangeCursor, err error) {
	if len(raw) == 0 {
		return c, nil
	}
	n := numberReader{b: raw}
	c.part, c.affected = n.uvarint(), n.uvarint()
	c.key = n.b
	return c, n.err
}

// NewKeyChangeWalk begins the walk between a history and the one that follows from one more change.
func NewKeyChangeWalk(before, after *assertion.KeyHistory) *KeyChangeWalk {
	d, r := before.Difference(after), &KeyChangeWalk{before: before, after: after, earliest: assertion.EndOfLog()}
	points := d.Moved
	if changes := after.Changes(); len(changes) > 0 { // a key that is revoked from now on has signed nothing since
		now := changes[len(changes)-1].Commit.Position
		maps.DeleteFunc(points, func(_ assertion.AgentID, point assertion.Position) bool { return point.Compare(now) >= 0 })
	}
	for _, point := range points {
		if point.Compare(r.earliest) < 0 {
			r.earliest = point
		}
	}
	for _, agent := range d.Revoiced {
		points[agent] = assertion.Position{}
	}
	for agent, point := range points {
		r.signers = append(r.signers, signedAfter{agent, point})
	}
	slices.SortFunc(r.signers, func(a, b signedAfter) int { return bytes.Compare(a.agent[:], b.agent[:]) })
	slices.SortFunc(d.Listed, func(a, b assertion.Hash) int { return bytes.Compare(a[:], b[:]) })
	r.listed = slices.Compact(d.Listed)
	return r
}

// Next visits the next claims that may count otherwise, and reports whether the walk goes on.
func (r *KeyChangeWalk) Next(v *View, visit func(*assertion.Claim)) (more bool, err error) {
	s := keyChangeChunk{KeyChangeWalk: r, view: v, left: SliceSteps,
		claim: func(s *storedClaim) error { visit(&s.claim); return nil },
		entry: func(recordedEntry) error { return nil }}
	return s.walk()
}

// keyChangeChunk is one bounded piece of a KeyChangeWalk.
type keyChangeChunk struct {
	*KeyChangeWalk
	view *View
	// left is how many steps it may still take. The visitors may lower it.
	left int
	// claim visits a claim, with all of its signatures, of which a signature, supersession, visibility change or
	// transition stands otherwise. entry visits an entry that is void in only one of the histories.
	claim func(*storedClaim) error
	entry func(recordedEntry) error
	// claims is open during a walk. The claims of a key mostly lie close together, and one iterator
	// keeps their blocks at hand.
	claims *pebble.Iterator
}

// amongClaims are the options of keyChangeChunk.claims.
var amongClaims = pebble.IterOptions{LowerBound: []byte{spaceClaim}, UpperBound: []byte{spaceClaim + 1}}

// walk visits some claims, and goes on until the steps are used up. It reports whether anything is left.
func (s *keyChangeChunk) walk(first ...seq) (more bool, err error) {
	if s.claims, err = s.view.snapshot.NewIter(&amongClaims); err != nil {
		return false, s.view.db.checkCorruption(err)
	}
	defer func() { err = errors.Join(err, s.view.db.checkCorruption(s.claims.Close())) }()
	for _, at := range first {
		if err := s.signedClaim(at); err != nil {
			return false, err
		}
	}
	for parts := uint64(len(s.signers) + 1 + 2*len(s.listed)); s.at.part < parts; s.at = (keyChangeCursor{part: s.at.part + 1}) {
		prefix, start, visit := s.part(int(s.at.part))
		if len(s.at.key) > 0 {
			start = s.at.key
		}
		s.left -= costPerKey
		if start == nil {
			start = prefix
		}
		err := s.view.db.walkGroupsFrom(s.view.snapshot, prefix, start, 0, func(k, value []byte) (bool, error) {
			if !bytes.Equal(k, s.at.key) {
				s.at.affected = 0
			}
			err := visit(k, value)
			s.left -= costPerKey
			if err == nil && s.left <= 0 {
				s.at.key, s.at.affected, err = slices.Concat(k, zero), 0, errStop
			} else if errors.Is(err, errStop) { // in the middle of this key
				s.at.key = bytes.Clone(k)
			}
			more = errors.Is(err, errStop)
			return false, err
		})
		if err != nil || more {
			return more, err
		}
		if s.left <= 0 {
			s.at = keyChangeCursor{part: s.at.part + 1}
			return s.at.part < parts, nil
		}
	}
	return false, nil
}

// part returns the keys of a part, where they begin if that is not at the first, and what to do with each.
func (s *keyChangeChunk) part(n int) (prefix, start []byte, visit func(k, value []byte) error) {
	if n < len(s.signers) {
		signer := s.signers[n]
		return key(spaceAgent, signer.agent[:]), nil, func(k, _ []byte) error {
			o, err := orderAtEnd(k)
			if err != nil || o.seq().position().Compare(signer.point) <= 0 {
				return err
			}
			return s.signedClaim(o.seq())
		}
	}
	n -= len(s.signers)
	if n == 0 {
		from, signed := newSeq(s.earliest), assertion.SignedKinds()
		return []byte{spaceEntry}, key(spaceEntry, from[:], zero), func(k, value []byte) error {
			if !slices.Contains(signed, kindOf(value)) {
				return nil
			}
			return s.signedEntry(seq(k[1:]))
		}
	}
	h := s.listed[(n-1)/2]
	if n%2 == 1 {
		return hashKey(h), nil, func(_, _ []byte) error { return s.byHash(h, s.signedClaim) }
	}
	return lookup(aboutHash, h[:]), nil, func(k, _ []byte) error { return s.signedEntry(seq(k[len(k)-seqLen:])) }
}

// byHash passes on the sequence of a claim, unless it is not stored.
func (s *keyChangeChunk) byHash(h assertion.Hash, visit func(seq) error) error {
	s.left -= costPerKey
	raw, err := s.view.db.get(s.view.snapshot, hashKey(h))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	at, err := s.view.db.decodeSeq(h, raw)
	if err != nil {
		return err
	}
	return visit(at)
}

// read returns nil for a claim that the open batch has erased.
func (s *keyChangeChunk) read(at seq) (*storedClaim, error) {
	s.left -= costPerRead
	s.claims.SetOptions(&amongClaims) // shows what a batch has written meanwhile
	if k := claimKey(at); !s.claims.SeekGE(k) || !bytes.Equal(s.claims.Key(), k) {
		return nil, s.view.db.checkCorruption(s.claims.Error())
	}
	raw, err := s.claims.ValueAndErr()
	if err != nil {
		return nil, s.view.db.checkCorruption(err)
	}
	stored, err := decodeStored(at, bytes.Clone(raw))
	return stored, s.view.db.checkCorruption(err)
}

// signedClaim visits a claim if one of its signatures stands otherwise, and then the parent of a transition too.
func (s *keyChangeChunk) signedClaim(at seq) error {
	c, err := s.read(at)
	if err != nil || c == nil || !c.claim.StandsOtherwise(s.before, s.after) {
		return err
	}
	if err := s.claim(c); err != nil || !c.claim.Transition() {
		return err
	}
	return s.byHash(*c.claim.ParentHash, s.affectedClaim)
}

func (s *keyChangeChunk) affectedClaim(at seq) error {
	c, err := s.read(at)
	if err != nil || c == nil {
		return err
	}
	return s.claim(c)
}

// signedEntry visits an entry if it is void in only one of the histories, and then the claims that it
// has withdrawn or restored. It returns errStop if the steps end among those.
func (s *keyChangeChunk) signedEntry(at seq) error {
	s.left -= costPerRead
	e, err := s.view.db.entryAt(s.view.snapshot, at)
	if cosigned, ok := e.Entry.(*assertion.Cosignature); ok {
		return s.byHash(cosigned.Hash, s.signedClaim)
	}
	if step, ok := e.Entry.(*assertion.ImportStep); ok {
		s.left -= len(step.Hashes) / hashesPerStep
	}
	if err != nil || s.before.Voids(e.Entry, at.position()) == s.after.Voids(e.Entry, at.position()) {
		return err
	}
	if s.at.affected == 0 {
		if err := s.entry(e); err != nil {
			return err
		}
	}
	if step, ok := e.Entry.(*assertion.ImportStep); ok && effects.OnlyLists(step) {
		return nil // it takes effect only through an undo or an edition
	}
	affected, err := s.view.affectedBy(e.Entry)
	for err == nil && s.at.affected < uint64(len(affected)) {
		err = s.byHash(affected[s.at.affected], s.affectedClaim)
		s.at.affected++
		if err == nil && s.left <= 0 && s.at.affected < uint64(len(affected)) {
			return errStop
		}
	}
	s.at.affected = 0
	return err
}

// hashesPerStep is how many hashes of an import's step are decoded in the time of one step of a job.
const hashesPerStep = 32

// affectedBy returns the claims that an entry may have hidden or brought back. The limits on the steps
// of imports bound their number.
func (v *View) affectedBy(e assertion.Entry) (claims []assertion.Hash, err error) {
	switch e := e.(type) {
	case *assertion.Supersession:
		return []assertion.Hash{e.Superseded}, nil
	case *assertion.ImportStep:
		if e.Action != assertion.ImportEdition && e.Action != assertion.ImportUndo {
			return e.Hashes, nil
		}
		for _, h := range e.Hashes {
			err := v.db.walkGroups(v.snapshot, lookup(aboutHash, h[:]), seqLen, func(k, _ []byte) (bool, error) {
				named, err := v.db.entryAt(v.snapshot, seq(k[len(k)-seqLen:]))
				more, unread := v.affectedBy(named.Entry)
				claims = append(claims, more...)
				return true, errors.Join(err, unread)
			})
			if err != nil {
				return nil, fmt.Errorf("read the step %s of an import: %w", h, err)
			}
		}
	}
	return claims, nil
}

// WalkKeyChange says what differs between a history of keys and the one that follows from one more change.
// It visits, once each and in no order, the claims that may count otherwise, with all of their
// signatures, and the other entries that are void in only one of the two. It ends soon after full
// reports true.
func (v *View) WalkKeyChange(before, after *assertion.KeyHistory, full func() bool, claim func(*assertion.Claim), entry func(recordedEntry) error) error {
	seen := map[seq]bool{}
	first := func(at seq) bool {
		defer func() { seen[at] = true }()
		return !seen[at]
	}
	s := keyChangeChunk{KeyChangeWalk: NewKeyChangeWalk(before, after), view: v,
		claim: func(s *storedClaim) error {
			if first(s.seq) {
				claim(&s.claim)
			}
			return nil
		},
		entry: func(e recordedEntry) error {
			if first(newSeq(e.Commit.Position)) {
				return entry(e)
			}
			return nil
		}}
	for {
		s.left = SliceSteps
		if more, err := s.walk(); err != nil || !more || full() {
			return err
		}
	}
}
