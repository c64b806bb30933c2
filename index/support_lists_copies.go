package index

import (
	"encoding/binary"
	"sync"

	"github.com/stemedb/stemedb/assertion"
)

// composition says what kinds of claims the sums of a question are made of, so that a reader can tell
// whether the sums suffice.
//
// It is stored behind all that versions 0.2 and 0.3 read of a questionState, and they drop it when they change the
// question. It then begins again at zero and is not whole: it has only the changes since. A reader finds the rest
// by reading the claims (missingComposition).
type composition struct {
	whole                 bool
	claims, lists, copies int64
	// complete counts the claims that are signed as complete. Version 0.6 did not store it.
	complete int64
	// latest is at least the log index of each of the claims.
	latest uint64
}

// note counts a claim once more or once less.
func (m *composition) note(c *assertion.Claim, by int64) {
	m.claims, m.latest = m.claims+by, max(m.latest, c.Commit.Index)
	if c.List() != "" {
		m.lists += by
	}
	if c.Complete() {
		m.complete += by
	}
	if len(c.DerivedFrom) > 0 {
		m.copies += by
	}
}

func (m *composition) append(b []byte) []byte {
	whole := byte(0)
	if m.whole {
		whole = 1
	}
	b = binary.AppendUvarint(append(b, whole), m.latest)
	b = binary.AppendVarint(binary.AppendVarint(binary.AppendVarint(b, m.claims), m.lists), m.copies)
	return binary.AppendVarint(b, m.complete)
}

func (m *composition) decode(n *numberReader) {
	m.whole, m.latest = n.byte() == 1, n.uvarint()
	m.claims, m.lists, m.copies = n.varint(), n.varint(), n.varint()
	if len(n.b) > 0 {
		m.complete = n.varint()
	}
}

// missingComposition is what the stored composition of a question lacks. That stays the same while the index is
// open, so the claims of a large question are read for it only once.
type missingComposition struct {
	sync.Mutex
	lacking composition
}

// compositionOf returns the whole composition of a question with sums.
func (v *View) compositionOf(subject, predicate string, t *questionState) (composition, error) {
	m := t.composition
	if m.whole {
		return m, nil
	}
	held, _ := v.db.missingCompositions.LoadOrStore(t.id, new(missingComposition))
	s := held.(*missingComposition)
	s.Lock()
	defer s.Unlock()
	if !s.lacking.whole {
		lacking, read := composition{whole: true, claims: -m.claims, lists: -m.lists, copies: -m.copies}, 0
		err := v.db.walkGroups(v.snapshot, key(spaceQuestion, question(subject, predicate)), orderLen, func(k, _ []byte) (bool, error) {
			c, err := v.peek(orderKey(k[len(k)-orderLen:]).seq())
			if err != nil {
				return false, err
			}
			read++
			switch {
			case c.Qualified() || c.Transition() || c.Review.Hides(): // a write does not note these either
			case c.Visible():
				lacking.note(c, 1)
			default: // it has left the sums
				lacking.note(c, 0)
			}
			return false, nil
		})
		if err != nil {
			return m, err
		}
		s.lacking = lacking
		if read <= maxInlineClaims { // there may be millions of such questions
			v.db.missingCompositions.Delete(t.id)
		}
	}
	l := &s.lacking
	return composition{true, m.claims + l.claims, m.lists + l.lists, m.copies + l.copies, m.complete, max(m.latest, l.latest)}, nil
}

// suffices reports whether the sums can answer, which they cannot if they include claims that the caller wants to
// weigh one by one. A list matters only where values exclude each other, and then all of its values but one count
// as replaced. A complete claim matters only where they do not.
func (c *supportCounter) suffices(subject, predicate string, t *questionState, how assertion.Counting) (bool, error) {
	if how.NoListsOrCopies && c.many && t.composition.complete != 0 {
		return false, nil
	}

	lists := how.NoListsOrCopies && c.replaced && !c.many
	copies := how.NoListsOrCopies && !c.view.certainlyLacks([]byte{spaceDerived})
	if !lists && !copies && how.NoneAfter == 0 {
		return true, nil
	}
	m, err := c.view.compositionOf(subject, predicate, t)
	return (!lists || m.lists == 0) && (!copies || m.copies == 0) && (how.NoneAfter == 0 || m.latest <= how.NoneAfter), err
}
