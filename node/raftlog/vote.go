package raftlog

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
)

// A voter that forgets a vote may vote again in the same term, and two leaders are
// elected. So the candidate is stored together with the term of the vote and a checksum. A
// voter whose vote is damaged moves to a later term, in which it has not voted: skipping
// terms does no harm.
const (
	// voteTag is the last byte of such a value. No candidate's address ends with it.
	voteTag = 0xc6
	// voteSeal is the length of what follows the candidate: term, checksum, tag.
	voteSeal = 8 + crc32.Size + 1
	// likelyTerms is the most by which a term can plausibly exceed that of the last entry.
	likelyTerms = 1 << 32
)

// sealVote encodes a vote for the stable store.
func sealVote(candidate []byte, term uint64) []byte {
	stored := binary.BigEndian.AppendUint64(append(make([]byte, 0, len(candidate)+voteSeal), candidate...), term)
	return append(binary.BigEndian.AppendUint32(stored, crc32.Checksum(stored, castagnoli)), voteTag)
}

// openVote decodes a stored vote. The term is 0 if an earlier version stored it, without a
// term.
//
// Errors: ErrDamaged.
func openVote(stored []byte) (candidate []byte, term uint64, err error) {
	end := len(stored) - voteSeal
	if end < 0 || stored[len(stored)-1] != voteTag {
		return stored, 0, nil
	}
	if crc32.Checksum(stored[:end+8], castagnoli) != binary.BigEndian.Uint32(stored[end+8:]) {
		return nil, 0, fmt.Errorf("%w: the last vote does not match its checksum", ErrDamaged)
	}
	return stored[:end], binary.BigEndian.Uint64(stored[end:]), nil
}

// storedVote is raft's term and last vote as they are stored.
type storedVote struct {
	term, votedIn uint64
	vote          []byte
}

// check verifies that the values fit together, given the term of the last entry. The term
// of a vote may be ahead of the vote, if the process ended between the two writes.
//
// Errors: ErrDamaged.
func (b storedVote) check(last uint64) error {
	_, sealed, err := openVote(b.vote)
	if err == nil && (b.votedIn < sealed || b.term < max(b.votedIn, last) || b.term-last > likelyTerms) {
		err = fmt.Errorf("%w: raft's term is %d, the last vote was given in %d (or %d), and the last entry is of %d", ErrDamaged, b.term, b.votedIn, sealed, last)
	}
	return err
}

// next is a term in which the member has not voted, although the stored vote may be damaged.
// known is false if too much of it is.
func (b storedVote) next(last uint64) (term uint64, known bool) {
	_, sealed, err := openVote(b.vote)
	term, known = max(last, sealed), err == nil && sealed > 0
	for _, t := range []uint64{b.term, b.votedIn} {
		if t > 0 && t >= last && t-last <= likelyTerms {
			term, known = max(term, t), true
		}
	}
	return term + 1, known
}
