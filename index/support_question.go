package index

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// questionState is what the index keeps of a question in addition to its values.
type questionState struct {
	// id names the question in the keys of its support: the position in the log of its
	// first claim.
	id seq
	// qualified is how many visible claims hold for a time only, or deny a value. They are not in the sums.
	// pendingOriginals is how many claims have copies that are still to be updated. The sums are wrong until it is
	// 0.
	qualified, pendingOriginals uint64
	// values is how many have sums. Readers use visibleValues.
	values uint64
	// rank is that of its mark (several_values.go), 0 if it has none.
	rank uint16
	// inline says that the question has an inline list of its claims instead of sums (support_inline.go).
	inline     bool
	inlineList inlineList
	// composition says what kinds of claims are in the sums (support_lists_copies.go).
	composition composition
	// summary tells a reader which older claims it can skip (support_summary.go).
	summary storedSummary
	// confidences tell a reader whether the sums may include guesses (support_guesses.go).
	confidences storedConfidences
	// hidden is nil until a publication hides one of its claims (hidden_range.go).
	hidden *hiddenRange
}

// visibleValues is the least number of values that the visible claims give. The sums leave copies out, so they
// lack a value whose original was replaced by its own copy, although answers count that one.
func (t *questionState) visibleValues() uint64 {
	if t.composition.copies > 0 {
		return max(t.values, 1)
	}
	return t.values
}

// inlineMark begins the state of a question with an inline list. Other states begin with the highest byte of
// a log index, which is zero.
const inlineMark = 'r'

func questionStateKey(q []byte) []byte { return supportKey(supportQuestion, q) }

func (t *questionState) append(b []byte) []byte {
	if t.hidden != nil {
		b = t.hidden.append(b)
	}
	if t.inline {
		b = append(b, inlineMark)
	}
	b = append(b, t.id[:]...)
	for _, n := range []uint64{t.qualified, t.pendingOriginals, t.values, uint64(t.rank)} {
		b = binary.AppendUvarint(b, n)
	}
	if t.inline {
		return append(b, t.inlineList...)
	}
	return t.summary.append(t.composition.append(t.confidences.append(b)))
}

// decodeQuestionState returns a state whose inline list is a part of b.
func decodeQuestionState(b []byte) (t questionState, err error) {
	n := numberReader{b: b}
	t.hidden = decodeHiddenRange(&n)
	t.inline = len(n.b) > 0 && n.b[0] == inlineMark
	if t.inline {
		n.byte()
	}
	copy(t.id[:], n.take(seqLen))
	t.qualified, t.pendingOriginals, t.values, t.rank = n.uvarint(), n.uvarint(), n.uvarint(), uint16(n.uvarint())
	if !t.inline {
		confidences := decodeConfidences(&n)
		if len(n.b) > 0 {
			t.composition.decode(&n)
		}
		if len(n.b) > 0 { // without a summary, they may be figures of version 0.2
			t.confidences = confidences
		}
	}
	if n.err != nil {
		return t, fmt.Errorf("a question: %w", n.err)
	}
	if !t.inline && len(n.b) > 0 {
		if err := t.summary.decode(n.b); err != nil {
			return t, fmt.Errorf("%w: %w", ErrCorrupt, err)
		}
	}
	if !t.inline {
		return t, nil
	}
	t.inlineList = n.b
	if len(t.inlineList)%inlineEntryLen != 0 {
		return t, fmt.Errorf("%w: a roll of %d bytes", ErrCorrupt, len(t.inlineList))
	}
	return t, nil
}

// questionStateOf returns what the batch knows of a claim's question, which begins with the
// claim if it is the first.
func (b *Batch) questionStateOf(s *storedClaim) (*questionState, error) {
	q := question(s.claim.Subject, s.claim.Predicate)
	if known := b.questionStates[string(q)]; known != nil {
		return known, nil
	}
	raw, err := b.seek(questionStateKey(q))
	t := questionState{id: s.seq, inline: b.head.format >= inlineFormat, composition: composition{whole: true}, summary: storedSummary{whole: true}}
	if err == nil {
		t, err = decodeQuestionState(append(make([]byte, 0, len(raw)+inlineEntryLen), raw...))
	}
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return nil, b.db.checkCorruption(err)
	}
	b.questionStates[string(q)] = &t
	return &t, nil
}

// show adds a claim that has become visible to the support of its question. hide takes it out again.
func (b *Batch) show(s *storedClaim) error { return b.countOrUncount(s, (*Batch).addStatement, 1) }
func (b *Batch) hide(s *storedClaim) error { return b.countOrUncount(s, (*Batch).removeStatement, -1) }

func (b *Batch) countOrUncount(s *storedClaim, each func(*Batch, *questionState, *storedClaim, assertion.AgentID) error, by int64) error {
	t, err := b.questionStateOf(s)
	if err != nil {
		return err
	}
	if by != 1 {
		b.noteHidden(t, s.order())
	}
	if s.claim.Qualified() {
		t.qualified += uint64(by)
		o := s.order()
		k := supportKey(supportQualified, t.id[:], o[:])
		if by == 1 {
			return b.readable.Set(k, nil, nil)
		}
		return b.readable.Delete(k, nil)
	}
	switch {
	case t.inline && by != 1:
		return b.db.checkCorruption(t.removeInline(s))
	case t.inline && t.addInline(s):
		return nil
	}
	if err := b.startSums(t); err != nil {
		return err
	}
	t.composition.note(&s.claim, by)
	for i := range s.claim.Signatures {
		if agent, counts := s.claim.Voice(i); counts {
			if err := each(b, t, s, agent); err != nil {
				return err
			}
		}
	}
	return nil
}

// countCosigner adds the statement of a new co-signer of a visible claim to the support.
func (b *Batch) countCosigner(s *storedClaim, signature int) error {
	t, err := b.questionStateOf(s)
	agent, counts := s.claim.Voice(signature)
	if err != nil || !counts || s.claim.Qualified() {
		return err
	}
	if err := b.startSums(t); err != nil {
		return err
	}
	return b.addStatement(t, s, agent)
}

// isDerived reports whether a claim repeats a visible one that it is derived from.
func (b *Batch) isDerived(s *storedClaim) (bool, error) {
	for _, h := range s.claim.DerivedFrom {
		from, err := b.loadByHash(h)
		if errors.Is(err, pebble.ErrNotFound) {
			continue
		}
		if err != nil {
			return false, err
		}
		if repeats(from, s) && from.claim.Visible() {
			return true, nil
		}
	}
	return false, nil
}

// repeats reports whether a claim repeats the value of one that it is derived from, which
// did not come in a later entry of the log.
func repeats(from, s *storedClaim) bool {
	return from.seq.position().Index <= s.seq.position().Index && from.claim.Subject == s.claim.Subject && from.claim.Predicate == s.claim.Predicate &&
		from.claim.Object == s.claim.Object && !from.claim.Qualified()
}

// noteDerived lists a new claim under those on the same question that it is derived
// from, and under itself those that came before it in its entry of the log.
func (b *Batch) noteDerived(s *storedClaim) error {
	note := func(from, derived *storedClaim) error {
		if !repeats(from, derived) {
			return nil
		}
		t, err := b.questionStateOf(s)
		if err != nil {
			return err
		}
		return b.readable.Set(supportKey(supportDerived, t.id[:], from.claim.Hash[:], derived.seq[:]), nil, nil)
	}
	for _, at := range b.awaitingOriginal[s.claim.Hash] {
		derived, err := b.load(at)
		if err == nil {
			err = note(s, derived)
		}
		if err != nil {
			return err
		}
	}
	for _, h := range s.claim.DerivedFrom {
		from, err := b.loadByHash(h)
		if errors.Is(err, pebble.ErrNotFound) {
			b.awaitingOriginal[h] = append(b.awaitingOriginal[h], s.seq)
			continue
		}
		if err == nil {
			err = note(from, s)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// writeSupport stores what the batch has changed of questions and their values.
func (b *Batch) writeSupport() error {
	added := make(map[seq]int64, len(b.sums))
	for name, s := range b.sums {
		empty := s.all().empty()
		switch {
		case empty && !s.fresh:
			added[name.question]--
		case !empty && s.fresh:
			added[name.question]++
		}
		if err := b.writeSums(name, s, empty); err != nil {
			return err
		}
	}
	for q, t := range b.questionStates {
		t.values = uint64(int64(t.values) + added[t.id])
		if t.inline {
			t.values = t.inlineList.values()
		}
		if err := b.updateSeveralValuesMark([]byte(q), t); err != nil {
			return err
		}
		w := &b.db.writer
		w.scratch = t.append(w.scratch[:0])
		if err := b.writeOnly.Set(questionStateKey([]byte(q)), w.scratch, nil); err != nil {
			return err
		}
	}
	return nil
}

// writeSums stores the support of a value, or removes it with the value.
func (b *Batch) writeSums(name sumsName, s *valueSums, empty bool) error {
	switch {
	case empty && s.fresh:
		return nil
	case empty:
		return errors.Join(b.writeOnly.Delete(name.key(supportSums), nil), b.writeOnly.Delete(name.key(supportValue), nil))
	}

	if err := b.recomputeNewest(name, &s.one, layerCurrent); err != nil {
		return err
	}
	if s.many != nil {
		if err := b.recomputeNewest(name, s.many, layerCurrent, layerReplaced); err != nil {
			return err
		}
	}

	w := &b.db.writer
	w.scratch = s.append(w.scratch[:0])
	if err := b.writeOnly.Set(name.key(supportSums), w.scratch, nil); err != nil || !s.fresh {
		return err
	}
	return b.writeOnly.Set(name.key(supportValue), nil, nil)
}

// CountValues says how many values the visible claims on a question give at least, and how many of
// them hold for a time only or deny a value.
func (v *View) CountValues(subject, predicate string) (values, qualified uint64, err error) {
	if v.recounting() {
		return v.countValuesByReading(subject, predicate)
	}
	raw, err := v.stateOf(questionStateKey(question(subject, predicate)))
	if errors.Is(err, pebble.ErrNotFound) {
		return 0, 0, nil
	}
	if err != nil {
		return 0, 0, err
	}
	t, err := decodeQuestionState(raw)
	return t.visibleValues(), t.qualified, v.db.checkCorruption(err)
}
