package index

import (
	"bytes"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

// hashesFrom stands for all hashes whose first byte lies in a range.
func hashesFrom(first, last byte) assertion.HashPrefix {
	p := assertion.HashPrefix{First: assertion.Hash{first}, Last: assertion.Hash(bytes.Repeat([]byte{0xff}, len(assertion.Hash{})))}
	p.Last[0] = last
	return p
}

func TestShortHashesAreExpanded(t *testing.T) {
	s, everything := newLedger(t), hashesFrom(0, 0xff)
	kept, erased := stating(ann, "a", "p", "1", citing(2)), stating(ann, "b", "p", "1", citing(9))
	epochs := []*assertion.Epoch{{Name: "one", AgentID: agentNumber(ann)}, {Name: "two", AgentID: agentNumber(ann)}}
	others := []*assertion.Assertion{stating(ann, "c", "p", "1", citing(2)), stating(bob, "d", "p", "1", citing(4))}
	s.store(kept, erased, others[0], others[1], titled(1, "one"), titled(2, "two"), titled(5, "five"), epochs[0], epochs[1],
		&assertion.Erasure{ID: "1", Reason: "asked", Claims: []assertion.Hash{erased.ContentHash()}})
	for i := range 8 { // among the epochs lie the hashes of other signed entries
		s.store(&assertion.Vote{AssertionHash: kept.ContentHash(), AgentID: agentNumber(bob), Weight: 1, Timestamp: shelfTime + uint64(i)})
	}
	v := s.viewAt(0)
	sorted := func(hashes ...assertion.Hash) []assertion.Hash {
		slices.SortFunc(hashes, compareHashes)
		return hashes
	}
	expect(t, firstBytes(v.SourceHashes(everything, 9)), "[1 2 4 5]")
	expect(t, firstBytes(v.SourceHashes(everything, 2)), "[1 2]")
	expect(t, firstBytes(v.SourceHashes(hashesFrom(2, 4), 9)), "[2 4]")

	claims := sorted(kept.ContentHash(), others[0].ContentHash(), others[1].ContentHash())
	expect(t, printed(v.ClaimHashes(everything, 9)), printed(claims))
	expect(t, printed(v.ClaimHashes(everything, 2)), printed(claims[:2]))
	expect(t, printed(v.ClaimHashes(assertion.HashPrefix{First: erased.ContentHash(), Last: erased.ContentHash()}, 9)), printed(sorted(erased.ContentHash())))
	expect(t, printed(v.AgentHashes(everything, 9)), printed(sorted(assertion.Hash(agentNumber(ann)), assertion.Hash(agentNumber(bob)))))

	declared := sorted(epochs[0].Hash(), epochs[1].Hash())
	expect(t, printed(v.EpochHashes(everything, 9)), printed(declared))
	expect(t, printed(v.EpochHashes(everything, 1)), printed(declared[:1]))
}
