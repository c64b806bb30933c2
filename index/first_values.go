package index

import (
	"bytes"
	"errors"
	"math"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// Two signers may send their first value for one source and question at the same moment, and each node then finds
// that nobody has one. So such a claim comes with the log index of that check (assertion.FirstValue), and applying
// refuses it if another signer has set a value since.

// maxFirstValueLag is through how many log entries applying looks back. It is part of the log's format.
const maxFirstValueLag = 1024

// sourceOnQuestion is a source under one pair of names.
type sourceOnQuestion struct {
	assertion.Question
	source assertion.Hash
}

// recentSets has the claims that set a value after a log index, so that a batch reads those records only once.
// What an erasure or expiry has removed stays in it.
type recentSets struct {
	after  uint64
	hashes map[sourceOnQuestion][]assertion.Hash
}

func (r *recentSets) note(c *assertion.Claim) {
	if c.SetsValue() {
		at := sourceOnQuestion{assertion.Question{Subject: c.Subject, Predicate: c.Predicate}, c.SourceHash}
		r.hashes[at] = append(r.hashes[at], c.Hash)
	}
}

// setsAfter returns at least the claims that set a value after a log index. The batch adds those that it creates.
func (b *Batch) setsAfter(after uint64) (*recentSets, error) {
	if b.recentSets == nil {
		b.recentSets = &recentSets{after: math.MaxUint64, hashes: map[sourceOnQuestion][]assertion.Hash{}}
	}
	sets := b.recentSets
	if after >= sets.after {
		return sets, nil
	}

	first, mark := newSeq(assertion.Position{Index: after + 1}), []byte(assertion.MetaComplete)
	err := b.db.walkGroupsFrom(b.readable, []byte{spaceClaim}, key(spaceClaim, first[:]), seqLen, func(k, raw []byte) (bool, error) {
		at := seq(k[1:])
		if at.position().Index > sets.after {
			return false, errStop
		}
		if !bytes.Contains(raw, mark) {
			return false, nil
		}

		stored, err := decodeStored(at, bytes.Clone(raw))
		if err != nil {
			return false, b.db.checkCorruption(err)
		}
		sets.note(&stored.claim)
		return false, nil
	})
	sets.after = after
	return sets, err
}

// isForestalled reports whether another signer has set a value for the source and question of a claim since the
// node's check, and the claim's own signer has not.
func (b *Batch) isForestalled(a *assertion.Assertion, first *assertion.FirstValue, c assertion.Commit) (forestalled bool, _ error) {
	if first == nil {
		return false, nil
	}

	after := max(first.Checked, c.Index-min(c.Index, maxFirstValueLag))
	rivals, err := b.setsBeside(a, first.Scope, after)
	if err != nil {
		return false, err
	}

	keys := b.head.keys
	for _, hash := range rivals {
		stored, err := b.loadByHash(hash)
		if errors.Is(err, pebble.ErrNotFound) {
			continue
		}
		if err != nil {
			return false, err
		}

		set := &stored.claim
		signer := set.Signatures[0].AgentID
		switch {
		case set.Commit.Index <= after, !set.Visible():
		case keys.Signed(a, signer):
			return false, nil
		case keys.MayWrite(signer):
			forestalled = true
		}
	}
	return forestalled, nil
}

// setsBeside returns what setsAfter has for the source of a claim, under all names of its question.
func (b *Batch) setsBeside(a *assertion.Assertion, scope string, after uint64) (hashes []assertion.Hash, _ error) {
	sets, err := b.setsAfter(after)
	if err != nil {
		return nil, err
	}

	v := &View{db: b.db, snapshot: b.readable, head: b.head}
	names, err := v.namesOf(assertion.Question{Subject: a.Subject, Predicate: a.Predicate}, scope)
	if err != nil {
		return nil, err
	}

	for _, subject := range names.subjects {
		for _, predicate := range names.predicates {
			hashes = append(hashes, sets.hashes[sourceOnQuestion{assertion.Question{Subject: subject, Predicate: predicate}, a.SourceHash}]...)
		}
	}
	return hashes, nil
}
