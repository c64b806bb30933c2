package index

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/big"
	"math/bits"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/timeline"
)

// The support of the values of a question is kept by its number, the position in the
// log of its first claim, so that the keys are short and of one length. The second
// byte of spaceSupport says what a key has.
const (
	supportQuestion      = 't' // question's names → questionState
	supportValue         = 'v' // question, value: the values that have support
	supportSums          = 's' // question, value → valueSums
	supportMember        = 'n' // question, value, layer, class, ^time ^sequence, agent → source: what counts, newest first
	supportSource        = 'o' // question, source → its one statement, or how many it makes
	supportBySource      = 'w' // question, source, value → sourceSupport, of a source with several statements
	supportCurrent       = 'c' // question, source, agent → its newest statement, of a source with several
	supportReplaced      = 'r' // question, source, agent, value → a statement that a newer one on another value has replaced
	supportRank          = 'k' // question, source, value, measure, layer, class, ^strength, agent: those statements, the strongest first
	supportLatest        = 'l' // question, source, agent, ^time ^sequence → value: its replaced statements, newest first
	supportEarlier       = 'p' // question, source, agent, value, ^time ^sequence: claims that a newer one on the same value has replaced
	supportAgent         = 'a' // question, agent, value → on how many sources the agent states the value
	supportSplit         = 'm' // question, 'o' or 'a', value, source or agent: those that may give several values
	supportQualified     = 'q' // question, ^time ^sequence: visible claims that hold for a time only, or deny a value
	supportSeveral       = 'x' // ^rank, question's names: questions of several values
	supportDerived       = 'd' // question, claim's hash, sequence of a claim that is derived from it and repeats it
	supportPendingCopies = 'y' // question, claim's hash → the sequence from which on those have to be looked at
)

func supportKey(what byte, parts ...[]byte) []byte {
	k := append(make([]byte, 0, keyCapacity), spaceSupport, what)
	for _, p := range parts {
		k = append(k, p...)
	}
	return k
}

// valueID names a value within a question.
type valueID = timeline.ValueID

func idOf(v assertion.ObjectValue) valueID { return timeline.IDOf(v) }

// statementLayer says whether a statement is its agent's current one on the source, or has been replaced. Where
// values can coexist, statements of both layers count. Where they exclude each other, only the current ones do.
type statementLayer byte

const (
	layerCurrent statementLayer = iota
	layerReplaced
	layers
)

// statement is what an agent says on a source: its newest visible claim there.
type statement struct {
	order        orderKey
	value        valueID
	class        assertion.SourceClass
	stated       float64
	contribution contribution
	// silent says that the claim is a copy of a visible claim. It still replaces what its agent said before on the
	// source, but adds no voice.
	silent bool
}

// silentClass is added to the class of a silent statement.
const silentClass = 0x80

const statementLen = orderLen + len(valueID{}) + 1 + 8 + contributionLen

func statementOf(s *storedClaim) statement {
	c := &s.claim
	return statement{order: s.order(), value: idOf(c.Object), class: c.SourceClass, stated: c.Confidence,
		contribution: newContribution(c.SourceClass, c.Confidence, c.EffectiveTime())}
}

func (s *statement) append(b []byte) []byte {
	class := byte(s.class)
	if s.silent {
		class |= silentClass
	}
	b = append(append(append(b, s.order[:]...), s.value[:]...), class)
	return s.contribution.append(appendFloat(b, s.stated))
}

func decodeStatement(b []byte) (s statement, err error) {
	if len(b) != statementLen {
		return s, fmt.Errorf("%w: a statement of %d bytes", ErrCorrupt, len(b))
	}
	s.order, b = orderKey(b[:orderLen]), b[orderLen:]
	s.value, b = valueID(b[:len(s.value)]), b[len(s.value):]
	s.class, s.silent, s.stated = assertion.SourceClass(b[0]&^silentClass), b[0]&silentClass != 0, float(b[1:])
	if s.class >= assertion.NumTiers {
		return s, fmt.Errorf("%w: a statement of source class %d", ErrCorrupt, s.class)
	}
	s.contribution, err = decodeContribution(b[9:])
	return s, err
}

// newer reports whether s is newer than o.
func (s *statement) newer(o *statement) bool { return string(s.order[:]) < string(o.order[:]) }

// strongestStatement summarises the n statements that one source makes on one value. Only the strongest counts, so
// it holds the best source class, and within that class the highest contribution and the highest stated
// confidence.
type strongestStatement struct {
	n            uint64
	class        assertion.SourceClass
	contribution contribution
	stated       float64
}

func (t *strongestStatement) add(s *statement) {
	one := strongestStatement{1, s.class, s.contribution, s.stated}
	if t.n == 0 {
		*t = one
		return
	}
	t.merge(&one)
}

// merge adds the statements that another summary stands for.
func (t *strongestStatement) merge(o *strongestStatement) {
	t.n += o.n
	switch {
	case o.class < t.class:
		t.class, t.contribution, t.stated = o.class, o.contribution, o.stated
	case o.class == t.class:
		t.stated = max(t.stated, o.stated)
		if t.contribution.less(o.contribution) {
			t.contribution = o.contribution
		}
	}
}

// mayComeFrom reports whether one of the stored maxima may have come from a statement. If that statement is
// removed, the maxima are stale, and the caller must compute them again from the remaining ones.
func (t *strongestStatement) mayComeFrom(s *statement) bool {
	return s.class == t.class && (s.contribution == t.contribution || s.stated == t.stated)
}

// sourceSupport is what one source adds to one value, for each way of counting.
type sourceSupport struct{ one, many strongestStatement }

func (s *sourceSupport) add(st *statement, l statementLayer) {
	s.many.add(st)
	if l == layerCurrent {
		s.one.add(st)
	}
}

func (s *sourceSupport) encode() []byte {
	var b []byte
	for _, t := range []*strongestStatement{&s.one, &s.many} {
		b = append(binary.AppendUvarint(b, t.n), byte(t.class))
		b = t.contribution.append(appendFloat(b, t.stated))
	}
	return b
}

func decodeSourceSupport(b []byte) (s sourceSupport, err error) {
	for _, t := range []*strongestStatement{&s.one, &s.many} {
		var n int
		if t.n, n = binary.Uvarint(b); n <= 0 || len(b) < n+9+contributionLen {
			return s, fmt.Errorf("%w: a source's support has no known form", ErrCorrupt)
		}
		t.class, t.stated = assertion.SourceClass(b[n]), float(b[n+1:])
		if t.contribution, err = decodeContribution(b[n+9 : n+9+contributionLen]); err != nil {
			return s, err
		}
		b = b[n+9+contributionLen:]
	}
	return s, nil
}

// valueSums are the support of one value, counted in two ways. one is for predicates whose values exclude each
// other, and many for those whose values can coexist. many is nil while the two are equal.
type valueSums struct {
	canonical []byte // the value; the writer hardly ever needs it decoded
	one       tally
	many      *tally
	// alike is only for version 0.2, which ranks the values of a question that share it as one.
	alike uint64
	fresh bool // not in the index when the batch began
}

// tally is the support of one value by source class.
type tally struct {
	keys  uint64
	tiers [assertion.NumTiers]tier
	// staleNewest are the classes that may have lost their newest member in this batch. It is not stored.
	staleNewest [assertion.NumTiers]bool
}

type tier struct {
	voices, newest uint64
	decaying       exactSum
	stated         confidenceSum
}

func (t *tally) empty() bool { return t.keys == 0 }

// all is the tally of every statement, also those that others have replaced.
func (s *valueSums) all() *tally {
	if s.many != nil {
		return s.many
	}
	return &s.one
}

// separateMany gives many a tally of its own, because it is about to differ from one.
func (s *valueSums) separateMany() {
	if s.many != nil {
		return
	}
	many := s.one
	for i := range many.tiers { // sums are changed in place
		many.tiers[i].decaying.magnitude = big.Int{}
		many.tiers[i].decaying.magnitude.Set(&s.one.tiers[i].decaying.magnitude)
	}
	s.many = &many
}

// replaceSource takes out what a source had added, and puts in what it adds now.
func (s *valueSums) replaceSource(was, now *sourceSupport) error {
	if was.one != was.many || now.one != now.many {
		s.separateMany()
	}
	err := s.one.replaceSource(&was.one, &now.one)
	if s.many != nil {
		err = errors.Join(err, s.many.replaceSource(&was.many, &now.many))
	}
	return err
}

// replaceSource takes out what a source had added, and puts in what it adds now.
func (t *tally) replaceSource(was, now *strongestStatement) error {
	if was.n > 0 {
		tier := &t.tiers[was.class]
		if tier.voices == 0 {
			return fmt.Errorf("%w: a source leaves a value that has none", ErrCorrupt)
		}
		tier.voices--
		tier.stated.remove(was.stated)
		if err := tier.decaying.remove(was.contribution); err != nil {
			return err
		}
	}
	if now.n > 0 {
		tier := &t.tiers[now.class]
		tier.voices++
		tier.stated.add(now.stated)
		tier.decaying.add(now.contribution)
	}
	return nil
}

// merge adds what stands behind another value.
func (t *tally) merge(o *tally) {
	t.keys += o.keys
	for i := range t.tiers {
		a, b := &t.tiers[i], &o.tiers[i]
		a.voices, a.newest = a.voices+b.voices, max(a.newest, b.newest)
		a.decaying.merge(&b.decaying)
		a.stated.merge(b.stated)
	}
}

// at is the support of a value at a time, which is not before the last commit.
func (c *countedValue) at(decay assertion.Decay, at uint64) (v assertion.ValueTally, err error) {
	v = assertion.ValueTally{Object: c.object, Keys: c.tally.keys}
	for i := 0; i < len(v.Tiers) && err == nil; i++ {
		class, from, to := assertion.SourceClass(i), &c.tally.tiers[i], &v.Tiers[i]
		*to = assertion.TierTally{Voices: from.voices, Newest: from.newest, Stated: from.stated.sum()}
		switch {
		case decay.For(class, false).None():
			to.Confidence = to.Stated
		case c.imported != nil:
			to.Confidence, err = from.confidenceWith(&c.imported.tiers[i], class, at)
		default:
			to.Confidence = from.decaying.at(class, at)
		}
	}
	return v, err
}

// append writes the value, what it is like, and its support: that of values that exclude
// each other, then, if it differs, that of values that do not.
func (s *valueSums) append(b []byte) []byte {
	b = append(binary.AppendUvarint(b, uint64(len(s.canonical))), s.canonical...)
	b = s.one.append(binary.BigEndian.AppendUint64(b, s.alike))
	if s.many != nil {
		b = s.many.append(b)
	}
	return b
}

// decode overwrites s with what append wrote. s.canonical is then a part of raw.
func (s *valueSums) decode(raw []byte) error {
	n := numberReader{b: raw}
	s.canonical, s.many = n.take(n.uvarint()), nil
	if alike := n.take(8); alike != nil {
		s.alike = binary.BigEndian.Uint64(alike)
	}
	s.one.decode(&n)
	if len(n.b) > 0 {
		s.many = new(tally)
		s.many.decode(&n)
	}
	if n.err != nil || len(n.b) > 0 {
		return fmt.Errorf("%w: the support of a value has no known form", ErrCorrupt)
	}
	return nil
}

func (s *valueSums) object() (assertion.ObjectValue, error) {
	object, err := assertion.DecodeObject(s.canonical)
	if err != nil {
		return object, fmt.Errorf("%w: a supported value has no known form: %w", ErrCorrupt, err)
	}
	return object, nil
}

// append writes the keys, a mask of the tiers that have something, and those.
func (t *tally) append(b []byte) []byte {
	b = append(binary.AppendUvarint(b, t.keys), 0)
	mask := len(b) - 1
	for i := range t.tiers {
		tier := &t.tiers[i]
		if tier.voices == 0 && tier.newest == 0 {
			continue
		}
		b[mask] |= 1 << i
		b = binary.AppendUvarint(binary.AppendUvarint(b, tier.voices), tier.newest)
		b = tier.stated.append(tier.decaying.append(b))
	}
	return b
}

func (t *tally) decode(r *numberReader) {
	t.keys = r.uvarint()
	mask := r.byte()
	for i := range t.tiers {
		if mask&(1<<i) == 0 {
			t.tiers[i] = tier{}
			continue
		}
		tier := &t.tiers[i]
		tier.voices, tier.newest = r.uvarint(), r.uvarint()
		r.sum(&tier.decaying)
		tier.stated.decode(r)
	}
}

// confidenceSum is an exact sum of numbers from 0 to 1, in units of 2^-96: with 2^32 of
// them it fits into 128 bits, and the smallest that a claim may have counts as nothing.
type confidenceSum struct{ high, low uint64 }

func toFixedPoint(f float64) confidenceSum {
	fraction, exponent := math.Frexp(f)
	mantissa, shift := uint64(math.Ldexp(fraction, 53)), exponent-53+96
	switch {
	case shift < -63:
		return confidenceSum{}
	case shift < 0:
		return confidenceSum{low: mantissa >> -shift}
	}
	return confidenceSum{high: mantissa >> (64 - shift), low: mantissa << shift}
}

func (c *confidenceSum) add(f float64) { c.merge(toFixedPoint(f)) }

func (c *confidenceSum) merge(o confidenceSum) {
	var carry uint64
	c.low, carry = bits.Add64(c.low, o.low, 0)
	c.high, _ = bits.Add64(c.high, o.high, carry)
}

func (c *confidenceSum) remove(f float64) {
	o := toFixedPoint(f)
	var borrow uint64
	c.low, borrow = bits.Sub64(c.low, o.low, 0)
	c.high, _ = bits.Sub64(c.high, o.high, borrow)
}

func (c confidenceSum) sum() float64 {
	return float64(c.high)*0x1p-32 + float64(c.low)*0x1p-96
}

func (c confidenceSum) append(b []byte) []byte {
	return binary.BigEndian.AppendUint64(binary.AppendUvarint(b, c.high), c.low)
}

func (c *confidenceSum) decode(r *numberReader) {
	c.high = r.uvarint()
	if low := r.take(8); low != nil {
		c.low = binary.BigEndian.Uint64(low)
	}
}

// sumsName names one value of one question.
type sumsName struct {
	question seq
	value    valueID
}

func (n *sumsName) key(what byte) []byte { return supportKey(what, n.question[:], n.value[:]) }

// sumsOf returns the support of a value of a question, as the batch leaves it. first is a
// claim that states the value, where there may be no support yet.
func (b *Batch) sumsOf(question seq, id valueID, first *assertion.Claim) (*valueSums, error) {
	name := sumsName{question, id}
	if known := b.sums[name]; known != nil {
		return known, nil
	}
	raw, err := b.seek(name.key(supportSums))
	var read *valueSums
	switch {
	case errors.Is(err, pebble.ErrNotFound) && first != nil:
		read = &valueSums{canonical: first.Object.Canonical(), alike: binary.BigEndian.Uint64(id[:]), fresh: true}
	case errors.Is(err, pebble.ErrNotFound):
		return nil, b.db.checkCorruption(fmt.Errorf("%w: value %x has no support", ErrCorrupt, id))
	case err != nil:
		return nil, err
	default:
		read = new(valueSums)
		if err := read.decode(bytes.Clone(raw)); err != nil {
			return nil, b.db.checkCorruption(err)
		}
	}
	b.sums[name] = read
	return read, nil
}
