package index

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/fxamacker/cbor/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// A stage holds records that are to count together: the claims, steps, aliases and descriptions of a
// load. They lie in spaceStage as the log had them, where no read of claims looks. Publishing stores
// them in slices (stage_publish.go), and views know none of them before the last (stage_hidden.go).

// The parts of spaceStage, each after the id of its stage. Publishing goes through them in this order.
const (
	stagedBasis  = 'a' // source → the edition that was compared with, and the team that read it
	stagedSigner = 'b' // agent, source
	stagedGone   = 'c' // hash of a step that lists what is gone
	stagedRun    = 'd' // sequence → records that came one after the other, each preceded by its length
)

const (
	// maxStageSources is how many of its sources a stage lists.
	maxStageSources = 20
	// StageLifetime is the time in seconds for which a stage stays open without getting a record.
	StageLifetime = 3600
)

func stageKey(id assertion.Hash, part byte, rest ...[]byte) []byte {
	return key(spaceStage, id[:], []byte{part}, slices.Concat(rest...))
}

// storedStage is the record of a stage below aboutStage. It stays after the staged records are deleted.
type storedStage struct {
	cluster.Stage
	// Queued is the log index at which its background job was queued.
	Queued uint64
	Cursor stageCursor
}

func (d *DB) readStage(r pebble.Reader, id assertion.Hash) (*storedStage, error) {
	if d.used.lacks(aboutStage) {
		return nil, nil
	}
	raw, err := d.get(r, lookup(aboutStage, id[:]))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	s := new(storedStage)
	if err := cbor.Unmarshal(raw, s); err != nil {
		return nil, d.checkCorruption(fmt.Errorf("%w: the stage %s: %w", ErrCorrupt, id, err))
	}
	return s, nil
}

func (b *Batch) saveStage(s *storedStage) error {
	raw, err := cbor.Marshal(s)
	if err != nil {
		return err
	}
	return b.setLookup(lookup(aboutStage, s.ID[:]), raw)
}

// setLookup writes a key of spaceLookup that a View of the same batch may read.
func (b *Batch) setLookup(k, value []byte) error {
	b.db.used.add(k)
	return b.readable.Set(k, value, nil)
}

// openStage returns the stage of an id, and begins one if there is none.
func (b *Batch) openStage(m assertion.Membership, c assertion.Commit) (*storedStage, error) {
	s, err := b.db.readStage(b.readable, m.Import)
	if s != nil || err != nil {
		return s, err
	}
	s = &storedStage{Stage: cluster.Stage{ID: m.Import, State: cluster.Unstaged, Holder: m.Holder, Begun: c, ActiveAt: c.At}}
	if m.Staged {
		s.State = cluster.Open
		if taken, err := b.db.hasPrefix(b.readable, lookup(aboutImport, m.Import[:])); taken || err != nil { // by an import without a stage
			s.State = cluster.Discarded
			return s, err
		}
	}
	return s, errors.Join(b.saveStage(s), b.setLookup(lookup(aboutUnfinished, m.Import[:]), nil))
}

// importRun collects a run: consecutive records of one log entry that belong to the same import.
type importRun struct {
	*storedStage
	first, last assertion.Position
	records     []byte
	signer      cluster.StageSource // of the last record
}

// joinRun returns the run that a record continues or begins, or nil if its import takes no records from it.
func (b *Batch) joinRun(m assertion.Membership, c assertion.Commit) (*importRun, error) {
	r := b.run
	if r == nil || r.ID != m.Import || r.last.Index != c.Index || r.last.Offset+1 != c.Offset {
		if err := b.endRun(); err != nil {
			return nil, err
		}
		s, err := b.openStage(m, c)
		if err != nil {
			return nil, err
		}
		r = &importRun{storedStage: s, first: c.Position}
	}
	if r.Holder != m.Holder || m.Staged && r.State != cluster.Open || !m.Staged && r.State != cluster.Unstaged {
		return nil, nil
	}
	b.run, r.last, r.ActiveAt = r, c.Position, c.At
	return r, nil
}

// endRun writes the run that is being gathered.
func (b *Batch) endRun() error {
	r := b.run
	b.run = nil
	if r == nil {
		return nil
	}
	first, last := newSeq(r.first), newSeq(r.last)
	if r.State == cluster.Unstaged {
		return errors.Join(b.saveStage(r.storedStage), b.setLookup(lookup(aboutUnstagedRun, r.ID[:], first[:]), last[:]))
	}
	if len(r.records) == 0 {
		return b.saveStage(r.storedStage)
	}
	return errors.Join(b.saveStage(r.storedStage), b.readable.Set(stageKey(r.ID, stagedRun, first[:]), r.records, nil))
}

// noteSigner reports whether a source and its signer differ from those of the record before.
func (r *importRun) noteSigner(source assertion.Hash, agent assertion.AgentID) bool {
	signer := cluster.StageSource{Source: source, Agent: agent}
	if signer == r.signer {
		return false
	}
	r.signer = signer
	if len(r.Sources) < maxStageSources && !slices.Contains(r.Sources, signer) {
		r.Sources = append(r.Sources, signer)
	}
	return true
}

// recordUnstagedClaim remembers that an import without a stage has stored a claim, so that the import can be
// undone even if its client never sends the steps that list its claims.
func (b *Batch) recordUnstagedClaim(m *assertion.Membership, claim *assertion.Claim) error {
	if m == nil {
		return nil
	}
	r, err := b.joinRun(*m, claim.Commit)
	if r != nil {
		r.Claims++
		r.noteSigner(claim.SourceHash, claim.Signatures[0].AgentID)
	}
	return err
}

// openRecord reads an entry as the log holds it, with its identity.
func openRecord(encoded []byte) (e assertion.Entry, record []byte, h assertion.Hash, admission assertion.Admission, err error) {
	kind, record, admission, err := assertion.OpenEntry(encoded)
	switch {
	case err != nil:
	case kind == assertion.KindAssertion:
		e, h, err = assertion.DecodeRecord(record)
	default:
		if e, err = assertion.DecodeEntry(kind, record); err == nil {
			h = identity(e, record)
		}
	}
	return e, record, h, admission, err
}

// Stage adds an encoded record to the stage named in its admission. It returns the outcome that the record would
// get if it were stored now. If that would change nothing, as for a duplicate or a refused record, the record is
// not staged.
func (b *Batch) Stage(encoded []byte, c assertion.Commit) (cluster.Outcome, assertion.Hash, error) {
	e, _, h, admission, err := openRecord(encoded)
	if err != nil {
		return 0, h, err
	}
	r, err := b.joinRun(*admission.Member, c)
	if err != nil || r == nil || !assertion.Stageable(e) {
		return cluster.StageClosed, h, err
	}
	outcome, err := b.predictOutcome(r.ID, e, h, c, admission)
	if err == nil && outcome.Stored() {
		var spent cluster.Outcome
		spent, err = b.useProofOfWork(&admission, c.At)
		if spent != cluster.Created {
			outcome = spent
		}
	}
	if err != nil || !outcome.Stored() {
		return outcome, h, err
	}
	r.records = append(binary.AppendUvarint(r.records, uint64(len(encoded))), encoded...)
	r.Records++
	var source assertion.Hash
	switch e := e.(type) {
	case *assertion.Assertion:
		source, r.Claims = e.SourceHash, r.Claims+1
	case *assertion.ImportStep:
		source = e.Source
		if e.Action == assertion.ImportGone {
			err = b.readable.Set(stageKey(r.ID, stagedGone, h[:]), nil, nil)
		}
	}
	for _, agent := range assertion.Signers(e) {
		if r.noteSigner(source, agent) {
			err = errors.Join(err, b.readable.Set(stageKey(r.ID, stagedSigner, agent[:], source[:]), nil, nil))
		}
	}
	return outcome, h, err
}

// predictOutcome determines what would become of an entry if the stage were published now.
func (b *Batch) predictOutcome(id assertion.Hash, e assertion.Entry, h assertion.Hash, c assertion.Commit, admission assertion.Admission) (cluster.Outcome, error) {
	if refused, err := b.refuseErased(e, c); err != nil || refused {
		return cluster.Erased, err
	}
	outcome, err := cluster.Created, error(nil)
	switch e := e.(type) {
	case *assertion.Assertion:
		outcome, err = b.predictClaimOutcome(e, h, admission)
	case *assertion.ImportStep:
		outcome, err = b.judgeSigned(h, func() (cluster.Outcome, error) { return b.predictStepOutcome(id, *e) })
		if outcome == cluster.NotOwner && admission.Authority != "" {
			outcome = cluster.Created
		}
	}
	if outcome != cluster.Exists && outcome != cluster.Held && b.revoked(e) {
		outcome = cluster.Revoked
	}
	return outcome, err
}

func (b *Batch) predictClaimOutcome(a *assertion.Assertion, h assertion.Hash, admission assertion.Admission) (cluster.Outcome, error) {
	if _, err := b.seek(hashKey(h)); errors.Is(err, pebble.ErrNotFound) {
		if admission.Quarantine {
			return cluster.Quarantined, nil
		}
		return cluster.Created, nil
	}
	s, err := b.find(h)
	if err != nil {
		return 0, err
	}
	_, outcome := b.judgeCosigners(s, a, admission)
	return outcome, nil
}

// isStaged reports whether an import is yet to be published. No step may join it from outside its stage,
// since that could have its own steps refused after its claims are stored.
func (b *Batch) isStaged(id assertion.Hash) (bool, error) {
	s, err := b.db.readStage(b.readable, id)
	return s != nil && (s.State == cluster.Open || s.State == cluster.Publishing), err
}

// predictStepOutcome is predictOutcome for a step. It assumes that the steps which an edition names will be
// stored, if they are in the same stage.
func (b *Batch) predictStepOutcome(id assertion.Hash, step assertion.ImportStep) (_ cluster.Outcome, err error) {
	if step.Import != id {
		if staged, err := b.isStaged(step.Import); staged || err != nil {
			return cluster.NotOwner, err
		}
	}
	if step.Action == assertion.ImportEdition {
		step.Hashes = slices.DeleteFunc(slices.Clone(step.Hashes), func(h assertion.Hash) bool {
			staged, unread := b.db.hasPrefix(b.readable, stageKey(id, stagedGone, h[:]))
			err = errors.Join(err, unread)
			return staged
		})
	}
	if err != nil {
		return 0, err
	}
	return b.judgeStep(&step)
}

// applyPublication applies a Publication. Publishing and discarding are done later, by a background job (see
// work.go). p.Job is unrelated to that: it identifies the user's import job.
func (b *Batch) applyPublication(p *assertion.Publication, c assertion.Commit) (cluster.Outcome, error) {
	if err := b.endRun(); err != nil {
		return 0, err
	}
	s, err := b.openStage(assertion.Membership{Import: p.Stage, Staged: true, Holder: p.Holder}, c)
	if err != nil || s.State != cluster.Open || s.Holder != p.Holder && p.Action != assertion.Discard {
		return cluster.StageClosed, err
	}
	for i := range p.Bases {
		err = errors.Join(err, b.readable.Set(stageKey(s.ID, stagedBasis, p.Bases[i].Source[:]), slices.Concat(p.Bases[i].Edition[:], []byte(p.Team)), nil))
	}
	s.ActiveAt = c.At
	if !p.Job.IsZero() {
		s.Job = p.Job
	}
	if p.Action != assertion.NoteBases {
		s.State, s.Queued = cluster.Publishing, c.Index
		if p.Action == assertion.Discard {
			s.State = cluster.Discarded
		}
		b.head.work.Stages++
		err = errors.Join(err, b.beginJob(newSeq(c.Position), s.ID[:]...))
	}
	return cluster.Created, errors.Join(err, b.saveStage(s))
}
