package prepared

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens"
)

const (
	// maxBytes bounds the memory of all questions together.
	maxBytes = 128 << 20
	// bytesPerClaim is about what a prepared claim takes beside its content.
	bytesPerClaim = 800
)

// View is the state that claims are read from; package index documents the methods.
type View interface {
	Mark() cluster.StateID
	ClaimsChanged(questions []assertion.Question, since cluster.StateID) (stale []assertion.Position, fresh []*assertion.Claim, known bool, err error)
	Editions(source assertion.Hash, until uint64) (assertion.Editions, error)
	SourceName(source assertion.Hash) (string, error)
}

// Question is the claims under all names of one question, in one state.
type Question struct {
	*lens.Prepared
	// NewestEdition is the latest date of an edition of their sources. They cannot be weighed at an earlier time.
	NewestEdition uint64
	// SourceNames are those of the sources with editions, as in lens.Rules.
	SourceNames map[assertion.Hash]string

	mark cluster.StateID
	// bytes counts claims that were dropped too, since lens.Prepared keeps their names.
	bytes int
	used  uint64
}

// Key names the claims on some questions, as an API key with a scope sees them.
type Key string

// KeyOf does not depend on the order of the questions.
func KeyOf(scope string, questions []assertion.Question) Key {
	names := make([]string, len(questions))
	for i, q := range questions {
		names[i] = q.Subject + "\x00" + q.Predicate
	}
	slices.Sort(names)
	return Key(scope + "\x00" + strings.Join(names, "\x00"))
}

// Cache holds prepared questions. The zero value is empty, and it is safe for concurrent use.
type Cache struct {
	mu        sync.Mutex
	questions map[Key]Question
	bytes     int
	clock     uint64
}

// Empty reports whether nothing is kept, which spares a reader of small questions their keys.
func (c *Cache) Empty() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return len(c.questions) == 0
}

// Load returns the claims on some questions in a view, or nil if they must be read and given to Store.
func (c *Cache) Load(view View, key Key, questions []assertion.Question) (*Question, error) {
	c.mu.Lock()
	q, ok := c.questions[key]
	c.mu.Unlock()
	if !ok {
		return nil, nil
	}
	stale, fresh, known, err := view.ClaimsChanged(questions, q.mark)
	if err != nil || !known { // after an error too, the next read begins afresh
		c.keep(key, Question{mark: view.Mark()})
		return nil, err
	}
	return c.update(view, key, q, stale, fresh)
}

// Store prepares and keeps all visible claims that a view has on the questions of a key.
func (c *Cache) Store(view View, key Key, claims []*assertion.Claim) (*Question, error) {
	return c.update(view, key, Question{Prepared: new(lens.Prepared)}, nil, claims)
}

func (c *Cache) update(view View, key Key, q Question, stale []assertion.Position, fresh []*assertion.Claim) (*Question, error) {
	editions := map[assertion.Hash]*assertion.Recorded[*assertion.ImportStep]{}
	for _, claim := range fresh {
		latest, err := view.Editions(claim.SourceHash, ^uint64(0))
		if err != nil {
			return nil, err
		}
		for _, edition := range latest {
			q.NewestEdition = max(q.NewestEdition, edition.Entry.Timestamp)
		}
		if edition := latest.Of(claim); edition != nil {
			assertion.KeepNewest(editions, edition)
			q.bytes += bytesPerClaim
		}
		q.bytes += claim.Size() + bytesPerClaim
	}
	if len(editions) > 0 {
		names := make(map[assertion.Hash]string, len(q.SourceNames))
		maps.Copy(names, q.SourceNames) // which other readers may be using
		for source := range editions {
			if name, err := view.SourceName(source); err != nil {
				return nil, err
			} else if name != "" {
				names[source] = name
			}
		}
		q.SourceNames = names
	}
	q.mark = view.Mark()
	if len(stale)+len(fresh) > 0 {
		q.Prepared = q.With(stale, fresh, editions)
	}
	c.keep(key, q)
	return &q, nil
}

// keep replaces what a key has, unless that is newer. A question without claims only removes it.
func (c *Cache) keep(key Key, q Question) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if old, ok := c.questions[key]; ok && q.mark.Before(old.mark) {
		return
	}
	c.remove(key)
	if q.Prepared == nil || q.bytes > maxBytes {
		return
	}
	for c.bytes+q.bytes > maxBytes {
		var oldest Key
		for other := range c.questions {
			if oldest == "" || c.questions[other].used < c.questions[oldest].used {
				oldest = other
			}
		}
		c.remove(oldest)
	}
	if c.questions == nil {
		c.questions = map[Key]Question{}
	}
	c.clock++
	q.used = c.clock
	c.questions[key], c.bytes = q, c.bytes+q.bytes
}

func (c *Cache) remove(key Key) {
	c.bytes -= c.questions[key].bytes
	delete(c.questions, key)
}
