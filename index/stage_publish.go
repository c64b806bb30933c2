package index

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// revokedInStage is the authority of a revocation that voids what a key has signed in an unfinished publication.
const revokedInStage = "publication"

// stageCursor is where the job of a stage continues. It is stored as CBOR, so its fields must keep their stored
// names.
type stageCursor struct {
	// Key is the first key of the stage that is not dealt with, and Offset the next record in its run.
	Key    []byte
	Offset int
	// Step is the step whose claims are being withdrawn or restored, or zero. InStep is the next of those claims.
	Step   assertion.Position `cbor:"Turning"`
	InStep listCursor         `cbor:"Turned"`
	// KeyChanges is how many successions and revocations the job has looked at.
	KeyChanges int
}

// publisher is one slice of the job of a stage. The job first checks the bases and the signers. Then
// it stores the records, and at last it deletes what is left of the stage.
type publisher struct {
	*Batch
	*storedStage
	// left is how many steps the slice may still do, and next the position of its next record.
	left int
	next assertion.Commit
}

// continueStage does a slice, and reports whether the job is finished.
func (b *Batch) continueStage(id assertion.Hash, steps int) (done bool, err error) {
	s, err := b.db.readStage(b.readable, id)
	if err != nil {
		return false, err
	}
	if s == nil {
		return false, b.db.checkCorruption(fmt.Errorf("%w: the stage %s of a job is missing", ErrCorrupt, id))
	}
	at := b.head.applied
	p := &publisher{b, s, min(steps, mostStageSteps), assertion.Commit{Position: assertion.Position{Index: at.Index, Offset: sliceOffset}, At: at.CommittedAt}}
	if s.State == cluster.Publishing {
		err = p.backdateRevocations()
	}
	for err == nil && p.left > 0 && s.State == cluster.Publishing {
		err = p.advance()
	}
	if err == nil && s.State != cluster.Publishing {
		done, err = p.deleteStageKeys()
	}
	return done, errors.Join(err, b.saveStage(s))
}

// backdateRevocations makes a revocation that has come since the last slice count from before the first slice. The
// revoked key's edition has not taken effect yet, so none of it may count.
func (p *publisher) backdateRevocations() error {
	at := p.next
	at.Offset = 0
	for ; p.Cursor.KeyChanges < len(p.head.keys.Changes()); p.Cursor.KeyChanges++ {
		if p.First.Index == 0 {
			continue
		}
		v, revokes := p.head.keys.Changes()[p.Cursor.KeyChanges].Entry.(*assertion.Revocation)
		if !revokes || v.Voids != nil || p.head.keys.BanOf(v.AgentID).After.Index < p.First.Index {
			continue
		}
		signs, err := p.db.hasPrefix(p.readable, stageKey(p.ID, stagedSigner, v.AgentID[:]))
		if signs && err == nil {
			earlier := &assertion.Revocation{AgentID: v.AgentID, Timestamp: at.At, After: new(assertion.LogPoint(assertion.EndOf(p.First.Index - 1)))}
			record, _ := earlier.MarshalBinary() // never fails
			_, _, err = p.Put(earlier, record, at, assertion.Admission{Authority: revokedInStage})
			at.Offset++
			p.refuse(cluster.Revoked)
		}
		if err != nil {
			return err
		}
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

// advance deals with the next key of the stage, as far as the slice allows.
func (p *publisher) advance() (err error) {
	if p.Cursor.Step.Index != 0 {
		return p.continueVisibilityChanges()
	}
	var k, value []byte
	if err := p.keysFrom(p.Cursor.Key, func(key, held []byte) error {
		k, value = bytes.Clone(key), bytes.Clone(held)
		return errStop
	}); err != nil {
		return err
	}
	if k == nil {
		return p.reveal()
	}
	name := k[1+len(p.ID)+1:]
	p.left -= stepsPerRead
	switch k[1+len(p.ID)] {
	case stagedBasis:
		err = p.checkBasis(assertion.Hash(name), assertion.Hash(value), string(value[len(assertion.Hash{}):]))
	case stagedSigner:
		if p.head.keys.Revoked(assertion.AgentID(name)) {
			p.State = cluster.KeyRevoked
		}
	case stagedRun:
		if err := p.storeRun(value); err != nil || p.Cursor.Offset < len(value) {
			return err
		}
		err = p.readable.Delete(k, nil)
	}
	p.Cursor.Key, p.Cursor.Offset = append(k, 0), 0
	return err
}

// checkBasis ends a stage whose source has got another edition. A team without one of its own may not
// have been told of a wider one.
func (p *publisher) checkBasis(source, compared assertion.Hash, team string) error {
	v, err := p.view()
	if err != nil {
		return err
	}
	editions, err := v.Editions(source, ^uint64(0))
	if newest, own := editions.For(team); compared.IsZero() && own || !compared.IsZero() && (newest == nil || newest.Entry.Hash() != compared) {
		p.State, p.Overtaking = cluster.Overtaken, source
	}
	return err
}

// storeRun stores the records of a run from the cursor on. It ends early behind a step that has claims to withdraw or restore.
func (p *publisher) storeRun(records []byte) (err error) {
	if p.First.Index == 0 {
		p.First, p.head.work.hiddenFrom = p.next, p.next.Index
	}
	for r := range decodeRun(records[p.Cursor.Offset:], (p.left+stepsPerRewrite-1)/stepsPerRewrite) {
		if r.err != nil {
			return p.db.damagedStage(p.ID, r.err)
		}
		p.Cursor.Offset += r.size
		if err = p.store(r.entry, r.record, r.hash, r.admission); err != nil || p.left <= 0 || p.Cursor.Step.Index != 0 {
			break
		}
	}
	return err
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
	p.left, p.Stored = p.left-stepsPerRewrite, p.Stored+1
	if err != nil || !outcome.Stored() {
		if outcome != cluster.Exists && outcome != cluster.Held {
			p.refuse(outcome)
		}
		return err
	}
	p.next.Offset++
	if admission.Act != nil {
		offsets, err := p.PutActAfter(admission.Act, c, 1)
		p.next.Offset += uint16(offsets)
		if err != nil {
			return err
		}
	}
	if step, ok := e.(*assertion.ImportStep); ok {
		p.left -= stepsPerKey * len(step.Hashes)
		if step.Action != assertion.ImportAdded && step.Action != assertion.ImportGone {
			p.Cursor.Step, p.Cursor.InStep = c.Position, listCursor{}
		}
	}
	return p.noteMade(e, newSeq(c.Position))
}

func (p *publisher) refuse(outcome cluster.Outcome) {
	p.Refused, p.Refusal = p.Refused+1, cmp.Or(p.Refusal, outcome)
}

func (p *publisher) continueVisibilityChanges() error {
	found, err := p.db.entryUnlessErased(p.readable, newSeq(p.Cursor.Step))
	step, stands := found.Entry.(*assertion.ImportStep)
	done := true
	if err == nil && stands && !p.head.keys.Voids(step, found.Commit.Position) {
		done, err = p.changeVisibilityFrom(recordedStep{Entry: step, Commit: found.Commit, Authority: found.Authority}, &p.Cursor.InStep, &p.left)
	}
	if done {
		p.Cursor.Step = assertion.Position{}
	}
	return err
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
		if len(keys) > 0 && p.left <= 0 {
			done = false
			return errStop
		}
		keys, p.left = append(keys, slices.Clone(k)), p.left-stepsPerRead
		return nil
	})
	for _, k := range keys {
		err = errors.Join(err, p.readable.Delete(k, nil))
	}
	if err != nil || !done {
		return false, err
	}
	// The purge of an erasure that came meanwhile may have copied the records that were still here.
	purged, err := p.db.readCount(p.readable, keyPurge)
	if errors.Is(err, pebble.ErrNotFound) {
		err = nil
	} else if err == nil && purged >= p.Queued {
		err = p.needPurge(p.next)
	}
	p.Cursor, p.head.work.Stages = stageCursor{}, p.head.work.Stages-1
	return true, errors.Join(err, p.readable.Delete(lookup(aboutUnfinished, p.ID[:]), nil))
}
