package index

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/timeline"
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

func (w *agentOnSource) statementKey(st *statement, l statementLayer) []byte {
	if l == layerCurrent {
		return w.key(supportCurrent)
	}
	return w.key(supportReplaced, st.value[:])
}

func (w *agentOnSource) earlierKey(st *statement) []byte {
	return w.key(supportEarlier, st.value[:], st.order[:])
}

func (w *agentOnSource) sourceSupportKey(v valueID) []byte {
	return supportKey(supportBySource, w.question[:], w.source[:], v[:])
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

// speakerState is what the index holds of an agent on a source, as far as one of its claims can change that.
type speakerState struct {
	agentOnSource
	heldStatements
	// record is that of the source. It is nil if the source says nothing on the question.
	record *sourceRecord
}

// addStatement counts a visible claim for one of its signers on its source.
func (b *Batch) addStatement(t *questionState, s *storedClaim, agent assertion.AgentID) error {
	if agent.Ownerless() {
		return nil
	}

	st, err := b.statementOfClaim(s)
	if err != nil {
		return err
	}
	speaker, err := b.loadSpeaker(agentOnSource{t.id, s.claim.SourceHash, agent}, st.value)
	if err != nil {
		return err
	}

	t.confidences.Add(s.claim.Confidence)
	t.summary.Add(timeline.Speaker{Source: speaker.source, Agent: agent}, &s.claim)
	if changesStrength(speaker.onValue, &st) {
		t.summary.MarkUneven()
	}
	return b.writeChange(&speaker, whenShown(speaker.heldStatements, &st), &s.claim)
}

// removeStatement stops counting a claim for one of its signers.
func (b *Batch) removeStatement(t *questionState, s *storedClaim, agent assertion.AgentID) error {
	if agent.Ownerless() {
		return nil
	}

	st := statementOf(s)
	speaker, err := b.loadCountedSpeaker(agentOnSource{t.id, s.claim.SourceHash, agent}, st.value)
	if err != nil {
		return err
	}
	var repetition *statement
	if speaker.includes(&st) {
		repetition, err = b.newestRepetition(&speaker.agentOnSource, st.value)
		if err != nil {
			return err
		}
	}

	return b.writeChange(&speaker, whenHidden(speaker.heldStatements, &st, repetition), &s.claim)
}

// updateSilent makes a statement silent if it is a copy of a visible claim, and lets it add a voice otherwise.
func (b *Batch) updateSilent(q seq, s *storedClaim, agent assertion.AgentID) error {
	if agent.Ownerless() {
		return nil
	}

	st, err := b.statementOfClaim(s)
	if err != nil {
		return err
	}
	speaker, err := b.loadCountedSpeaker(agentOnSource{q, s.claim.SourceHash, agent}, st.value)
	if err != nil {
		return err
	}

	return b.writeChange(&speaker, whenOriginalChanged(speaker.heldStatements, &st), &s.claim)
}

// statementOfClaim returns the statement that a claim makes on its source.
func (b *Batch) statementOfClaim(s *storedClaim) (statement, error) {
	st := statementOf(s)
	var err error
	st.silent, err = b.isDerived(s)
	return st, err
}

// loadSpeaker reads an agent's current statement on a source, and its statement on one value.
func (b *Batch) loadSpeaker(who agentOnSource, value valueID) (speakerState, error) {
	s := speakerState{agentOnSource: who}
	raw, err := b.seek(who.sourceKey())
	if errors.Is(err, pebble.ErrNotFound) {
		return s, nil
	}
	if err != nil {
		return s, err
	}
	record, err := decodeSource(raw)
	if err != nil {
		return s, b.db.checkCorruption(err)
	}
	s.record = &record

	switch {
	case record.kept > 0:
		s.current, err = b.readStatement(who.key(supportCurrent))
		if err != nil {
			return s, err
		}
	case record.agent == who.agent:
		s.current = &record.only
	}

	switch {
	case s.current == nil:
	case s.current.value == value:
		s.onValue = s.current
	case record.kept > 0:
		s.onValue, err = b.readStatement(who.key(supportReplaced, value[:]))
	}
	return s, err
}

// loadCountedSpeaker is loadSpeaker for a claim that is in the sums, so that its source must have a record.
func (b *Batch) loadCountedSpeaker(who agentOnSource, value valueID) (speakerState, error) {
	s, err := b.loadSpeaker(who, value)
	if err != nil {
		return s, err
	}
	if s.record == nil {
		return s, b.db.checkCorruption(fmt.Errorf("%w: source %s says nothing", ErrCorrupt, who.source))
	}
	return s, nil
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

// newestRepetition is the newest of an agent's older claims on a value, or nil if there is none.
func (b *Batch) newestRepetition(who *agentOnSource, v valueID) (*statement, error) {
	o, found, err := b.firstOrder(who.key(supportEarlier, v[:]))
	if err != nil {
		return nil, err
	}
	if !found {
		return nil, nil
	}

	s, err := b.load(o.seq())
	if err != nil {
		return nil, err
	}
	st, err := b.statementOfClaim(s)
	return &st, err
}

// newestReplaced is the newest of an agent's replaced statements on a source, or nil if there is none.
func (b *Batch) newestReplaced(who *agentOnSource) (*statement, error) {
	_, value, err := b.firstWithPrefix(who.key(supportLatest))
	if err != nil {
		return nil, err
	}
	if value == nil {
		return nil, nil
	}

	newest, err := b.readStatement(who.key(supportReplaced, value))
	if err != nil {
		return nil, err
	}
	if newest == nil {
		return nil, b.db.checkCorruption(fmt.Errorf("%w: source %s lacks a statement on %x", ErrCorrupt, who.source, value))
	}
	return newest, nil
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
