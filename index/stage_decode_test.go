package index

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestARunIsDecodedInOrderAndNoFurtherThanAsked(t *testing.T) {
	var run []byte
	var hashes []assertion.Hash
	var ends []int
	for i := range 10 * decodedAtOnce { // more than waits between the two goroutines
		claim := &assertion.Assertion{Subject: "s", Predicate: "p", Object: assertion.Number(float64(i)), SourceClass: assertion.Expert, Timestamp: 1}
		record, err := claim.MarshalBinary()
		if err != nil {
			t.Fatal(err)
		}
		run = append(append(binary.AppendUvarint(run, uint64(1+len(record))), byte(assertion.KindAssertion)), record...)
		hashes, ends = append(hashes, claim.ContentHash()), append(ends, len(run))
	}
	for name, c := range map[string]struct {
		run                   []byte
		limit, stopAt, wanted int
		damaged               bool
	}{
		"all":                    {run: run, limit: 1000, wanted: len(hashes)},
		"no steps are left":      {run: run, limit: 0},
		"one more than a part":   {run: run, limit: decodedAtOnce + 1, wanted: decodedAtOnce + 1},
		"the reader stops":       {run: run, limit: 1000, stopAt: 3, wanted: 3},
		"the last is cut short":  {run: run[:len(run)-1], limit: 1000, wanted: len(hashes) - 1, damaged: true},
		"no record follows some": {run: slices.Concat(run[:ends[4]], []byte{2, byte(assertion.KindAssertion), 0xff}, run), limit: 1000, wanted: 5, damaged: true},
	} {
		var got []assertion.Hash
		damaged, offset := false, 0
		for r := range decodeRun(c.run, c.limit) {
			damaged = r.err != nil
			if damaged {
				continue
			}
			offset += r.size
			if offset != ends[len(got)] {
				t.Fatalf("%s: record %d ends at %d", name, len(got), offset)
			}
			got = append(got, r.hash)
			if len(got) == c.stopAt {
				break
			}
		}
		if !slices.Equal(got, hashes[:c.wanted]) || damaged != c.damaged {
			t.Errorf("%s: %d records, damaged: %v", name, len(got), damaged)
		}
	}
}
