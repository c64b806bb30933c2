package index

import (
	"errors"
	"testing"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

func TestTheClusterKeepsItsFirstNameAndItsNewestMembers(t *testing.T) {
	s := newLedger(t)
	expect(t, printed(s.viewAt(0).Members()), "{0 []}")
	for i, name := range []string{"first", "second"} {
		s.inBatch(func(b *Batch, c assertion.Commit) error {
			return errors.Join(b.SetClusterID(name), b.SetMembers(Members{c.Index, []byte{byte(i)}}))
		})
	}
	expect(t, printed(s.viewAt(0).ClusterID(), printed(s.viewAt(0).Members())), "first {2 [1]}")
	s.inBatch(func(b *Batch, _ assertion.Commit) error { return b.RenameCluster("recovered") })
	expect(t, s.viewAt(0).ClusterID(), "recovered")
}

func TestThePositionBeforeATime(t *testing.T) {
	s := newLedger(t)
	s.store(stating(ann, "a", "p", "1"), titled(1, "one"), titled(2, "two"), stating(ann, "b", "p", "1"))
	v := s.viewAt(0)
	expect(t, printed(v.PositionBefore(0)), printed(assertion.Position{}))
	for seconds, last := range []uint64{0, 0, 1, 2, 3, 4, 4} {
		expect(t, printed(v.PositionBefore(shelfTime+uint64(seconds))), printed(assertion.EndOf(last)))
	}
}

func TestTheLeafOfARecordIsFoundByItsPosition(t *testing.T) {
	s := newLedger(t)
	raiseTo(t, s.db, proof.Format)
	var positions []assertion.Position
	for entry := range 9 {
		s.inBatch(func(b *Batch, c assertion.Commit) error {
			for i := range entry % 4 {
				var e assertion.Entry = titled(byte(len(positions)), "notes")
				c.Offset = uint16(i)
				if i == 1 {
					e = stating(ann, "a", "p", printed(entry))
				}
				putInBatch(t, b, e, c, "")
				positions = append(positions, c.Position)
			}
			return nil
		})
	}
	v := s.viewAt(0)
	hashes, err := v.LeafHashes(0, v.TreeSize())
	expect(t, printed(len(hashes), err), printed(len(positions)))
	for i, position := range positions {
		leaf, index, err := v.LeafAt(position)
		expect(t, printed(leaf.Hash(), index, err), printed(hashes[i], i))
	}
	for _, position := range []assertion.Position{{Index: 1}, {Index: 3, Offset: 2}, {Index: 99}} {
		if _, _, err := v.LeafAt(position); !errors.Is(err, cluster.ErrNotFound) {
			t.Errorf("%v gives %v", position, err)
		}
	}
}
