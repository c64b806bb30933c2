package index

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// agentOnSource is an agent on a source, about a question.
type agentOnSource struct {
	question seq
	source   assertion.Hash
	agent    assertion.AgentID
}

func (w *agentOnSource) key(what byte, more ...[]byte) []byte {
	return supportKey(what, append([][]byte{w.question[:], w.source[:], w.agent[:]}, more...)...)
}

func (w *agentOnSource) sourceKey() []byte {
	return supportKey(supportSource, w.question[:], w.source[:])
}

// sourceRecord is what a source says on a question. A single statement is stored in the record itself. Several
// have keys of their own, and the record only counts them.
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

// statementOfClaim returns the statement that a claim makes on its source.
func (b *Batch) statementOfClaim(s *storedClaim) (statement, error) {
	st := statementOf(s)
	var err error
	st.silent, err = b.isDerived(s)
	return st, err
}

// addStatement counts a visible claim for one of its signers on its source.
func (b *Batch) addStatement(q seq, s *storedClaim, agent assertion.AgentID) error {
	if agent.Ownerless() {
		return nil
	}
	who := agentOnSource{q, s.claim.SourceHash, agent}
	st, err := b.statementOfClaim(s)
	if err != nil {
		return err
	}
	k := who.sourceKey()
	raw, err := b.seek(k)
	if errors.Is(err, pebble.ErrNotFound) {
		return errors.Join(
			b.readable.Set(k, (&sourceRecord{agent: agent, only: st}).encode(), nil),
			b.updateSums(&who, st.value, &sourceSupport{}, sourceSupportOf(&st), &s.claim),
			b.countStatement(&who, &st, layerCurrent, true))
	}
	if err != nil {
		return err
	}
	record, err := decodeSource(raw)
	if err != nil {
		return b.db.checkCorruption(err)
	}
	if record.kept == 0 {
		if record.agent == agent && record.only.value == st.value {
			return b.repeatStatement(&who, &record, &st, &s.claim)
		}
		if err := b.expandSourceRecord(&who, &record); err != nil {
			return err
		}
	}
	return b.addFurtherStatement(&who, &record, &st, &s.claim)
}

// readSourceRecord reads the record of a source that has a statement on the question.
func (b *Batch) readSourceRecord(who *agentOnSource) (r sourceRecord, err error) {
	raw, err := b.db.get(b.readable, who.sourceKey())
	if err != nil {
		return r, b.db.checkCorruption(fmt.Errorf("%w: source %s says nothing: %w", ErrCorrupt, who.source, err))
	}
	r, err = decodeSource(raw)
	return r, b.db.checkCorruption(err)
}

// updateSilent makes a statement silent if it is a copy of a visible claim, and lets it add a voice otherwise.
func (b *Batch) updateSilent(q seq, s *storedClaim, agent assertion.AgentID) error {
	if agent.Ownerless() {
		return nil
	}
	who := agentOnSource{q, s.claim.SourceHash, agent}
	st, err := b.statementOfClaim(s)
	if err != nil {
		return err
	}
	record, err := b.readSourceRecord(&who)
	if err != nil {
		return err
	}
	if record.kept == 0 {
		was := record.only
		if was.order != st.order || was.silent == st.silent {
			return nil
		}
		record.only = st
		return errors.Join(b.readable.Set(who.sourceKey(), record.encode(), nil), b.replaceOnlyStatement(&who, &was, &st, &s.claim))
	}
	for l := range layers {
		held, err := b.readStatement(who.statementKey(&st, l))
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

// repeatStatement handles a claim in which the only agent of a source gives the same value again.
func (b *Batch) repeatStatement(who *agentOnSource, record *sourceRecord, st *statement, first *assertion.Claim) error {
	held := record.only
	if held.newer(st) {
		return b.readable.Set(who.earlierKey(st), nil, nil)
	}
	record.only = *st
	return errors.Join(b.readable.Set(who.earlierKey(&held), nil, nil), b.readable.Set(who.sourceKey(), record.encode(), nil),
		b.replaceOnlyStatement(who, &held, st, first))
}

// replaceOnlyStatement replaces the only statement of a source by another one on the same value. first is a claim
// that states the value.
func (b *Batch) replaceOnlyStatement(who *agentOnSource, was, now *statement, first *assertion.Claim) error {
	if err := b.updateSums(who, now.value, sourceSupportOf(was), sourceSupportOf(now), first); err != nil || was.silent != now.silent {
		return errors.Join(err, b.countStatement(who, now, layerCurrent, true), b.countStatement(who, was, layerCurrent, false))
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

// expandSourceRecord moves the only statement of a source to keys of its own, because a second one is about to be
// added.
func (b *Batch) expandSourceRecord(who *agentOnSource, record *sourceRecord) error {
	first := agentOnSource{who.question, who.source, record.agent}
	record.kept = 1
	err := errors.Join(b.readable.Set(who.sourceKey(), record.encode(), nil), b.storeStatement(&first, &record.only, layerCurrent))
	if record.only.silent {
		return err
	}
	return errors.Join(err, b.writeSourceSupport(&first, record.only.value, sourceSupportOf(&record.only)))
}

func (w *agentOnSource) sourceSupportKey(v valueID) []byte {
	return supportKey(supportBySource, w.question[:], w.source[:], v[:])
}

// writeSourceSupport notes what a source that makes several statements adds to a value.
func (b *Batch) writeSourceSupport(who *agentOnSource, v valueID, now *sourceSupport) error {
	split := supportKey(supportSplit, who.question[:], []byte{supportSource}, v[:], who.source[:])
	if now.many.n == 0 {
		return errors.Join(b.readable.Delete(who.sourceSupportKey(v), nil), b.writeOnly.Delete(split, nil))
	}
	return errors.Join(b.readable.Set(who.sourceSupportKey(v), now.encode(), nil), b.writeOnly.Set(split, nil, nil))
}

// addFurtherStatement adds a statement to a source that has others.
func (b *Batch) addFurtherStatement(who *agentOnSource, record *sourceRecord, st *statement, first *assertion.Claim) error {
	current, err := b.readStatement(who.key(supportCurrent))
	if err != nil {
		return err
	}
	if current == nil {
		return b.addToSource(who, record, st, layerCurrent, first)
	}
	held, l := current, layerCurrent
	if current.value != st.value {
		if held, err = b.readStatement(who.key(supportReplaced, st.value[:])); err != nil {
			return err
		}
		l = layerReplaced
	}
	if held != nil && held.newer(st) {
		return b.readable.Set(who.earlierKey(st), nil, nil)
	}
	to := layerReplaced
	if st.newer(current) {
		to = layerCurrent
	}
	if held != nil {
		if err := errors.Join(b.readable.Set(who.earlierKey(held), nil, nil), b.removeFromSource(who, record, held, l)); err != nil {
			return err
		}
	}
	if to == layerCurrent && current.value != st.value {
		if err := b.moveToLayer(who, current, layerCurrent, layerReplaced); err != nil {
			return err
		}
	}
	return b.addToSource(who, record, st, to, first)
}

func (w *agentOnSource) earlierKey(st *statement) []byte {
	return w.key(supportEarlier, st.value[:], st.order[:])
}

// readStatement reads one by its key; nil if there is none.
func (b *Batch) readStatement(k []byte) (*statement, error) {
	raw, err := b.seek(k)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	s, err := decodeStatement(raw)
	return &s, b.db.checkCorruption(err)
}

// removeStatement stops counting a claim for one of its signers. What the agent said before on the source then
// counts again.
func (b *Batch) removeStatement(q seq, s *storedClaim, agent assertion.AgentID) error {
	if agent.Ownerless() {
		return nil
	}
	who, st := agentOnSource{q, s.claim.SourceHash, agent}, statementOf(s)
	record, err := b.readSourceRecord(&who)
	if err != nil {
		return err
	}
	if record.kept == 0 {
		return b.removeOnlyStatement(&who, &record, &st)
	}
	current, err := b.readStatement(who.key(supportCurrent))
	if err != nil {
		return err
	}
	held, l := current, layerCurrent
	if current == nil || current.value != st.value {
		if held, err = b.readStatement(who.key(supportReplaced, st.value[:])); err != nil {
			return err
		}
		l = layerReplaced
	}
	if held == nil || held.order != st.order {
		return b.readable.Delete(who.earlierKey(&st), nil)
	}
	next, first, err := b.newestReplaced(&who, st.value)
	if err != nil {
		return err
	}
	if err := b.removeFromSource(&who, &record, held, l); err != nil {
		return err
	}
	if next != nil {
		if err := errors.Join(b.readable.Delete(who.earlierKey(next), nil), b.addToSource(&who, &record, next, layerReplaced, first)); err != nil {
			return err
		}
	}
	if l == layerReplaced {
		return nil
	}
	return b.promoteNewestStatement(&who)
}

// removeOnlyStatement is removeStatement for a source with one agent that has given one value.
func (b *Batch) removeOnlyStatement(who *agentOnSource, record *sourceRecord, st *statement) error {
	if record.only.order != st.order {
		return b.readable.Delete(who.earlierKey(st), nil)
	}
	next, first, err := b.newestReplaced(who, st.value)
	if err != nil {
		return err
	}
	held := record.only
	if next == nil {
		return errors.Join(b.readable.Delete(who.sourceKey(), nil),
			b.updateSums(who, st.value, sourceSupportOf(&held), &sourceSupport{}, nil), b.countStatement(who, &held, layerCurrent, false))
	}
	record.only = *next
	return errors.Join(b.readable.Delete(who.earlierKey(next), nil), b.readable.Set(who.sourceKey(), record.encode(), nil),
		b.replaceOnlyStatement(who, &held, next, first))
}

// newestReplaced is the newest of the claims on a value that a newer one has replaced, nil
// if there is none.
func (b *Batch) newestReplaced(who *agentOnSource, v valueID) (*statement, *assertion.Claim, error) {
	o, found, err := b.firstOrder(who.key(supportEarlier, v[:]))
	if err != nil || !found {
		return nil, nil, err
	}
	s, err := b.load(o.seq())
	if err != nil {
		return nil, nil, err
	}
	st, err := b.statementOfClaim(s)
	return &st, &s.claim, err
}

// promoteNewestStatement makes the newest statement that an agent has left on a source its current
// one.
func (b *Batch) promoteNewestStatement(who *agentOnSource) error {
	_, value, err := b.firstWithPrefix(who.key(supportLatest))
	if err != nil || value == nil {
		return err
	}
	newest, err := b.readStatement(who.key(supportReplaced, value))
	if err != nil || newest == nil {
		return errors.Join(err, b.db.checkCorruption(fmt.Errorf("%w: source %s lacks a statement on %x", ErrCorrupt, who.source, value)))
	}
	return b.moveToLayer(who, newest, layerReplaced, layerCurrent)
}

// walkPrefix walks the keys below a prefix, as the batch leaves them.
func (b *Batch) walkPrefix(prefix []byte, visit func(k, value []byte) error) error {
	it, err := b.readable.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return b.db.checkCorruption(err)
	}
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		err = visit(it.Key(), it.Value())
	}
	return b.db.checkCorruption(errors.Join(err, it.Error(), it.Close()))
}

// firstWithPrefix is the first key below a prefix with its value, nil if there is none.
func (b *Batch) firstWithPrefix(prefix []byte) (k, value []byte, err error) {
	it, err := b.readable.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return nil, nil, b.db.checkCorruption(err)
	}
	if it.First() {
		k, value = bytes.Clone(it.Key()[len(prefix):]), bytes.Clone(it.Value())
	}
	return k, value, b.db.checkCorruption(errors.Join(it.Error(), it.Close()))
}

func (w *agentOnSource) statementKey(st *statement, l statementLayer) []byte {
	if l == layerCurrent {
		return w.key(supportCurrent)
	}
	return w.key(supportReplaced, st.value[:])
}

// storeStatement stores a statement of a source that has several, with the keys that find it.
func (b *Batch) storeStatement(who *agentOnSource, st *statement, l statementLayer) error {
	var err error
	if l == layerReplaced {
		err = b.readable.Set(who.key(supportLatest, st.order[:]), st.value[:], nil)
	}
	err = errors.Join(err, b.readable.Set(who.statementKey(st, l), st.append(nil), nil))
	if st.silent {
		return err
	}
	return errors.Join(err,
		b.readable.Set(who.rankKey(st, l, byLeft), nil, nil),
		b.readable.Set(who.rankKey(st, l, byStated), nil, nil))
}

// deleteStatement reverses storeStatement.
func (b *Batch) deleteStatement(who *agentOnSource, st *statement, l statementLayer) error {
	var err error
	if l == layerReplaced {
		err = b.readable.Delete(who.key(supportLatest, st.order[:]), nil)
	}
	err = errors.Join(err, b.readable.Delete(who.statementKey(st, l), nil))
	if st.silent {
		return err
	}
	return errors.Join(err,
		b.readable.Delete(who.rankKey(st, l, byLeft), nil),
		b.readable.Delete(who.rankKey(st, l, byStated), nil))
}

// addToSource makes a statement count on a source that has several.
func (b *Batch) addToSource(who *agentOnSource, record *sourceRecord, st *statement, l statementLayer, first *assertion.Claim) error {
	record.kept++
	err := errors.Join(b.readable.Set(who.sourceKey(), record.encode(), nil), b.storeStatement(who, st, l))
	if err != nil || st.silent {
		return err
	}
	was, err := b.sourceSupport(who, st.value)
	if err != nil {
		return err
	}
	now := was
	now.add(st, l)
	return errors.Join(b.writeSourceSupport(who, st.value, &now), b.updateSums(who, st.value, &was, &now, first), b.countStatement(who, st, l, true))
}

// removeFromSource reverses addToSource.
func (b *Batch) removeFromSource(who *agentOnSource, record *sourceRecord, st *statement, l statementLayer) error {
	err := b.deleteStatement(who, st, l)
	record.kept--
	if record.kept == 0 {
		err = errors.Join(err, b.readable.Delete(who.sourceKey(), nil))
	} else {
		err = errors.Join(err, b.readable.Set(who.sourceKey(), record.encode(), nil))
	}
	if err != nil || st.silent {
		return err
	}
	was, err := b.sourceSupport(who, st.value)
	if err != nil {
		return err
	}
	now, err := b.supportWithout(who, was, st, l)
	if err != nil {
		return err
	}
	return errors.Join(b.writeSourceSupport(who, st.value, &now), b.updateSums(who, st.value, &was, &now, nil), b.countStatement(who, st, l, false))
}

// moveToLayer changes whether a statement is the agent's current one on the source.
func (b *Batch) moveToLayer(who *agentOnSource, st *statement, from, to statementLayer) error {
	if err := errors.Join(b.deleteStatement(who, st, from), b.storeStatement(who, st, to)); err != nil || st.silent {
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
			if now, err = b.recomputeStrongest(who, st.value, now); err != nil {
				return err
			}
		} else if now.one.n == 0 {
			now.one = strongestStatement{}
		}
	}
	return errors.Join(b.writeSourceSupport(who, st.value, &now), b.updateSums(who, st.value, &was, &now, nil),
		b.countStatement(who, st, from, false), b.countStatement(who, st, to, true))
}

// sourceSupport is what a source that has several statements adds to a value.
func (b *Batch) sourceSupport(who *agentOnSource, v valueID) (sourceSupport, error) {
	raw, err := b.seek(who.sourceSupportKey(v))
	if errors.Is(err, pebble.ErrNotFound) {
		return sourceSupport{}, nil
	}
	if err != nil {
		return sourceSupport{}, err
	}
	s, err := decodeSourceSupport(raw)
	return s, b.db.checkCorruption(err)
}

// supportWithout returns a sourceSupport without one statement, whose keys are deleted already.
func (b *Batch) supportWithout(who *agentOnSource, was sourceSupport, st *statement, l statementLayer) (sourceSupport, error) {
	now := was
	now.many.n--
	if l == layerCurrent {
		now.one.n--
	}
	if now.many.n > 0 && was.many.mayComeFrom(st) || now.one.n > 0 && l == layerCurrent && was.one.mayComeFrom(st) {
		return b.recomputeStrongest(who, st.value, now)
	}
	if now.many.n == 0 {
		now.many = strongestStatement{}
	}
	if now.one.n == 0 {
		now.one = strongestStatement{}
	}
	return now, nil
}

// updateSums replaces what a source has added to the support of a value by what it adds now.
func (b *Batch) updateSums(who *agentOnSource, v valueID, was, now *sourceSupport, first *assertion.Claim) error {
	if was.many.n == 0 && now.many.n == 0 {
		return nil
	}
	s, err := b.sumsOf(who.question, v, first)
	if err != nil {
		return err
	}
	return b.db.checkCorruption(s.replaceSource(was, now))
}

// countStatement notes a statement, or takes it back, among the members of its value and the
// values of its agent.
func (b *Batch) countStatement(who *agentOnSource, st *statement, l statementLayer, there bool) error {
	if st.silent {
		return nil
	}
	return errors.Join(b.countMember(who, st, l, there), b.countAgent(who, st.value, l, there))
}

// countMember notes a statement, or takes it back, among the members of its value.
func (b *Batch) countMember(who *agentOnSource, st *statement, l statementLayer, there bool) error {
	if st.silent {
		return nil
	}
	s, err := b.sumsOf(who.question, st.value, nil)
	if err != nil {
		return err
	}
	member := append(append(memberOf(who.question, st.value, l, st.class), st.order[:]...), who.agent[:]...)
	if there {
		err = b.readable.Set(member, who.source[:], nil)
	} else {
		err = b.readable.Delete(member, nil)
	}
	if l == layerReplaced {
		s.separateMany()
	}
	for _, t := range []*tally{&s.one, s.many} {
		if t == nil || t == &s.one && l == layerReplaced {
			continue
		}
		switch newest, at := &t.tiers[st.class].newest, st.order.timestamp(); {
		case there:
			*newest = max(*newest, at)
		case *newest == at:
			s.staleNewest[st.class] = true
		}
	}
	return err
}

// memberOf is the prefix of the members of a value, with room for an order and an agent.
func memberOf(q seq, v valueID, l statementLayer, class assertion.SourceClass) []byte {
	k := make([]byte, 0, questionPrefixLen+len(v)+2+orderLen+len(assertion.AgentID{}))
	k = append(append(append(k, spaceSupport, supportMember), q[:]...), v[:]...)
	return append(k, byte(l), byte(class))
}

// recomputeNewest finds the newest timestamps of a value in the classes that may have lost theirs. That is
// done once in a batch, because the search passes over all members that were deleted lately.
func (b *Batch) recomputeNewest(name sumsName, s *valueSums) error {
	for class, undated := range s.staleNewest {
		if !undated {
			continue
		}
		var newest uint64
		for l, t := range [layers]*tally{layerCurrent: &s.one, layerReplaced: s.many} {
			if t == nil {
				continue
			}
			o, found, err := b.firstOrder(memberOf(name.question, name.value, statementLayer(l), assertion.SourceClass(class)))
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
