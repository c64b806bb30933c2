package raftlog

import (
	"bytes"
	"encoding/binary"
	"testing"
)

// A vote of which anything is damaged is never taken for another one, and the term that
// the voter goes on in is one in which it has not voted.
func TestADamagedVoteIsNeverAnotherOne(t *testing.T) {
	const term, last = 12, 11
	intact := storedVote{term, term, sealVote([]byte("127.0.0.1:18182"), term)}
	if err := intact.check(last); err != nil {
		t.Fatalf("a whole vote: %v", err)
	}
	if candidate, in, err := openVote(intact.vote); string(candidate) != "127.0.0.1:18182" || in != term || err != nil {
		t.Errorf("the vote is for %q in term %d, %v", candidate, in, err)
	}
	numbers := func(bit int) (n uint64) { return term ^ 1<<bit }
	var damaged []storedVote
	for bit := range 64 {
		damaged = append(damaged, storedVote{numbers(bit), term, intact.vote}, storedVote{term, numbers(bit), intact.vote})
	}
	for bit := range 8 * len(intact.vote) {
		vote := bytes.Clone(intact.vote)
		vote[bit/8] ^= 1 << (bit % 8)
		damaged = append(damaged, storedVote{term, term, vote})
	}
	for _, b := range damaged {
		if b.check(last) != nil {
			if next, known := b.next(last); !known || next <= term || next > term+likelyTerms {
				t.Errorf("%+v goes on in term %d, %v", b, next, known)
			}
			continue
		}
		// Taken for whole, it must keep the voter from a second vote in its term.
		candidate, _, _ := openVote(b.vote)
		if b.term == term && b.votedIn == term && len(candidate) == len("127.0.0.1:18182") || b.term < term || b.term == term && b.votedIn != term {
			t.Errorf("%+v is taken for whole", b)
		}
	}
	if _, known := (storedVote{vote: binary.BigEndian.AppendUint64(nil, 0)}).next(last); known {
		t.Error("a ballot of zeros is taken for one")
	}
}
