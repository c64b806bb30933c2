package cluster

import "github.com/stemedb/stemedb/assertion"

// FeedItem is an event of the feed, as far as a follower needs it to know what has changed.
type FeedItem struct {
	Position assertion.Position
	// Event is nil for a claim, of which only the Question is read.
	Event    *assertion.Event
	Question assertion.Question
	// Bytes is the size of the names, or of the stored entry.
	Bytes int
}
