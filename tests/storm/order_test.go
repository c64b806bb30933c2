package storm

import (
	"errors"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestABatchMustBeStoredInOrderAndWithoutGaps(t *testing.T) {
	type places map[byte]assertion.Position // by line, from 1
	at := func(index uint64, offset uint16) assertion.Position {
		return assertion.Position{Index: index, Offset: offset}
	}
	const ackedAt = 9
	for _, c := range []struct {
		name   string
		stored places
		acked  int
		upTo   uint64
		want   error
	}{
		{"whole, with other writes between its parts", places{1: at(5, 0), 2: at(5, 1), 3: at(8, 7), 4: at(9, 0)}, 4, 9, nil},
		{"abandoned before anything was stored", places{}, 0, 9, nil},
		{"abandoned after its first part", places{1: at(5, 0), 2: at(5, 1)}, 0, 9, nil},
		{"stored beyond what was acknowledged", places{1: at(5, 0), 2: at(5, 1), 3: at(6, 0)}, 2, 9, nil},
		{"a backup from before the acknowledgement", places{1: at(5, 0)}, 4, 8, nil},
		{"a later part overtakes", places{1: at(6, 0), 2: at(6, 1), 3: at(5, 0), 4: at(5, 1)}, 4, 9, ErrOrder},
		{"two lines of an entry are swapped", places{1: at(5, 0), 2: at(5, 1), 3: at(5, 3), 4: at(5, 2)}, 4, 9, ErrOrder},
		{"a retry fills a gap", places{1: at(5, 0), 2: at(9, 0), 3: at(6, 0), 4: at(6, 1)}, 4, 9, ErrOrder},
		{"the first part is missing", places{3: at(5, 0), 4: at(5, 1)}, 0, 9, ErrOrder},
		{"a part in the middle is missing", places{1: at(5, 0), 4: at(7, 0)}, 0, 9, ErrOrder},
		{"a backup has a gap", places{2: at(5, 0)}, 4, 8, ErrOrder},
		{"the last acknowledged line is missing", places{1: at(5, 0), 2: at(5, 1), 3: at(6, 0)}, 4, 9, ErrLost},
		{"all acknowledged lines are missing", places{}, 2, 9, ErrLost},
	} {
		t.Run(c.name, func(t *testing.T) {
			sent := batch{name: "the batch", lines: []assertion.Hash{{1}, {2}, {3}, {4}}, acked: c.acked, index: ackedAt}
			log := positions{}
			for line, position := range c.stored {
				log[assertion.Hash{line}] = position
			}
			if err := sent.check(log, c.upTo); !errors.Is(err, c.want) {
				t.Errorf("got %v, want %v", err, c.want)
			}
		})
	}
}
