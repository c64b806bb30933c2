package tail

import "github.com/stemedb/stemedb/assertion"

// Publications tell how far the feed of a state is complete; package index documents the methods.
type Publications interface {
	PublishedThrough() uint64
	PublishedThroughAt(index uint64) (uint64, error)
}

// Position is how far a follower has read the feed. The search index stores it as JSON.
type Position struct {
	// After is the last event that the follower has seen.
	After assertion.Position
	// Again is nil unless the follower has read past a publication that was under way. The records of that
	// appear only when it ends, and the feed must then be read again from here.
	Again *assertion.Position `json:",omitempty"`
}

// At returns the Position of a follower that has read up to an event in a state whose feed is complete up to a log index.
func At(after assertion.Position, publishedThrough uint64) Position {
	if complete := assertion.EndOf(publishedThrough); complete.Compare(after) < 0 {
		return Position{After: after, Again: &complete}
	}
	return Position{After: after}
}

// Resumed returns where the reading continues in a view, and whether it has gone back for that.
func (p Position) Resumed(v Publications) (_ Position, back bool) {
	if p.Again == nil || v.PublishedThrough() <= p.Again.Index {
		return p, false
	}
	if p.After.Compare(*p.Again) < 0 {
		return Position{After: p.After}, true
	}
	return Position{After: *p.Again}, true
}

// PublishedBehind reports whether a publication has ended whose records lie before the log index seen, but were
// still hidden at that index. A follower that has read up to there has missed them.
func PublishedBehind(v Publications, seen uint64) (bool, error) {
	publishedThrough, err := v.PublishedThroughAt(seen)
	_, back := At(assertion.EndOf(seen), publishedThrough).Resumed(v)
	return back, err
}
