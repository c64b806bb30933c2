package index

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/guess"
)

// Most questions have a few plain claims, and keeping sums for them would nearly double the cost
// of a write. A new question therefore begins with an inline list instead: a list of the claims that
// count, kept in its questionState. Readers count those claims themselves. The question gets sums,
// and keeps them, once the inline list is full or a claim is large, co-signed or derived from another.
//
// Nodes need not agree on which questions have sums, and those of version 0.7 fill every list to the end. Nothing
// that nodes compare depends on it: neither the digest, nor the tree, nor the progress of a slice.

const (
	// inlineFormat is the first cluster version whose nodes all read inline lists.
	inlineFormat = 5
	// minInlineClaims is how many claims every inline list has room for. A lower number would spread the building
	// of sums further, but more questions would then pay for sums although they never grow large.
	minInlineClaims = 24
	// These bound what is read to count a question without sums: the claims, and the size of each.
	maxInlineClaims     = 32
	maxInlineClaimBytes = 8 << 10
)

// inlineList lists the visible claims on a question, apart from those with a period or a denial.
type inlineList []byte

// inlineEntry is one claim of an inline list: its sequence, a hash of its value, and the first bytes of its
// source and its voice. Outlines and hints rest on those, but support is counted from the claims.
type inlineEntry [inlineEntryLen]byte

const (
	valueTagLen    = 8
	nameTagLen     = 4
	inlineEntryLen = seqLen + valueTagLen + 2*nameTagLen
)

type (
	valueTag [valueTagLen]byte
	nameTag  [nameTagLen]byte
)

func tagOf(v assertion.ObjectValue) (tag valueTag) {
	binary.BigEndian.PutUint64(tag[:], xxhash.Sum64(v.Canonical()))
	return tag
}

func (e *inlineEntry) seq() seq        { return seq(e[:]) }
func (e *inlineEntry) value() valueTag { return valueTag(e[seqLen:]) }
func (e *inlineEntry) source() nameTag { return nameTag(e[seqLen+valueTagLen:]) }
func (e *inlineEntry) agent() nameTag  { return nameTag(e[seqLen+valueTagLen+nameTagLen:]) }

func (r inlineList) entries(yield func(*inlineEntry) bool) {
	for i := 0; i < len(r) && yield((*inlineEntry)(r[i:])); i += inlineEntryLen {
	}
}

// values is how many different values the claims give.
func (r inlineList) values() uint64 {
	return countDistinct(r, func(e *inlineEntry) (valueTag, bool) { return e.value(), true })
}

// opinions is how many different values an agent gives.
func (r inlineList) opinions(agent assertion.AgentID) uint64 {
	return countDistinct(r, func(e *inlineEntry) (valueTag, bool) { return e.value(), e.agent() == nameTag(agent[:]) })
}

// statements is how many different pairs of an agent and a value there are on a source.
func (r inlineList) statements(source assertion.Hash) uint64 {
	type pair struct {
		agent nameTag
		value valueTag
	}
	return countDistinct(r, func(e *inlineEntry) (pair, bool) { return pair{e.agent(), e.value()}, e.source() == nameTag(source[:]) })
}

func countDistinct[T comparable](r inlineList, pick func(*inlineEntry) (T, bool)) uint64 {
	seen := make([]T, 0, maxInlineClaims)
	for e := range r.entries {
		if item, wanted := pick(e); wanted && !slices.Contains(seen, item) {
			seen = append(seen, item)
		}
	}
	return uint64(len(seen))
}

// isFull reports whether the inline list of a question has no room for another claim.
//
// Questions often grow in step, as those of a fleet of devices do, and would stall all writes if they built their
// sums together. So a hash of the names ends an equal share of the lists at each length from minInlineClaims to
// maxInlineClaims. It is asked anew at each length, which also spreads lists that an older version has left longer.
func (r inlineList) isFull(subject, predicate string) bool {
	length := len(r) / inlineEntryLen
	if length < minInlineClaims {
		return false
	}

	lengthsLeft := uint64(max(maxInlineClaims-length, 0)) + 1
	return xxhash.Sum64(append(question(subject, predicate), byte(length)))%lengthsLeft == 0
}

// addInline adds a claim to the inline list of its question. It reports false if the question needs sums.
func (t *questionState) addInline(s *storedClaim) bool {
	c := &s.claim
	agent, counts := c.Voice(0)
	plain := len(c.Signatures) == 1 && len(c.DerivedFrom) == 0 && counts && !agent.Ownerless()
	if !plain || t.inlineList.isFull(c.Subject, c.Predicate) || c.Size() > maxInlineClaimBytes {
		return false
	}
	value := tagOf(c.Object)
	t.inlineList = append(append(t.inlineList, s.seq[:]...), value[:]...)
	t.inlineList = append(append(t.inlineList, c.SourceHash[:nameTagLen]...), agent[:nameTagLen]...)
	return true
}

// removeInline takes a claim off the inline list of its question.
func (t *questionState) removeInline(s *storedClaim) error {
	for i := 0; i < len(t.inlineList); i += inlineEntryLen {
		if seq(t.inlineList[i:]) == s.seq {
			t.inlineList = slices.Delete(t.inlineList, i, i+inlineEntryLen)
			return nil
		}
	}
	return fmt.Errorf("%w: claim %s is not on the roll of its question", ErrCorrupt, s.claim.Hash)
}

// startSums replaces the inline list of a question, if it has one, with sums.
func (b *Batch) startSums(t *questionState) error {
	if !t.inline {
		return nil
	}

	claims := make([]*storedClaim, 0, maxInlineClaims)
	for e := range t.inlineList.entries {
		s, err := b.load(e.seq())
		if err != nil {
			return err
		}
		claims = append(claims, s)
	}
	// With the newest first, no statement replaces one that was just written, so each is written only once.
	slices.SortFunc(claims, func(x, y *storedClaim) int { return assertion.NewestFirst(&x.claim, &y.claim) })

	t.inline, t.inlineList, t.values, t.composition = false, nil, 0, composition{whole: true}
	t.summary = storedSummary{whole: true}
	t.confidences = storedConfidences{guess.Empty(), true}
	b.db.writer.support.noteNewSums(t.id)

	for _, s := range claims {
		t.composition.note(&s.claim, 1)
		agent, _ := s.claim.Voice(0)
		if err := b.addStatement(t, s, agent); err != nil {
			return err
		}
	}
	return nil
}

// countInline is Support for a question without sums.
func (v *View) countInline(t *assertion.Tally, r inlineList, at uint64, how assertion.Counting) (_ *assertion.Tally, ok bool, err error) {
	claims, err := v.loadInline(r, func(*inlineEntry) bool { return true })
	if err != nil {
		return nil, false, err
	}
	claims = slices.DeleteFunc(claims, func(c *assertion.Claim) bool { return c.SourceRetracted })
	if slices.ContainsFunc(claims, func(c *assertion.Claim) bool {
		needsLens := !how.Many && c.List() != "" || how.Many && c.Complete()
		return how.NoListsOrCopies && needsLens || how.NoneAfter != 0 && c.Commit.Index > how.NoneAfter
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

// loadInline returns some claims of an inline list.
func (v *View) loadInline(r inlineList, wanted func(*inlineEntry) bool) (claims []*assertion.Claim, err error) {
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
