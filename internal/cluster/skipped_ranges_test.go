package cluster

import (
	"errors"
	"testing"
)

func TestGapsHoldExactlyTheSkippedIndexes(t *testing.T) {
	ranges := SkippedRanges{{Last: 3, Start: 8}, {Last: 8, Start: 11}, {Last: 12, Start: 15}}
	used := map[uint64]bool{0: true, 1: true, 2: true, 3: true, 8: true, 11: true, 12: true, 15: true, 16: true}
	for last := range uint64(17) {
		if err := ranges.Check(0, last); errors.Is(err, ErrNotInLog) == used[last] {
			t.Errorf("index %d: %v", last, err)
		}

		for after := range uint64(17) {
			var want uint64
			for index := range used {
				if after < index && index <= last {
					want++
				}
			}
			if got := ranges.Entries(after, last); got != want {
				t.Errorf("%d entries after %d up to %d, want %d", got, after, last, want)
			}
		}
	}
}
