package tail

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

// onePublication is a state with a publication whose slices are the log entries from 10 to 20.
type onePublication struct{ applied uint64 }

func (v onePublication) PublishedThrough() uint64 {
	publishedThrough, _ := v.PublishedThroughAt(v.applied)
	return publishedThrough
}

func (onePublication) PublishedThroughAt(index uint64) (uint64, error) {
	if index >= 10 && index < 20 {
		return 9, nil
	}
	return index, nil
}

func TestAFollowerGoesBackOnlyIfAPublicationHasEndedBehindIt(t *testing.T) {
	for _, c := range []struct{ seen, now, want uint64 }{
		{9, 15, 9}, {9, 20, 9}, {10, 19, 10}, {10, 20, 9}, {19, 30, 9}, {20, 30, 20},
	} {
		got, back := At(assertion.EndOf(c.seen), onePublication{c.seen}.PublishedThrough()).Resumed(onePublication{c.now})
		if got.After != assertion.EndOf(c.want) || back != (c.want < c.seen) || back && got.Again != nil {
			t.Errorf("after reading at %d, it goes on at %d with %+v, and went back: %t", c.seen, c.now, got, back)
		}
		if published, err := PublishedBehind(onePublication{c.now}, c.seen); published != back || err != nil {
			t.Errorf("between %d and %d, unveiled is %t: %v", c.seen, c.now, published, err)
		}
	}
}
