package index

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/stemedb/stemedb/assertion"
)

// Most questions have a few plain claims, and keeping sums for them would nearly double the cost
// of a write. A new question therefore begins with a roll instead: a list of the claims that
// count, kept in its questionState. Readers count those claims themselves. The question gets sums,
// and keeps them, once the roll is full or a claim is large, co-signed or derived from another.

const (
	// rollFormat is the first command format whose versions read rolls.
	rollFormat = 5
	// These bound what is read to count a question without sums: the claims, and the size of each.
	maxRoll          = 32
	maxEnrolledBytes = 8 << 10
)

// roll lists the visible claims on a question, apart from those with a period or a denial.
type roll []byte

// rollEntry is one claim of a roll: its sequence, a hash of its value, and the first bytes of its
// source and its voice. Outlines and hints rest on those, but support is counted from the claims.
type rollEntry [rollEntryLen]byte

const (
	valueTagLen  = 8
	nameTagLen   = 4
	rollEntryLen = seqLen + valueTagLen + 2*nameTagLen
)

type (
	valueTag [valueTagLen]byte
	nameTag  [nameTagLen]byte
)

func tagOf(v assertion.ObjectValue) (tag valueTag) {
	binary.BigEndian.PutUint64(tag[:], xxhash.Sum64(v.Canonical()))
	return tag
}

func (e *rollEntry) seq() seq        { return seq(e[:]) }
func (e *rollEntry) value() valueTag { return valueTag(e[seqLen:]) }
func (e *rollEntry) source() nameTag { return nameTag(e[seqLen+valueTagLen:]) }
func (e *rollEntry) agent() nameTag  { return nameTag(e[seqLen+valueTagLen+nameTagLen:]) }

func (r roll) entries(yield func(*rollEntry) bool) {
	for i := 0; i < len(r) && yield((*rollEntry)(r[i:])); i += rollEntryLen {
	}
}

// values is how many different values the claims give.
func (r roll) values() uint64 {
	return countDistinct(r, func(e *rollEntry) (valueTag, bool) { return e.value(), true })
}

// opinions is how many different values an agent gives.
func (r roll) opinions(agent assertion.AgentID) uint64 {
	return countDistinct(r, func(e *rollEntry) (valueTag, bool) { return e.value(), e.agent() == nameTag(agent[:]) })
}

// statements is how many different pairs of an agent and a value there are on a source.
func (r roll) statements(source assertion.Hash) uint64 {
	type pair struct {
		agent nameTag
		value valueTag
	}
	return countDistinct(r, func(e *rollEntry) (pair, bool) { return pair{e.agent(), e.value()}, e.source() == nameTag(source[:]) })
}

func countDistinct[T comparable](r roll, pick func(*rollEntry) (T, bool)) uint64 {
	seen := make([]T, 0, maxRoll)
	for e := range r.entries {
		if item, wanted := pick(e); wanted && !slices.Contains(seen, item) {
			seen = append(seen, item)
		}
	}
	return uint64(len(seen))
}

// enrol adds a claim to the roll of its question. It reports false if the question needs sums.
func (t *questionState) enrol(s *storedClaim) bool {
	c := &s.claim
	agent, counts := c.Voice(0)
	plain := len(c.Signatures) == 1 && len(c.DerivedFrom) == 0 && counts && !agent.Ownerless()
	if !plain || len(t.roll) == maxRoll*rollEntryLen || c.Size() > maxEnrolledBytes {
		return false
	}
	value := tagOf(c.Object)
	t.roll = append(append(t.roll, s.seq[:]...), value[:]...)
	t.roll = append(append(t.roll, c.SourceHash[:nameTagLen]...), agent[:nameTagLen]...)
	return true
}

// strike takes a claim off the roll of its question.
func (t *questionState) strike(s *storedClaim) error {
	for i := 0; i < len(t.roll); i += rollEntryLen {
		if seq(t.roll[i:]) == s.seq {
			t.roll = slices.Delete(t.roll, i, i+rollEntryLen)
			return nil
		}
	}
	return fmt.Errorf("%w: claim %s is not on the roll of its question", ErrCorrupt, s.claim.Hash)
}

// startSums replaces the roll of a question, if it has one, with sums.
func (b *Batch) startSums(t *questionState) error {
	if !t.rolled {
		return nil
	}
	claims := t.roll
	t.rolled, t.roll, t.values, t.makeup = false, nil, 0, makeup{whole: true}
	for e := range claims.entries {
		s, err := b.load(e.seq())
		if err != nil {
			return err
		}
		t.makeup.note(&s.claim, 1)
		agent, _ := s.claim.Voice(0)
		if err := b.say(t.id, s, agent); err != nil {
			return err
		}
	}
	return nil
}

// countRoll is Support for a question without sums.
func (v *View) countRoll(t *assertion.Tally, r roll, at uint64, how assertion.Counting) (_ *assertion.Tally, ok bool, err error) {
	claims, err := v.loadRoll(r, func(*rollEntry) bool { return true })
	if err != nil {
		return nil, false, err
	}
	claims = slices.DeleteFunc(claims, func(c *assertion.Claim) bool { return c.SourceRetracted })
	if slices.ContainsFunc(claims, func(c *assertion.Claim) bool {
		return how.NoListsOrCopies && !how.Many && c.List() != "" || how.NoneAfter != 0 && c.Commit.Index > how.NoneAfter
	}) {
		return nil, false, nil
	}
	for _, c := range claims { // as in the sums, a signature counts for the first key of its line
		c.Signatures = c.Signatures[:1]
		c.Signatures[0].AgentID = v.Keys().Voice(c.Signatures[0].AgentID)
	}
	counted := assertion.Count(t.Subject, t.Predicate, claims, at, how)
	t.Values, t.Others = counted.Values, counted.Others
	return t, true, nil
}

// loadRoll returns some claims of a roll.
func (v *View) loadRoll(r roll, wanted func(*rollEntry) bool) (claims []*assertion.Claim, err error) {
	for e := range r.entries {
		if !wanted(e) {
			continue
		}
		c, err := v.load(e.seq())
		if err != nil {
			return nil, err
		}
		claims = append(claims, c)
	}
	return claims, nil
}
