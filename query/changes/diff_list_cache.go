package changes

import (
	"encoding/json"
	"slices"
	"sync"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

// The bounds of a ListCache.
const (
	maxCachedLists = 64
	maxCachedBytes = 32 << 20
)

// listKey has everything that a questionList depends on.
type listKey struct {
	cluster, scope, filter, axis, chunk string
	aliases, ahead, inParts             bool
	decay                               assertion.Decay
	decays                              bool
	from, to, known                     uint64
	fromIndex, toIndex                  uint64
	// purged rises with every erasure, which changes past states too.
	purged uint64
	// imported is the id of an import, and first and last are the log indexes between which it took effect.
	imported    assertion.Hash
	first, last uint64
	// index and publishedThrough are those of the state, unless the diff is of an import.
	index, publishedThrough uint64
}

func (d *DiffRequest) listKey(after query.Reader) (listKey, error) {
	filter, err := json.Marshal(d.Filter)
	if err != nil {
		return listKey{}, err
	}
	key := listKey{cluster: after.View.ClusterID(), scope: after.Scope, filter: string(filter), axis: d.Axis, chunk: d.Cursor.chunk,
		aliases: d.Aliases, ahead: d.Ahead, from: d.From, to: d.To, fromIndex: d.FromIndex, toIndex: d.ToIndex, known: query.Until(after.KnownAt)}
	if d.Decay != nil {
		key.decay, key.decays = *d.Decay, true
	}
	if d.ToPresent && d.Axis == AxisKnown { // the state says where the span ends
		key.to = 0
	}
	if d.Import != nil {
		key.imported, key.first, key.last = *d.Import, d.span.First.Index, d.span.Last.Index
		key.inParts = true
	} else {
		key.index, key.publishedThrough = after.Index(), after.View.PublishedThrough()
	}
	key.purged, err = after.View.PurgeIndex()
	return key, err
}

// ListCache keeps the questions that diffs are paging through, so that the next page need not find them
// again. It changes no result, and is safe for concurrent use. The zero value is empty, and a nil one keeps nothing.
type ListCache struct {
	mu   sync.Mutex
	held []cachedList // the oldest first
}

type cachedList struct {
	list  *questionList
	bytes int
}

// take removes a list from the cache and returns it, so that only one request works on it. It returns nil if there is none.
func (c *ListCache) take(key listKey) *questionList {
	if c == nil {
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.held = slices.DeleteFunc(c.held, func(h cachedList) bool { return h.list.key.purged < key.purged }) // they may have erased names
	i := slices.IndexFunc(c.held, func(h cachedList) bool { return h.list.key == key })
	if i < 0 {
		return nil
	}
	list := c.held[i].list
	c.held = slices.Delete(c.held, i, i+1)
	return list
}

// put keeps a list, which the caller no longer uses, and drops the oldest ones for which there is no room.
func (c *ListCache) put(list *questionList) {
	if c == nil {
		return
	}
	list.chunk.detach()
	added := cachedList{list, list.size()}
	if added.bytes > maxCachedBytes {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.held = slices.DeleteFunc(c.held, func(h cachedList) bool { return h.list.key == list.key })
	c.held = append(c.held, added)
	bytes := 0
	for _, h := range c.held {
		bytes += h.bytes
	}
	for bytes > maxCachedBytes || len(c.held) > maxCachedLists {
		bytes -= c.held[0].bytes
		c.held = slices.Delete(c.held, 0, 1)
	}
}
