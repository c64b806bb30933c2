package erasure

import (
	"sync"
	"time"

	"github.com/stemedb/stemedb/assertion"
)

// MoreParts is set in the Part of an erasure's entry if another entry is to follow. Stored data depends on
// it. Older versions take it for a part of the number, which only has to differ between parts.
const MoreParts = 1 << 31

// partPatience is how long an announced part is waited for. Its sender may have been killed.
const partPatience = 10 * time.Second

// ProgressView is what a Progress reads; package index documents the methods.
type ProgressView interface {
	PurgeIndex() (uint64, error)
	Records(after assertion.Position, limit int, kinds ...assertion.Kind) (events []assertion.Event, more bool, err error)
}

// Progress tells whether an erasure is still being written, so that all of its parts share one purge and
// one rebuild of search. The zero value is ready, and safe for concurrent use.
type Progress struct {
	mu sync.Mutex
	// newest is the last part that was seen, and seen is when, by the local clock.
	newest assertion.Position
	seen   time.Time
}

// UnderWay reports whether the newest part has announced another one, which may still come.
func (p *Progress) UnderWay(view ProgressView, now time.Time) (bool, error) {
	index, err := view.PurgeIndex()
	if err != nil || index == 0 {
		return false, err
	}
	var last *assertion.Event
	for after, more := assertion.EndOf(index-1), true; more; after = last.Commit.Position {
		var parts []assertion.Event
		if parts, more, err = view.Records(after, page, assertion.KindErasure); err != nil {
			return false, err
		}
		if len(parts) == 0 {
			break
		}
		last = &parts[len(parts)-1]
	}
	if last == nil {
		return false, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.newest != last.Commit.Position {
		p.newest, p.seen = last.Commit.Position, now
	}
	part, _ := last.Entry.(*assertion.Erasure)
	return part != nil && part.Part&MoreParts != 0 && now.Sub(p.seen) < partPatience, nil
}
