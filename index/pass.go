package index

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

const (
	// The bounds of ReadAhead. What lies beyond them is read when it is asked for.
	aheadOfQuestion = 64
	aheadClaims     = 4096
	aheadBytes      = 4 << 20
	memoSize        = 1024
	// nearKeys is how many steps of an iterator cost about as much as one seek.
	nearKeys = 12
	// Claims are read with one of claimCursors iterators, chosen by their stretch of the log, so
	// that the claims of several imports do not make one iterator jump between files.
	claimCursors = 8
	logStretch   = 32
)

// pass makes a view fast for a reader that goes through many subjects in order. Opening a Pebble
// iterator costs many times as much as moving one, so it keeps them open until the view is closed.
// It changes no result.
type pass struct {
	questions, states cursor
	claims            [claimCursors]cursor
	lookups           map[byte]*cursor // by their letter
	// What all subjects share is remembered, for the time known.
	predicates memo[string, *assertion.Recorded[*assertion.Predicate]]
	sources    memo[assertion.Hash, assertion.SourceRecord]
	known      *uint64
	aliased    *bool
	// The aliases of a subject are asked for again with each of its questions.
	aliases memo[string, []assertion.Recorded[*assertion.Alias]]

	// ahead has the claims of the last ReadAhead, newest first, and stored holds their bytes.
	ahead  map[assertion.Question][]*aheadClaim
	stored []byte
}

// memo remembers a bounded number of results.
type memo[K comparable, V any] struct{ held map[K]V }

func (m *memo[K, V]) get(key K, read func() (V, error)) (V, error) {
	if value, ok := m.held[key]; ok {
		return value, nil
	}
	if m.held == nil || len(m.held) == memoSize {
		m.held = map[K]V{}
	}
	value, err := read()
	if err == nil {
		m.held[key] = value
	}
	return value, err
}

type aheadClaim struct {
	order  order
	stored []byte
}

// Fork returns another *View of the same state, for one goroutine that reads many subjects in
// order. Close it soon, since it keeps memtables alive, and before the view that it came from.
func (v *View) Fork() io.Closer {
	fork := &View{db: v.db, snapshot: v.snapshot, head: v.head, known: v.known, veil: v.veil, unknown: v.unknown, keys: v.keys, forked: true}
	fork.beginPass()
	fork.end = v.end
	return fork
}

func (v *View) beginPass() {
	if v.pass == nil {
		v.pass = &pass{lookups: map[byte]*cursor{}, known: v.known, ahead: map[assertion.Question][]*aheadClaim{}}
	}
}

func (p *pass) close() error {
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
	return err
}

// ReadAhead reads the claims on some questions in the order of the log, where those that were
// written together lie side by side, and keeps them for Claims until its next call. Sorted
// questions are read fastest. From then on the view keeps memtables alive, as a Fork does.
func (v *View) ReadAhead(questions []assertion.Question) error {
	v.beginPass()
	p := v.pass
	clear(p.ahead)
	var all []*aheadClaim
	for _, q := range questions {
		if len(all) >= aheadClaims {
			break
		}
		prefix, from := key(spaceQuestion, question(q.Subject, q.Predicate)), len(all)
		for ok := p.questions.seek(v, prefix, 1, nearKeys); ok && bytes.HasPrefix(p.questions.Key(), prefix) && len(all)-from <= aheadOfQuestion; ok = p.questions.next() {
			o, err := orderAtEnd(p.questions.Key())
			if err != nil {
				return v.db.explain(err)
			}
			all = append(all, &aheadClaim{order: o})
		}
		if p.questions.err != nil {
			return v.db.explain(p.questions.err)
		}
		if len(all)-from > aheadOfQuestion {
			all = all[:from]
		} else {
			p.ahead[q] = all[from:]
		}
	}
	return v.db.explain(v.fetch(slices.Clone(all)))
}

// fetch fills in the stored form of some claims, as far as there is room.
func (v *View) fetch(claims []*aheadClaim) error {
	slices.SortFunc(claims, func(a, b *aheadClaim) int { return bytes.Compare(b.order[8:], a.order[8:]) })
	p := v.pass
	p.stored = p.stored[:0]
	var last assertion.Position
	for _, claim := range claims {
		if len(p.stored) > aheadBytes {
			break
		}
		s := claim.order.seq()
		at, steps := s.position(), 0
		if at.Index == last.Index && at.Offset-last.Offset <= nearKeys {
			steps = nearKeys
		}
		c, k := &p.claims[at.Index/logStretch%claimCursors], claimKey(s)
		if last = at; !c.seek(v, k, 1, steps) || !bytes.Equal(c.Key(), k) {
			return cmp.Or(c.err, fmt.Errorf("%w: claim %x is missing", ErrCorrupt, s))
		}
		raw, err := c.ValueAndErr()
		if err != nil {
			return err
		}
		p.stored = append(p.stored, raw...)
		claim.stored = p.stored[len(p.stored)-len(raw):]
	}
	return nil
}

// scanAhead is Scan over the claims of ReadAhead. It returns nil if f is about another question.
func (v *View) scanAhead(f assertion.Filter) *Iterator {
	if v.pass == nil || f.SubjectPrefix || f.Subject == "" || f.Predicate == "" {
		return nil
	}
	claims, ok := v.pass.ahead[assertion.Question{Subject: f.Subject, Predicate: f.Predicate}]
	if !ok {
		return nil
	}
	for f.AsOf != nil && !f.Timed && len(claims) > 0 && claims[0].order.timestamp() > *f.AsOf {
		claims = claims[1:]
	}
	return &Iterator{view: v, filter: f, ahead: claims}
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
		v.pass.lookups[prefix[1]] = c
	}
	found := c.seek(v, prefix, 2, 1) && bytes.HasPrefix(c.Key(), prefix)
	return !found && c.err == nil
}

// stateOf returns the encoded questionState under a key, or pebble.ErrNotFound.
func (v *View) stateOf(k []byte) ([]byte, error) {
	if v.pass == nil {
		return v.db.get(v.snapshot, k)
	}
	c := &v.pass.states
	if !c.seek(v, k, 2, nearKeys) || !bytes.Equal(c.Key(), k) {
		return nil, v.db.explain(cmp.Or(c.err, pebble.ErrNotFound))
	}
	raw, err := c.ValueAndErr()
	return raw, v.db.explain(err)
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
		if c.Iterator, c.err = v.snapshot.NewIter(&pebble.IterOptions{LowerBound: space, UpperBound: upperBound(space)}); c.err != nil {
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

func (c *cursor) next() bool {
	c.floor = append(append(c.floor[:0], c.Key()...), 0)
	return c.moved(c.Next())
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
