package tail

import (
	"slices"
	"sync"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/cluster"
)

const (
	// keptBytes bounds the pages that wait for other followers. That is about 100,000 small claims.
	keptBytes = 8 << 20
	// itemBytes is what an item takes besides its names or its entry, and pageBytes a page besides its items.
	itemBytes, pageBytes = 56, 128
	// keptPages bounds their number, because each read goes through them.
	keptPages = 1024
)

// View is one state of the index; package index documents the methods.
type View interface {
	Publications
	Applied() cluster.Applied
	PurgeIndex() (uint64, error)
	FeedItems(after assertion.Position, limit int, kinds ...assertion.Kind) (items []cluster.FeedItem, more bool, err error)
}

// Follower is one of those that read the feed.
type Follower struct {
	// Name tells it from the others.
	Name string
	// Wanted are the aspects whose records it is given.
	Wanted effects.Aspect
}

// Page is the next part of the feed for a follower. Its entries are shared, and must not be changed.
type Page struct {
	Items []cluster.FeedItem
	// More says that the view may have further items.
	More bool

	end              assertion.Position
	publishedThrough uint64
}

// End is the Position of a follower that has dealt with the whole page.
func (p Page) End() Position { return At(p.end, p.publishedThrough) }

// Through is the Position of a follower that has dealt with the page up to one of its items.
func (p Page) Through(item cluster.FeedItem) Position { return At(item.Position, p.publishedThrough) }

// Reader reads the feed of one node. It is safe for concurrent use. The zero value is ready, and a
// nil Reader reads for each follower anew.
type Reader struct {
	mu sync.Mutex
	// positions are where each follower will go on, and wanted is what any of them wants.
	positions map[string]assertion.Position
	wanted    effects.Aspect
	// kept are pages that some follower has yet to come to. They were read after the erasure at purged.
	kept   []*cachedPage
	purged uint64
}

// cachedPage has the items of some aspects after one position and up to another.
type cachedPage struct {
	after, end assertion.Position
	wanted     effects.Aspect
	items      []cluster.FeedItem
	// readAt is the log index of the view that it was read from.
	readAt uint64
	bytes  int
}

// Next returns up to limit items that come after a Position in a view.
func (r *Reader) Next(v View, f Follower, from Position, limit int) (Page, error) {
	from, _ = from.Resumed(v)
	if r == nil {
		r = new(Reader)
	}
	purged, err := v.PurgeIndex()
	if err != nil {
		return Page{}, err
	}
	r.mu.Lock() // so that two followers that come at once do not both read
	defer r.mu.Unlock()
	if purged > r.purged {
		r.kept, r.purged = nil, purged
	}
	r.wanted |= f.Wanted
	s := r.find(v, f.Wanted, from.After)
	fresh := s == nil
	if fresh {
		s, err = read(v, r.wanted, from.After, limit)
		if err != nil {
			return Page{}, err
		}
	}
	page := s.page(v, f.Wanted, from.After, limit)
	r.move(f.Name, page.end)
	if fresh && purged == r.purged && v.PublishedThrough() == s.readAt { // it lacks nothing, and has nothing erased
		r.keep(s)
	}
	return page, nil
}

// find returns a kept cached page that goes on after a position and that a view has all of, or nil.
func (r *Reader) find(v View, wanted effects.Aspect, after assertion.Position) *cachedPage {
	for _, s := range r.kept {
		if s.after.Compare(after) <= 0 && after.Compare(s.end) < 0 && wanted&^s.wanted == 0 && s.readAt <= v.Applied().Index {
			return s
		}
	}
	return nil
}

// move notes where a follower has come to, and drops what all have passed.
func (r *Reader) move(follower string, to assertion.Position) {
	if r.positions == nil {
		r.positions = map[string]assertion.Position{}
	}
	r.positions[follower] = to
	r.kept = slices.DeleteFunc(r.kept, r.passed)
}

func (r *Reader) passed(s *cachedPage) bool {
	for _, at := range r.positions {
		if at.Compare(s.end) < 0 {
			return false
		}
	}
	return true
}

// keep drops the new cached page if there is no room, since a follower that is behind needs the old ones first.
func (r *Reader) keep(s *cachedPage) {
	bytes := s.bytes
	for _, kept := range r.kept {
		bytes += kept.bytes
	}
	if bytes <= keptBytes && len(r.kept) < keptPages && len(s.items) > 0 && !r.passed(s) {
		r.kept = append(r.kept, s)
	}
}

func read(v View, wanted effects.Aspect, after assertion.Position, limit int) (*cachedPage, error) {
	items, more, err := v.FeedItems(after, limit, wanted.Kinds()...)
	if err != nil {
		return nil, err
	}
	s := &cachedPage{after: after, end: assertion.EndOf(v.Applied().Index), wanted: wanted, items: items, readAt: v.Applied().Index, bytes: pageBytes}
	if more {
		s.end = items[len(items)-1].Position
	}
	for _, item := range items {
		s.bytes += itemBytes + item.Bytes
	}
	return s, nil
}

// page returns the part of the cached page that comes next for a follower.
func (s *cachedPage) page(v View, wanted effects.Aspect, after assertion.Position, limit int) Page {
	p := Page{Items: make([]cluster.FeedItem, 0, min(limit, len(s.items))), end: s.end, publishedThrough: v.PublishedThrough()}
	for _, item := range s.items {
		if item.Position.Compare(after) <= 0 || !wants(wanted, item) {
			continue
		}
		if len(p.Items) == limit {
			p.end = p.Items[limit-1].Position
			break
		}
		p.Items = append(p.Items, item)
	}
	p.More = p.end.Compare(assertion.EndOf(v.Applied().Index)) < 0
	return p
}

func wants(wanted effects.Aspect, item cluster.FeedItem) bool {
	if item.Event == nil {
		return wanted&effects.Claims != 0
	}
	return wanted.ChangedBy(item.Event.Entry)
}
