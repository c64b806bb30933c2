package index

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// speaker is an agent on a source, about a question.
type speaker struct {
	question seq
	source   assertion.Hash
	agent    assertion.AgentID
}

func (w *speaker) key(what byte, more ...[]byte) []byte {
	return supportKey(what, append([][]byte{w.question[:], w.source[:], w.agent[:]}, more...)...)
}

func (w *speaker) sourceKey() []byte { return supportKey(supportSource, w.question[:], w.source[:]) }

// sourceRecord is what a source says on a question: one statement of one agent, or how
// many statements, which have keys of their own.
type sourceRecord struct {
	agent assertion.AgentID
	only  statement
	kept  uint64
}

func (r *sourceRecord) encode() []byte {
	if r.kept > 0 {
		return binary.AppendUvarint(nil, r.kept)
	}
	return r.only.append(append(make([]byte, 0, len(r.agent)+statementLen), r.agent[:]...))
}

func decodeSource(b []byte) (r sourceRecord, err error) {
	if len(b) == len(r.agent)+statementLen {
		r.agent = assertion.AgentID(b[:len(r.agent)])
		r.only, err = decodeStatement(b[len(r.agent):])
		return r, err
	}
	kept, n := binary.Uvarint(b)
	if n <= 0 || n != len(b) || kept == 0 {
		return r, fmt.Errorf("%w: what a source says has no known form", ErrCorrupt)
	}
	r.kept = kept
	return r, nil
}

// says is what a claim states for its agents on its source.
func (b *Batch) says(s *storedClaim) (statement, error) {
	st := statementOf(s)
	var err error
	st.silent, err = b.isDerived(s)
	return st, err
}

// say lets a visible claim speak for one of its signers on its source.
func (b *Batch) say(q seq, s *storedClaim, agent assertion.AgentID) error {
	if agent.Ownerless() {
		return nil
	}
	who := speaker{q, s.claim.SourceHash, agent}
	st, err := b.says(s)
	if err != nil {
		return err
	}
	k := who.sourceKey()
	raw, err := b.seek(k)
	if errors.Is(err, pebble.ErrNotFound) {
		return errors.Join(
			b.recall.Set(k, (&sourceRecord{agent: agent, only: st}).encode(), nil),
			b.weigh(&who, st.value, &sourceSupport{}, sourceSupportOf(&st), &s.claim),
			b.count(&who, &st, layerCurrent, true))
	}
	if err != nil {
		return err
	}
	record, err := decodeSource(raw)
	if err != nil {
		return b.db.explain(err)
	}
	if record.kept == 0 {
		if record.agent == agent && record.only.value == st.value {
			return b.sayAgain(&who, &record, &st, &s.claim)
		}
		if err := b.spread(&who, &record); err != nil {
			return err
		}
	}
	return b.sayAlso(&who, &record, &st, &s.claim)
}

// heard reads what a source says that has said something.
func (b *Batch) heard(who *speaker) (r sourceRecord, err error) {
	raw, err := b.db.get(b.recall, who.sourceKey())
	if err != nil {
		return r, b.db.explain(fmt.Errorf("%w: source %s says nothing: %w", ErrCorrupt, who.source, err))
	}
	r, err = decodeSource(raw)
	return r, b.db.explain(err)
}

// hush lets a statement add a voice or none, as the claims have it that it is derived from.
func (b *Batch) hush(q seq, s *storedClaim, agent assertion.AgentID) error {
	if agent.Ownerless() {
		return nil
	}
	who := speaker{q, s.claim.SourceHash, agent}
	st, err := b.says(s)
	if err != nil {
		return err
	}
	record, err := b.heard(&who)
	if err != nil {
		return err
	}
	if record.kept == 0 {
		was := record.only
		if was.order != st.order || was.silent == st.silent {
			return nil
		}
		record.only = st
		return errors.Join(b.recall.Set(who.sourceKey(), record.encode(), nil), b.exchange(&who, &was, &st, &s.claim))
	}
	for l := range layers {
		held, err := b.statement(who.statementKey(&st, l))
		if err != nil {
			return err
		}
		if held != nil && held.order == st.order {
			if held.silent == st.silent {
				return nil
			}
			return errors.Join(b.removeFromSource(&who, &record, held, l), b.addToSource(&who, &record, &st, l, &s.claim))
		}
	}
	return nil // a newer one has replaced it
}

// sayAgain lets the only agent of a source repeat itself.
func (b *Batch) sayAgain(who *speaker, record *sourceRecord, st *statement, first *assertion.Claim) error {
	held := record.only
	if held.newer(st) {
		return b.recall.Set(who.earlierKey(st), nil, nil)
	}
	record.only = *st
	return errors.Join(b.recall.Set(who.earlierKey(&held), nil, nil), b.recall.Set(who.sourceKey(), record.encode(), nil),
		b.exchange(who, &held, st, first))
}

// exchange lets the only statement of a source give way to another one on the same
// value, that of the claim first.
func (b *Batch) exchange(who *speaker, was, now *statement, first *assertion.Claim) error {
	if err := b.weigh(who, now.value, sourceSupportOf(was), sourceSupportOf(now), first); err != nil || was.silent != now.silent {
		return errors.Join(err, b.count(who, now, layerCurrent, true), b.count(who, was, layerCurrent, false))
	}
	return errors.Join(b.countMember(who, now, layerCurrent, true), b.countMember(who, was, layerCurrent, false))
}

func sourceSupportOf(st *statement) *sourceSupport {
	s := new(sourceSupport)
	if !st.silent {
		s.add(st, layerCurrent)
	}
	return s
}

// spread gives the one statement of a source keys of its own, since there will be
// another one.
func (b *Batch) spread(who *speaker, record *sourceRecord) error {
	first := speaker{who.question, who.source, record.agent}
	record.kept = 1
	err := errors.Join(b.recall.Set(who.sourceKey(), record.encode(), nil), b.keep(&first, &record.only, layerCurrent))
	if record.only.silent {
		return err
	}
	return errors.Join(err, b.writeSourceSupport(&first, record.only.value, sourceSupportOf(&record.only)))
}

func (w *speaker) sourceSupportKey(v valueID) []byte {
	return supportKey(supportBySource, w.question[:], w.source[:], v[:])
}

// writeSourceSupport notes what a source that makes several statements adds to a value.
func (b *Batch) writeSourceSupport(who *speaker, v valueID, now *sourceSupport) error {
	split := supportKey(supportSplit, who.question[:], []byte{supportSource}, v[:], who.source[:])
	if now.many.n == 0 {
		return errors.Join(b.recall.Delete(who.sourceSupportKey(v), nil), b.blind.Delete(split, nil))
	}
	return errors.Join(b.recall.Set(who.sourceSupportKey(v), now.encode(), nil), b.blind.Set(split, nil, nil))
}

// sayAlso adds a statement to a source that has others.
func (b *Batch) sayAlso(who *speaker, record *sourceRecord, st *statement, first *assertion.Claim) error {
	current, err := b.statement(who.key(supportCurrent))
	if err != nil {
		return err
	}
	if current == nil {
		return b.addToSource(who, record, st, layerCurrent, first)
	}
	held, l := current, layerCurrent
	if current.value != st.value {
		if held, err = b.statement(who.key(supportReplaced, st.value[:])); err != nil {
			return err
		}
		l = layerReplaced
	}
	if held != nil && held.newer(st) {
		return b.recall.Set(who.earlierKey(st), nil, nil)
	}
	to := layerReplaced
	if st.newer(current) {
		to = layerCurrent
	}
	if held != nil {
		if err := errors.Join(b.recall.Set(who.earlierKey(held), nil, nil), b.removeFromSource(who, record, held, l)); err != nil {
			return err
		}
	}
	if to == layerCurrent && current.value != st.value {
		if err := b.move(who, current, layerCurrent, layerReplaced); err != nil {
			return err
		}
	}
	return b.addToSource(who, record, st, to, first)
}

func (w *speaker) earlierKey(st *statement) []byte {
	return w.key(supportEarlier, st.value[:], st.order[:])
}

// statement reads one by its key; nil if there is none.
func (b *Batch) statement(k []byte) (*statement, error) {
	raw, err := b.seek(k)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	s, err := decodeStatement(raw)
	return &s, b.db.explain(err)
}

// unsay silences a claim for one of its signers: what the agent said before on the
// source takes its place.
func (b *Batch) unsay(q seq, s *storedClaim, agent assertion.AgentID) error {
	if agent.Ownerless() {
		return nil
	}
	who, st := speaker{q, s.claim.SourceHash, agent}, statementOf(s)
	record, err := b.heard(&who)
	if err != nil {
		return err
	}
	if record.kept == 0 {
		return b.unsayOnly(&who, &record, &st)
	}
	current, err := b.statement(who.key(supportCurrent))
	if err != nil {
		return err
	}
	held, l := current, layerCurrent
	if current == nil || current.value != st.value {
		if held, err = b.statement(who.key(supportReplaced, st.value[:])); err != nil {
			return err
		}
		l = layerReplaced
	}
	if held == nil || held.order != st.order {
		return b.recall.Delete(who.earlierKey(&st), nil)
	}
	next, first, err := b.earlier(&who, st.value)
	if err != nil {
		return err
	}
	if err := b.removeFromSource(&who, &record, held, l); err != nil {
		return err
	}
	if next != nil {
		if err := errors.Join(b.recall.Delete(who.earlierKey(next), nil), b.addToSource(&who, &record, next, layerReplaced, first)); err != nil {
			return err
		}
	}
	if l == layerReplaced {
		return nil
	}
	return b.promote(&who)
}

// unsayOnly silences a claim of the only agent of a source that has given one value.
func (b *Batch) unsayOnly(who *speaker, record *sourceRecord, st *statement) error {
	if record.only.order != st.order {
		return b.recall.Delete(who.earlierKey(st), nil)
	}
	next, first, err := b.earlier(who, st.value)
	if err != nil {
		return err
	}
	held := record.only
	if next == nil {
		return errors.Join(b.recall.Delete(who.sourceKey(), nil),
			b.weigh(who, st.value, sourceSupportOf(&held), &sourceSupport{}, nil), b.count(who, &held, layerCurrent, false))
	}
	record.only = *next
	return errors.Join(b.recall.Delete(who.earlierKey(next), nil), b.recall.Set(who.sourceKey(), record.encode(), nil),
		b.exchange(who, &held, next, first))
}

// earlier is the newest of the claims on a value that a newer one has replaced, nil
// if there is none.
func (b *Batch) earlier(who *speaker, v valueID) (*statement, *assertion.Claim, error) {
	o, found, err := b.first(who.key(supportEarlier, v[:]))
	if err != nil || !found {
		return nil, nil, err
	}
	s, err := b.load(o.seq())
	if err != nil {
		return nil, nil, err
	}
	st, err := b.says(s)
	return &st, &s.claim, err
}

// promote makes the newest statement that an agent has left on a source its current
// one.
func (b *Batch) promote(who *speaker) error {
	_, value, err := b.below(who.key(supportLatest))
	if err != nil || value == nil {
		return err
	}
	newest, err := b.statement(who.key(supportReplaced, value))
	if err != nil || newest == nil {
		return errors.Join(err, b.db.explain(fmt.Errorf("%w: source %s lacks a statement on %x", ErrCorrupt, who.source, value)))
	}
	return b.move(who, newest, layerReplaced, layerCurrent)
}

// each walks the keys below a prefix, as the batch leaves them.
func (b *Batch) each(prefix []byte, visit func(k, value []byte) error) error {
	it, err := b.recall.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return b.db.explain(err)
	}
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		err = visit(it.Key(), it.Value())
	}
	return b.db.explain(errors.Join(err, it.Error(), it.Close()))
}

// below is the first key below a prefix with its value, nil if there is none.
func (b *Batch) below(prefix []byte) (k, value []byte, err error) {
	it, err := b.recall.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return nil, nil, b.db.explain(err)
	}
	if it.First() {
		k, value = bytes.Clone(it.Key()[len(prefix):]), bytes.Clone(it.Value())
	}
	return k, value, b.db.explain(errors.Join(it.Error(), it.Close()))
}

func (w *speaker) statementKey(st *statement, l layer) []byte {
	if l == layerCurrent {
		return w.key(supportCurrent)
	}
	return w.key(supportReplaced, st.value[:])
}

// keep stores a statement of a source that has several, with the keys that find it.
func (b *Batch) keep(who *speaker, st *statement, l layer) error {
	var err error
	if l == layerReplaced {
		err = b.recall.Set(who.key(supportLatest, st.order[:]), st.value[:], nil)
	}
	err = errors.Join(err, b.recall.Set(who.statementKey(st, l), st.append(nil), nil))
	if st.silent {
		return err
	}
	return errors.Join(err,
		b.recall.Set(who.rankKey(st, l, byLeft), nil, nil),
		b.recall.Set(who.rankKey(st, l, byStated), nil, nil))
}

// drop ends what keep has begun.
func (b *Batch) drop(who *speaker, st *statement, l layer) error {
	var err error
	if l == layerReplaced {
		err = b.recall.Delete(who.key(supportLatest, st.order[:]), nil)
	}
	err = errors.Join(err, b.recall.Delete(who.statementKey(st, l), nil))
	if st.silent {
		return err
	}
	return errors.Join(err,
		b.recall.Delete(who.rankKey(st, l, byLeft), nil),
		b.recall.Delete(who.rankKey(st, l, byStated), nil))
}

// addToSource makes a statement count on a source that has several.
func (b *Batch) addToSource(who *speaker, record *sourceRecord, st *statement, l layer, first *assertion.Claim) error {
	record.kept++
	err := errors.Join(b.recall.Set(who.sourceKey(), record.encode(), nil), b.keep(who, st, l))
	if err != nil || st.silent {
		return err
	}
	was, err := b.sourceSupport(who, st.value)
	if err != nil {
		return err
	}
	now := was
	now.add(st, l)
	return errors.Join(b.writeSourceSupport(who, st.value, &now), b.weigh(who, st.value, &was, &now, first), b.count(who, st, l, true))
}

// removeFromSource reverses addToSource.
func (b *Batch) removeFromSource(who *speaker, record *sourceRecord, st *statement, l layer) error {
	err := b.drop(who, st, l)
	record.kept--
	if record.kept == 0 {
		err = errors.Join(err, b.recall.Delete(who.sourceKey(), nil))
	} else {
		err = errors.Join(err, b.recall.Set(who.sourceKey(), record.encode(), nil))
	}
	if err != nil || st.silent {
		return err
	}
	was, err := b.sourceSupport(who, st.value)
	if err != nil {
		return err
	}
	now, err := b.without(who, was, st, l)
	if err != nil {
		return err
	}
	return errors.Join(b.writeSourceSupport(who, st.value, &now), b.weigh(who, st.value, &was, &now, nil), b.count(who, st, l, false))
}

// move changes whether a statement is the agent's current one on the source.
func (b *Batch) move(who *speaker, st *statement, from, to layer) error {
	if err := errors.Join(b.drop(who, st, from), b.keep(who, st, to)); err != nil || st.silent {
		return err
	}
	was, err := b.sourceSupport(who, st.value)
	if err != nil {
		return err
	}
	now := was
	if to == layerCurrent {
		now.one.add(st)
	} else {
		now.one.n--
		if now.one.n > 0 && was.one.mayComeFrom(st) {
			if now, err = b.rerank(who, st.value, now); err != nil {
				return err
			}
		} else if now.one.n == 0 {
			now.one = strongestStatement{}
		}
	}
	return errors.Join(b.writeSourceSupport(who, st.value, &now), b.weigh(who, st.value, &was, &now, nil),
		b.count(who, st, from, false), b.count(who, st, to, true))
}

// sourceSupport is what a source that has several statements adds to a value.
func (b *Batch) sourceSupport(who *speaker, v valueID) (sourceSupport, error) {
	raw, err := b.seek(who.sourceSupportKey(v))
	if errors.Is(err, pebble.ErrNotFound) {
		return sourceSupport{}, nil
	}
	if err != nil {
		return sourceSupport{}, err
	}
	s, err := decodeSourceSupport(raw)
	return s, b.db.explain(err)
}

// without is a sourceSupport without a statement, whose key is gone already.
func (b *Batch) without(who *speaker, was sourceSupport, st *statement, l layer) (sourceSupport, error) {
	now := was
	now.many.n--
	if l == layerCurrent {
		now.one.n--
	}
	if now.many.n > 0 && was.many.mayComeFrom(st) || now.one.n > 0 && l == layerCurrent && was.one.mayComeFrom(st) {
		return b.rerank(who, st.value, now)
	}
	if now.many.n == 0 {
		now.many = strongestStatement{}
	}
	if now.one.n == 0 {
		now.one = strongestStatement{}
	}
	return now, nil
}

// weigh changes the support of a value by what a source adds to it.
func (b *Batch) weigh(who *speaker, v valueID, was, now *sourceSupport, first *assertion.Claim) error {
	if was.many.n == 0 && now.many.n == 0 {
		return nil
	}
	s, err := b.sumsOf(who.question, v, first)
	if err != nil {
		return err
	}
	return b.db.explain(s.exchange(was, now))
}

// count notes a statement, or takes it back, among the members of its value and the
// values of its agent.
func (b *Batch) count(who *speaker, st *statement, l layer, there bool) error {
	if st.silent {
		return nil
	}
	return errors.Join(b.countMember(who, st, l, there), b.countAgent(who, st.value, l, there))
}

// countMember notes a statement, or takes it back, among the members of its value.
func (b *Batch) countMember(who *speaker, st *statement, l layer, there bool) error {
	if st.silent {
		return nil
	}
	s, err := b.sumsOf(who.question, st.value, nil)
	if err != nil {
		return err
	}
	member := append(append(memberOf(who.question, st.value, l, st.class), st.order[:]...), who.agent[:]...)
	if there {
		err = b.recall.Set(member, who.source[:], nil)
	} else {
		err = b.recall.Delete(member, nil)
	}
	if l == layerReplaced {
		s.part()
	}
	for _, t := range []*tally{&s.one, s.many} {
		if t == nil || t == &s.one && l == layerReplaced {
			continue
		}
		switch newest, at := &t.tiers[st.class].newest, st.order.timestamp(); {
		case there:
			*newest = max(*newest, at)
		case *newest == at:
			s.undated[st.class] = true
		}
	}
	return err
}

// memberOf is the prefix of the members of a value, with room for an order and an agent.
func memberOf(q seq, v valueID, l layer, class assertion.SourceClass) []byte {
	k := make([]byte, 0, questionPrefixLen+len(v)+2+orderLen+len(assertion.AgentID{}))
	k = append(append(append(k, spaceSupport, supportMember), q[:]...), v[:]...)
	return append(k, byte(l), byte(class))
}

// redate finds the newest timestamps of a value in the classes that may have lost theirs. That is
// done once in a batch, because the search passes over all members that were deleted lately.
func (b *Batch) redate(name sumsName, s *sums) error {
	for class, undated := range s.undated {
		if !undated {
			continue
		}
		var newest uint64
		for l, t := range [layers]*tally{layerCurrent: &s.one, layerReplaced: s.many} {
			if t == nil {
				continue
			}
			o, found, err := b.first(memberOf(name.question, name.value, layer(l), assertion.SourceClass(class)))
			if err != nil {
				return err
			}
			if found {
				newest = max(newest, o.timestamp())
			}
			t.tiers[class].newest = newest
		}
	}
	return nil
}
