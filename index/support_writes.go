package index

import (
	"errors"

	"github.com/stemedb/stemedb/assertion"
)

// writeChange stores what a rule of support_rules.go has decided about a claim.
func (b *Batch) writeChange(s *speakerState, change statementChange, claim *assertion.Claim) error {
	who := &s.agentOnSource
	if change.addRepetition != nil {
		if err := b.readable.Set(who.earlierKey(change.addRepetition), nil, nil); err != nil {
			return err
		}
	}
	if change.removeRepetition != nil {
		if err := b.readable.Delete(who.earlierKey(change.removeRepetition), nil); err != nil {
			return err
		}
	}

	switch {
	case change.add == nil && change.remove == nil:
		return nil
	case s.record == nil, s.record.kept == 0 && change.remove != nil:
		return b.writeOnlyStatement(who, change.remove, change.add, claim)
	case s.record.kept == 0:
		if err := b.expandSourceRecord(who, s.record); err != nil {
			return err
		}
	}
	return b.writeAmongSeveral(who, s.record, change, claim)
}

// writeOnlyStatement replaces the only statement of a source by another on the same value. One of them may be nil.
func (b *Batch) writeOnlyStatement(who *agentOnSource, was, now *statement, claim *assertion.Claim) (err error) {
	var value valueID
	if now == nil {
		value = was.value
		err = b.readable.Delete(who.sourceKey(), nil)
	} else {
		value = now.value
		err = b.readable.Set(who.sourceKey(), (&sourceRecord{agent: who.agent, only: *now}).encode(), nil)
	}
	if err != nil {
		return err
	}
	if err := b.updateSums(who, value, sourceSupportOf(was), sourceSupportOf(now), claim); err != nil {
		return err
	}

	switch {
	case was == nil:
		return b.countStatement(who, now, layerCurrent, true)
	case now == nil:
		return b.countStatement(who, was, layerCurrent, false)
	case was.silent != now.silent:
		return errors.Join(b.countStatement(who, now, layerCurrent, true), b.countStatement(who, was, layerCurrent, false))
	}
	return errors.Join(b.countMember(who, was, layerCurrent, false), b.countMember(who, now, layerCurrent, true))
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

// writeAmongSeveral is writeChange for a source whose statements have keys of their own.
func (b *Batch) writeAmongSeveral(who *agentOnSource, record *sourceRecord, change statementChange, claim *assertion.Claim) error {
	if change.remove != nil {
		record.kept--
		if err := b.removeFromSource(who, change.remove, change.from); err != nil {
			return err
		}
	}
	if change.demote != nil {
		if err := b.moveToLayer(who, change.demote, layerCurrent, layerReplaced); err != nil {
			return err
		}
	}
	if change.add != nil {
		record.kept++
		if err := b.addToSource(who, change.add, change.to, claim); err != nil {
			return err
		}
	}
	if change.promote {
		if err := b.promoteNewestStatement(who); err != nil {
			return err
		}
	}

	if record.kept == 0 {
		return b.readable.Delete(who.sourceKey(), nil)
	}
	return b.readable.Set(who.sourceKey(), record.encode(), nil)
}

// promoteNewestStatement makes the newest statement that an agent has left on a source its current one.
func (b *Batch) promoteNewestStatement(who *agentOnSource) error {
	newest, err := b.newestReplaced(who)
	if err != nil {
		return err
	}
	if newest == nil {
		return nil
	}
	return b.moveToLayer(who, newest, layerReplaced, layerCurrent)
}

// addToSource makes a statement count on a source that has several.
func (b *Batch) addToSource(who *agentOnSource, st *statement, l statementLayer, claim *assertion.Claim) error {
	if err := b.storeStatement(who, st, l); err != nil {
		return err
	}
	if st.silent {
		return nil
	}

	was, err := b.sourceSupport(who, st.value)
	if err != nil {
		return err
	}
	now := was
	now.add(st, l)

	return errors.Join(b.writeSourceSupport(who, st.value, &now), b.updateSums(who, st.value, &was, &now, claim), b.countStatement(who, st, l, true))
}

// removeFromSource reverses addToSource.
func (b *Batch) removeFromSource(who *agentOnSource, st *statement, l statementLayer) error {
	if err := b.deleteStatement(who, st, l); err != nil {
		return err
	}
	if st.silent {
		return nil
	}

	was, err := b.sourceSupport(who, st.value)
	if err != nil {
		return err
	}
	now := was
	stale := now.remove(st, l)
	if stale {
		now, err = b.recomputeStrongest(who, st.value, now)
		if err != nil {
			return err
		}
	}

	return errors.Join(b.writeSourceSupport(who, st.value, &now), b.updateSums(who, st.value, &was, &now, nil), b.countStatement(who, st, l, false))
}

// moveToLayer changes whether a statement is the agent's current one on the source.
func (b *Batch) moveToLayer(who *agentOnSource, st *statement, from, to statementLayer) error {
	if err := errors.Join(b.deleteStatement(who, st, from), b.storeStatement(who, st, to)); err != nil {
		return err
	}
	if st.silent {
		return nil
	}

	was, err := b.sourceSupport(who, st.value)
	if err != nil {
		return err
	}
	now := was
	stale := now.move(st, to)
	if stale {
		now, err = b.recomputeStrongest(who, st.value, now)
		if err != nil {
			return err
		}
	}

	return errors.Join(b.writeSourceSupport(who, st.value, &now), b.updateSums(who, st.value, &was, &now, nil),
		b.countStatement(who, st, from, false), b.countStatement(who, st, to, true))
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

// writeSourceSupport notes what a source that makes several statements adds to a value.
func (b *Batch) writeSourceSupport(who *agentOnSource, v valueID, now *sourceSupport) error {
	split := supportKey(supportSplit, who.question[:], []byte{supportSource}, v[:], who.source[:])
	if now.many.n == 0 {
		return errors.Join(b.readable.Delete(who.sourceSupportKey(v), nil), b.writeOnly.Delete(split, nil))
	}
	return errors.Join(b.readable.Set(who.sourceSupportKey(v), now.encode(), nil), b.writeOnly.Set(split, nil, nil))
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
	s.noteMember(st, l, there)

	member := append(append(memberOf(who.question, st.value, l, st.class), st.order[:]...), who.agent[:]...)
	if there {
		return b.readable.Set(member, who.source[:], nil)
	}
	return b.readable.Delete(member, nil)
}

// memberOf is the prefix of the members of a value, with room for an order and an agent.
func memberOf(q seq, v valueID, l statementLayer, class assertion.SourceClass) []byte {
	k := make([]byte, 0, questionPrefixLen+len(v)+2+orderLen+len(assertion.AgentID{}))
	k = append(append(append(k, spaceSupport, supportMember), q[:]...), v[:]...)
	return append(k, byte(l), byte(class))
}

// recomputeNewest finds the newest timestamps of a tally in the classes that may have lost theirs. The search passes
// over all members that were deleted lately, so it is done once in a batch, and not for a tally without members.
func (b *Batch) recomputeNewest(name sumsName, t *tally, counted ...statementLayer) error {
	for class, stale := range t.staleNewest {
		if !stale {
			continue
		}
		tier := &t.tiers[class]
		tier.newest = 0
		if t.empty() {
			continue
		}

		for _, l := range counted {
			o, found, err := b.firstOrder(memberOf(name.question, name.value, l, assertion.SourceClass(class)))
			if err != nil {
				return err
			}
			if found {
				tier.newest = max(tier.newest, o.timestamp())
			}
		}
	}
	return nil
}
