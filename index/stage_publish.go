package index

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/cluster"
)

// revokedInStage is the authority of a revocation that voids what a key has signed in an unfinished publication.
const revokedInStage = "publication"

// stageCursor is where the background job of a stage continues. It is stored as CBOR, so its fields must keep
// their stored names.
type stageCursor struct {
	// Key is the first key of the stage that is not dealt with. If it holds a run of records (see importRun), Offset
	// is the byte at which the next record begins.
	Key    []byte
	Offset int
	// Step is the import step whose claims are being withdrawn or restored, or zero. InStep is the next of those
	// claims.
	Step   assertion.Position `cbor:"Turning"`
	InStep listCursor         `cbor:"Turned"`
	// KeyChanges is how many successions and revocations the job has looked at.
	KeyChanges int
}

// publisher does one slice of the background job that publishes a stage. A slice is the bounded part of a job that
// one log entry does (see work.go). The job first checks the editions that the files were compared with, and the
// signers. Then it stores the records, and at last it deletes what is left of the stage.
type publisher struct {
	*Batch
	*storedStage
	// budget is how much work the slice may still do (see costPerKey), and next is the position of its next record.
	budget int
	next   assertion.Commit
}

// continueStage does one slice of a stage's job within a budget, and reports whether the job is finished.
func (b *Batch) continueStage(id assertion.Hash, budget int) (done bool, err error) {
	s, err := b.db.readStage(b.readable, id)
	if err != nil {
		return false, err
	}
	if s == nil {
		return false, b.db.checkCorruption(fmt.Errorf("%w: the stage %s of a job is missing", ErrCorrupt, id))
	}

	at := b.head.applied
	p := &publisher{b, s, min(budget, maxPublishBudget), assertion.Commit{Position: assertion.Position{Index: at.Index, Offset: sliceOffset}, At: at.CommittedAt}}
	if s.State == cluster.Publishing {
		if err := p.backdateRevocations(); err != nil {
			return false, err
		}
	}

	for p.budget > 0 && s.State == cluster.Publishing {
		if err := p.advance(); err != nil {
			return false, err
		}
	}

	if s.State != cluster.Publishing {
		done, err = p.deleteStageKeys()
		if err != nil {
			return false, err
		}
	}
	return done, b.saveStage(s)
}

// backdateRevocations handles keys that signed staged records and were revoked after publishing began. For each,
// it adds a revocation that takes effect before the first published record. The edition is not visible yet, so
// nothing that the key signed in it may count.
func (p *publisher) backdateRevocations() error {
	at := p.next
	at.Offset = 0
	for ; p.Cursor.KeyChanges < len(p.head.keys.Changes()); p.Cursor.KeyChanges++ {
		v, revokes := p.head.keys.Changes()[p.Cursor.KeyChanges].Entry.(*assertion.Revocation)
		if !revokes || !needsBackdating(v, p.First.Index, p.head.keys) {
			continue
		}

		signs, err := p.db.hasPrefix(p.readable, stageKey(p.ID, stagedSigner, v.AgentID[:]))
		if err != nil {
			return err
		}
		if !signs {
			continue
		}

		earlier := &assertion.Revocation{AgentID: v.AgentID, Timestamp: at.At, After: new(assertion.LogPoint(assertion.EndOf(p.First.Index - 1)))}
		record, _ := earlier.MarshalBinary() // never fails
		if _, _, err := p.Put(earlier, record, at, assertion.Admission{Authority: revokedInStage}); err != nil {
			return err
		}
		at.Offset++
		p.refuse(cluster.Revoked)
	}
	return nil
}

// keysFrom visits the keys of the stage from one on, until visit returns errStop.
func (p *publisher) keysFrom(start []byte, visit func(k, value []byte) error) error {
	prefix := key(spaceStage, p.ID[:])
	if start == nil {
		start = prefix
	}
	return p.db.walkGroupsFrom(p.readable, prefix, start, 0, func(k, value []byte) (bool, error) { return false, visit(k, value) })
}

// advance deals with the next key of the stage, as far as the budget allows.
func (p *publisher) advance() error {
	if p.Cursor.Step.Index != 0 {
		return p.continueVisibilityChanges()
	}

	var k, value []byte
	err := p.keysFrom(p.Cursor.Key, func(key, held []byte) error {
		k, value = bytes.Clone(key), bytes.Clone(held)
		return errStop
	})
	if err != nil {
		return err
	}
	if k == nil {
		return p.reveal()
	}

	name := k[1+len(p.ID)+1:]
	p.budget -= costPerRead
	switch k[1+len(p.ID)] {
	case stagedBasis:
		if err := p.checkBasis(assertion.Hash(name), assertion.Hash(value), string(value[len(assertion.Hash{}):])); err != nil {
			return err
		}
	case stagedSigner:
		if p.head.keys.Revoked(assertion.AgentID(name)) {
			p.State = cluster.KeyRevoked
		}
	case stagedRun:
		if err := p.storeRecords(value); err != nil {
			return err
		}
		if p.Cursor.Offset < len(value) {
			return nil
		}
		if err := p.readable.Delete(k, nil); err != nil {
			return err
		}
	}

	p.Cursor.Key = append(k, 0)
	p.Cursor.Offset = 0
	return nil
}

// checkBasis ends the stage if another edition of a source has come since the file was compared.
func (p *publisher) checkBasis(source, compared assertion.Hash, team string) error {
	v, err := p.view()
	if err != nil {
		return err
	}
	editions, err := v.Editions(source, math.MaxUint64)
	if err != nil {
		return err
	}

	if isOvertaken(editions, compared, team) {
		p.State = cluster.Overtaken
		p.Overtaking = source
	}
	return nil
}

// storeRecords stores consecutive staged records, starting at the cursor. It stops when the budget is used up, or
// after an import step that withdraws or restores claims, because those must be handled before the next record.
func (p *publisher) storeRecords(records []byte) error {
	if p.First.Index == 0 {
		p.First, p.head.work.hiddenFrom = p.next, p.next.Index
	}
	for r := range decodeRun(records[p.Cursor.Offset:], (p.budget+costPerRewrite-1)/costPerRewrite) {
		if r.err != nil {
			return p.db.damagedStage(p.ID, r.err)
		}
		p.Cursor.Offset += r.size
		if err := p.store(r.entry, r.record, r.hash, r.admission); err != nil {
			return err
		}
		if p.budget <= 0 || p.Cursor.Step.Index != 0 {
			break
		}
	}
	return nil
}

func (d *DB) damagedStage(id assertion.Hash, err error) error {
	return d.checkCorruption(fmt.Errorf("%w: a record of the stage %s: %w", ErrCorrupt, id, err))
}

func (p *publisher) store(e assertion.Entry, record []byte, h assertion.Hash, admission assertion.Admission) (err error) {
	admission.Work, admission.Member = nil, nil // the proof was spent when the record was staged
	c := p.next
	var outcome cluster.Outcome
	if claim, ok := e.(*assertion.Assertion); ok {
		outcome, err = p.assert(claim, h, record, c, admission)
	} else {
		outcome, _, err = p.Put(e, record, c, admission)
	}
	if err != nil {
		return err
	}

	p.budget -= costPerRewrite
	p.Stored++
	if !outcome.Stored() {
		if !isDuplicate(outcome) {
			p.refuse(outcome)
		}
		return nil
	}

	p.next.Offset++
	if admission.Act != nil {
		offsets, err := p.PutActAfter(admission.Act, c, 1)
		if err != nil {
			return err
		}
		p.next.Offset += uint16(offsets)
	}

	if step, ok := e.(*assertion.ImportStep); ok {
		p.budget -= costPerKey * len(step.Hashes)
		if !effects.OnlyLists(step) {
			p.Cursor.Step, p.Cursor.InStep = c.Position, listCursor{}
		}
	}
	return p.noteMade(e, newSeq(c.Position))
}

func (p *publisher) refuse(outcome cluster.Outcome) {
	p.Refused, p.Refusal = p.Refused+1, cmp.Or(p.Refusal, outcome)
}

// continueVisibilityChanges goes on with the claims of the cursor's step, unless that was erased or voided meanwhile.
func (p *publisher) continueVisibilityChanges() error {
	found, err := p.db.entryUnlessErased(p.readable, newSeq(p.Cursor.Step))
	if err != nil {
		return err
	}

	step, ok := asStep(found)
	if ok && !p.head.keys.Voids(step.Entry, step.Commit.Position) {
		done, err := p.changeVisibilityFrom(step, &p.Cursor.InStep, &p.budget)
		if err != nil {
			return err
		}
		if !done {
			return nil
		}
	}

	p.Cursor.Step = assertion.Position{}
	return nil
}

// reveal lets all records of the stage take effect.
func (p *publisher) reveal() error {
	p.State, p.Last, p.head.work.hiddenFrom = cluster.Published, p.next, 0
	if p.First.Index == 0 {
		p.First = p.Last
	}
	if p.First.Index == p.Last.Index {
		return nil
	}
	p.invalidatesCaches = true // what views have kept since the first slice is out of date
	span := binary.AppendUvarint(binary.AppendUvarint(nil, p.First.Index), p.First.At)
	byIndex := binary.BigEndian.AppendUint64(nil, p.Last.Index)
	return errors.Join(p.setLookup(lookup(aboutSpan, []byte{spanByIndex}, byIndex), span),
		p.setLookup(lookup(aboutSpan, []byte{spanByTime}, binary.BigEndian.AppendUint64(nil, p.Last.At), byIndex), span))
}

// deleteStageKeys deletes keys of the stage, and reports whether none is left.
func (p *publisher) deleteStageKeys() (done bool, err error) {
	var keys [][]byte
	done = true
	err = p.keysFrom(nil, func(k, _ []byte) error {
		if len(keys) > 0 && p.budget <= 0 {
			done = false
			return errStop
		}
		keys = append(keys, slices.Clone(k))
		p.budget -= costPerRead
		return nil
	})
	if err != nil {
		return false, err
	}

	for _, k := range keys {
		if err := p.readable.Delete(k, nil); err != nil {
			return false, err
		}
	}
	if !done {
		return false, nil
	}

	if err := p.repeatPurge(); err != nil {
		return false, err
	}
	p.Cursor = stageCursor{}
	p.head.work.Stages--
	return true, p.readable.Delete(lookup(aboutUnfinished, p.ID[:]), nil)
}

// repeatPurge asks for another purge if an erasure came while the job was queued. Its purge may have copied the
// records that were still in the stage.
func (p *publisher) repeatPurge() error {
	purged, err := p.db.readCount(p.readable, keyPurge)
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}

	if purged < p.Queued {
		return nil
	}
	return p.needPurge(p.next)
}

// noteMade keeps which stage and which job an alias, a description or an edition came with.
func (p *publisher) noteMade(e assertion.Entry, at seq) error {
	if !belongsToLoad(e) {
		return nil
	}

	if err := p.setLookup(lookup(aboutMaker, at[:]), p.ID[:]); err != nil {
		return err
	}
	if err := p.setLookup(lookup(aboutMade, p.ID[:], at[:]), nil); err != nil {
		return err
	}
	if p.Job.IsZero() {
		return nil
	}
	return p.setLookup(lookup(aboutMade, p.Job[:], at[:]), nil)
}
