package answercache

import (
	"hash/maphash"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/query"
)

const (
	slots      = 1 << 16
	slotBytes  = 2
	tableBytes = slots*8 + askedWords*4

	// maxFollowed is how many events a read goes through. With more, it drops all answers.
	maxFollowed = 1024
	// farReaching are the changes that are rare, or whose questions take long to find. They drop all answers.
	farReaching = effects.Answers&^effects.Claims | effects.Erasures
)

// slot stands for the subjects and sources with one hash. Those that share one only drop each other's answers.
type slot uint16

// subjectSlot is the same for all spellings of a subject.
func (c *Cache) subjectSlot(subject string) slot {
	return slot(maphash.String(c.seed, spelling.Loose(subject)))
}

func (c *Cache) sourceSlot(source assertion.Hash) slot { return slot(maphash.Bytes(c.seed, source[:])) }

// epoch is what can change answers without an event in the feed.
type epoch struct {
	opening, expired uint64
	format           uint16
}

func epochOf(v query.View) epoch {
	return epoch{opening: v.Mark().Opening, expired: v.Expiry().Expired, format: v.Format()}
}

// progress is what the cache knows of the log.
type progress struct {
	epoch epoch
	// followed is the log index up to which the feed has been read.
	followed uint64
	// An answer is out of date if its log index is below cleared, or below what changed has for one of its slots.
	cleared uint64
	changed *[slots]uint64
	// purged is the PurgeIndex of the last call of DropErased.
	purged uint64
}

// follow reads the feed up to a view. It reports false if the view is of an earlier epoch than the answers.
func (c *Cache) follow(v query.View) (current bool, _ error) {
	now, e := v.Applied().Index, epochOf(v)
	switch {
	case e.opening > c.epoch.opening: // log indexes may begin again
		c.answers, c.bytes = nil, 0
		c.epoch, c.followed, c.cleared = e, now, now
		clear(c.changed[:])
		return true, nil
	case e.opening < c.epoch.opening || now <= c.followed:
		return e == c.epoch, nil
	}

	known := e == c.epoch && len(c.answers) > 0
	if known {
		var err error
		known, err = c.noteEvents(v, now)
		if err != nil {
			return false, err
		}
	}

	if !known {
		c.dropAll(now)
	}
	c.epoch, c.followed = e, now
	return true, nil
}

func (c *Cache) dropAll(index uint64) {
	c.answers, c.bytes, c.cleared = nil, 0, max(c.cleared, index)
}

// noteEvents marks the slots of what has changed up to a view. It reports false if anything else may have changed.
func (c *Cache) noteEvents(v query.View, now uint64) (known bool, _ error) {
	items, more, err := v.FeedItems(assertion.EndOf(c.followed), maxFollowed)
	if err != nil || more {
		return false, err
	}

	for i := range items {
		known, err := c.noteItem(v, &items[i], now)
		if err != nil || !known {
			return false, err
		}
	}
	return true, nil
}

func (c *Cache) noteItem(v query.View, item *cluster.FeedItem, now uint64) (known bool, _ error) {
	if item.Event == nil {
		c.noteClaim(item.Question.Subject, now)
		return true, nil
	}
	if farReaching.ChangedBy(item.Event.Entry) {
		return false, nil
	}
	if source, ok := item.Event.Entry.(*assertion.Source); ok {
		c.changed[c.sourceSlot(source.Hash)] = now
		return true, nil
	}

	changes := effects.Changes{Wanted: effects.Answers | effects.Titles}
	if err := changes.Add(v, item.Event); err != nil {
		return false, err
	}

	for q := range changes.Questions {
		c.noteClaim(q.Subject, now)
	}
	others := len(changes.Entities) + len(changes.Predicates) + len(changes.Sources) + len(changes.Epochs) + len(changes.Lists) + len(changes.KeyChanges)
	return others == 0 && !changes.Everything, nil
}

// noteClaim marks a subject and the broader ones, as "a:b" and "a" are for "a:b:c".
func (c *Cache) noteClaim(subject string, now uint64) {
	for end := len(subject); end >= 0; end = strings.LastIndexByte(subject[:end], ':') {
		c.changed[c.subjectSlot(subject[:end])] = now
	}
}

// DropErased drops all answers if there has been an erasure since the last call. No read would use them, but their
// bytes would stay in memory until the next one.
func (c *Cache) DropErased(v query.View) error {
	purged, err := v.PurgeIndex()
	if err != nil {
		return err
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if purged != c.purged {
		c.purged = purged
		c.dropAll(v.Applied().Index)
	}
	return nil
}
