package index

import (
	"bytes"
	"errors"
	"io"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

const (
	memoSize = 1024
	// nearKeys is how many steps of an iterator cost about as much as one seek.
	nearKeys = 12
	// Claims are read with one of claimCursors iterators, chosen by their part of the log, so
	// that the claims of several imports do not make one iterator jump between files.
	claimCursors     = 8
	entriesPerCursor = 32
)

// pass makes a view fast for a reader that goes through many subjects in order. Opening a Pebble
// iterator costs many times as much as moving one, so it keeps them open until the view is closed.
// It changes no result.
type pass struct {
	forkGroup *forkGroup
	cursors
	// What all subjects share is remembered, for the time known.
	predicates memo[string, *assertion.Recorded[*assertion.Schema]]
	sources    memo[assertion.Hash, assertion.SourceRecord]
	known      *uint64
	aliased    *bool
	// The aliases of a subject are asked for again with each of its questions.
	aliases memo[string, []assertion.Recorded[*assertion.Alias]]
	// inheritedMemos is what the last view of an idle pass has remembered.
	inheritedMemos sourceMemos
	// ahead is nil before the first ReadAhead (pass_ahead.go).
	ahead *readAheadBuffer
}

type cursors struct {
	questions, states cursor
	claims            [claimCursors]cursor
	lookups           map[byte]*cursor // by their letter
}

// forkGroup is what a view and its forks share while they show the same time by the same keys.
type forkGroup struct {
	known   *uint64
	keys    *viewKeys
	aliases *heldAliases

	mu sync.Mutex
	// idle are the passes of forks that were closed. They have their memory, but no iterators.
	idle []*pass
}

// memo remembers a bounded number of results.
type memo[K comparable, V any] struct{ held map[K]V }

func (m *memo[K, V]) get(key K, read func() (V, error)) (V, error) {
	if value, ok := m.held[key]; ok {
		return value, nil
	}
	value, err := read()
	if err == nil {
		m.put(key, value)
	}
	return value, err
}

func (m *memo[K, V]) put(key K, value V) {
	if m.held == nil || len(m.held) == memoSize {
		m.held = map[K]V{}
	}
	m.held[key] = value
}

// Fork returns another *View of the same state, for one goroutine that reads many subjects in
// order. Close it soon, since it keeps memtables alive, and before the view that it came from.
// A later fork of that view inherits what it has remembered.
func (v *View) Fork() io.Closer {
	f := v.ownForkGroup()
	fork := &View{db: v.db, snapshot: v.snapshot, head: v.head, known: v.known, hiddenFrom: v.hiddenFrom, knownBoundary: v.knownBoundary, end: v.end, keys: v.keys, forkGroup: f}
	f.mu.Lock()
	defer f.mu.Unlock()
	if n := len(f.idle); n > 0 {
		fork.pass, f.idle = f.idle[n-1], f.idle[:n-1]
		fork.sourceMemos = fork.pass.inheritedMemos
	}
	fork.beginPass()
	return fork
}

func (v *View) ownForkGroup() *forkGroup {
	v.Keys() // which a view of the past works out on first use
	if !v.belongsTo(v.forkGroup) {
		v.forkGroup = &forkGroup{known: v.known, keys: v.keys, aliases: v.aliasesToShare()}
	}
	return v.forkGroup
}

func (v *View) belongsTo(f *forkGroup) bool {
	return f != nil && f.known == v.known && f.keys == v.keys
}

func (v *View) beginPass() {
	if v.pass == nil {
		v.pass = &pass{forkGroup: v.ownForkGroup(), known: v.known}
	}
}

// endPass closes the iterators of the view's pass, if it has one, and leaves the rest to the next fork.
func (v *View) endPass() error {
	p := v.pass
	if p == nil {
		return nil
	}
	err := errors.Join(p.questions.close(), p.states.close())
	for i := range p.claims {
		err = errors.Join(err, p.claims[i].close())
	}
	for _, c := range p.lookups {
		err = errors.Join(err, c.close())
	}
	if f := p.forkGroup; err == nil && v.belongsTo(f) {
		p.cursors, p.inheritedMemos = cursors{}, v.sourceMemos
		f.mu.Lock()
		defer f.mu.Unlock()
		f.idle = append(f.idle, p)
	}
	return err
}

// lacksLookup reports that a pass has found no key with a prefix. After an error it reports false,
// and the read that follows meets the error.
func (v *View) lacksLookup(prefix []byte) bool {
	if v.pass == nil || prefix[0] != spaceLookup {
		return false
	}
	c := v.pass.lookups[prefix[1]]
	if c == nil {
		c = new(cursor)
		if v.pass.lookups == nil {
			v.pass.lookups = map[byte]*cursor{}
		}
		v.pass.lookups[prefix[1]] = c
	}
	found := c.seek(v, prefix, 2, 1) && bytes.HasPrefix(c.Key(), prefix)
	return !found && c.err == nil
}

// cursor is an iterator that is opened by its first seek, and that steps instead of seeking if the
// target is near. After an error it finds nothing.
type cursor struct {
	*pebble.Iterator
	// There is no key from floor up to the current one.
	floor []byte
	err   error
}

// seek moves to the first key from target on, among those that share its first few bytes. It tries
// some steps before it seeks.
func (c *cursor) seek(v *View, target []byte, shared, steps int) bool {
	switch {
	case c.err != nil:
		return false
	case c.Iterator == nil:
		space := bytes.Clone(target[:shared])
		c.Iterator, c.err = v.snapshot.NewIter(&pebble.IterOptions{LowerBound: space, UpperBound: upperBound(space)})
		if c.err != nil {
			return false
		}
	case bytes.Compare(c.floor, target) <= 0:
		for ; c.Valid() && bytes.Compare(c.Key(), target) < 0 && steps > 0; steps-- {
			c.next()
		}
		if !c.Valid() || bytes.Compare(c.Key(), target) >= 0 {
			return c.Valid()
		}
	}
	c.floor = append(c.floor[:0], target...)
	return c.moved(c.SeekGE(c.floor))
}

// next moves to the next key. Unlike Next, NextPrefix seeks past the old versions of a key that compactions have not
// yet removed, of which the state of a question gets some with each edition. A prefix is a whole key in this index.
func (c *cursor) next() bool {
	c.floor = append(append(c.floor[:0], c.Key()...), 0)
	return c.moved(c.NextPrefix())
}

func (c *cursor) moved(ok bool) bool {
	if !ok {
		c.err = c.Error()
	}
	return ok
}

func (c *cursor) close() error {
	if c.Iterator == nil {
		return nil
	}
	return c.Close()
}
