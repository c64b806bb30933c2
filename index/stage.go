package index

import (
	"cmp"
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
// The rules are in stage_rules.go.
//
// For example, the agent A loads the source S through the stage I, with three records in the log entries 1 to 3:
//
//	1. A claim.
//	     + aboutStage       I → open, 1 record
//	     + aboutUnfinished  I
//	     + spaceStage       I stagedSigner A S
//	     + spaceStage       I stagedRun 1 → the claim
//	2. An edition.
//	       aboutStage       I → open, 2 records
//	     + spaceStage       I stagedRun 2 → the edition
//	3. A request to publish, which says that the file was compared with the edition E.
//	       aboutStage       I → publishing
//	     + spaceStage       I stagedBasis S → E
//	     + aboutJob         3 I
//
// The job checks E and A, and stores the claim and the edition. Of the keys above, only aboutStage remains.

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
	if err != nil {
		return nil, err
	}
	if s != nil {
		return s, nil
	}

	hasSteps, err := b.db.hasPrefix(b.readable, lookup(aboutImport, m.Import[:]))
	if err != nil {
		return nil, err
	}

	state := firstStageState(m.Staged, hasSteps)
	s = &storedStage{Stage: cluster.Stage{ID: m.Import, State: state, Holder: m.Holder, Begun: c, ActiveAt: c.At}}
	if state == cluster.Discarded {
		return s, nil
	}

	if err := b.saveStage(s); err != nil {
		return nil, err
	}
	return s, b.setLookup(lookup(aboutUnfinished, m.Import[:]), nil)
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

	if !mayAddRecord(&r.Stage, m) {
		return nil, nil
	}

	r.last = c.Position
	r.ActiveAt = c.At
	b.run = r
	return r, nil
}

// endRun writes the run that is being gathered.
func (b *Batch) endRun() error {
	r := b.run
	if r == nil {
		return nil
	}
	b.run = nil

	if err := b.saveStage(r.storedStage); err != nil {
		return err
	}

	first, last := newSeq(r.first), newSeq(r.last)
	if r.State == cluster.Unstaged {
		return b.setLookup(lookup(aboutUnstagedRun, r.ID[:], first[:]), last[:])
	}
	if len(r.records) == 0 {
		return nil
	}
	return b.readable.Set(stageKey(r.ID, stagedRun, first[:]), r.records, nil)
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
	if err != nil {
		return err
	}
	if r != nil {
		r.Claims++
		r.noteSigner(claim.SourceHash, claim.Signatures[0].AgentID)
	}
	return nil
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
	if err != nil {
		return 0, h, err
	}
	if r == nil || !assertion.Stageable(e) {
		return cluster.StageClosed, h, nil
	}

	outcome, err := b.predictOutcome(r.ID, e, h, c, admission)
	if err != nil {
		return 0, h, err
	}
	if !outcome.Stored() {
		return outcome, h, nil
	}

	spent, err := b.useProofOfWork(&admission, c.At)
	if err != nil {
		return 0, h, err
	}
	if spent != cluster.Created {
		return spent, h, nil
	}

	return outcome, h, r.add(b.readable, e, h, encoded)
}

// add appends an accepted record to the run, and writes the keys that publishing checks first.
func (r *importRun) add(batch *pebble.Batch, e assertion.Entry, h assertion.Hash, encoded []byte) error {
	r.records = append(binary.AppendUvarint(r.records, uint64(len(encoded))), encoded...)
	r.Records++

	var source assertion.Hash
	switch e := e.(type) {
	case *assertion.Assertion:
		source = e.SourceHash
		r.Claims++
	case *assertion.ImportStep:
		source = e.Source
		if e.Action == assertion.ImportGone {
			if err := batch.Set(stageKey(r.ID, stagedGone, h[:]), nil, nil); err != nil {
				return err
			}
		}
	}

	for _, agent := range assertion.Signers(e) {
		changed := r.noteSigner(source, agent)
		if !changed {
			continue
		}
		if err := batch.Set(stageKey(r.ID, stagedSigner, agent[:], source[:]), nil, nil); err != nil {
			return err
		}
	}
	return nil
}

// predictOutcome determines what would become of an entry if the stage were published now.
func (b *Batch) predictOutcome(id assertion.Hash, e assertion.Entry, h assertion.Hash, c assertion.Commit, admission assertion.Admission) (cluster.Outcome, error) {
	erased, err := b.refuseErased(e, c)
	if err != nil {
		return 0, err
	}
	if erased {
		return cluster.Erased, nil
	}

	outcome := cluster.Created
	switch e := e.(type) {
	case *assertion.Assertion:
		outcome, err = b.predictClaimOutcome(e, h, admission)
	case *assertion.ImportStep:
		outcome, err = b.judgeSigned(h, func() (cluster.Outcome, error) { return b.predictStepOutcome(id, *e) })
		if outcome == cluster.NotOwner && admission.Authority != "" {
			outcome = cluster.Created
		}
	}
	if err != nil {
		return 0, err
	}

	if !isDuplicate(outcome) && b.revoked(e) {
		return cluster.Revoked, nil
	}
	return outcome, nil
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
	if err != nil {
		return false, err
	}
	return s != nil && (s.State == cluster.Open || s.State == cluster.Publishing), nil
}

// predictStepOutcome is predictOutcome for a step. It assumes that the steps which an edition names will be
// stored, if they are in the same stage.
func (b *Batch) predictStepOutcome(id assertion.Hash, step assertion.ImportStep) (cluster.Outcome, error) {
	if step.Import != id {
		staged, err := b.isStaged(step.Import)
		if err != nil {
			return 0, err
		}
		if staged {
			return cluster.NotOwner, nil
		}
	}

	if step.Action == assertion.ImportEdition {
		var outside []assertion.Hash
		for _, h := range step.Hashes {
			staged, err := b.db.hasPrefix(b.readable, stageKey(id, stagedGone, h[:]))
			if err != nil {
				return 0, err
			}
			if !staged {
				outside = append(outside, h)
			}
		}
		step.Hashes = outside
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
	if err != nil {
		return 0, err
	}

	next, allowed := nextStageState(&s.Stage, p)
	if !allowed {
		return cluster.StageClosed, nil
	}

	for _, basis := range p.Bases {
		value := slices.Concat(basis.Edition[:], []byte(p.Team))
		if err := b.readable.Set(stageKey(s.ID, stagedBasis, basis.Source[:]), value, nil); err != nil {
			return 0, err
		}
	}

	s.State = next
	s.ActiveAt = c.At
	s.Job = cmp.Or(p.Job, s.Job)
	if next != cluster.Open {
		s.Queued = c.Index
		b.head.work.Stages++
		if err := b.beginJob(newSeq(c.Position), s.ID[:]...); err != nil {
			return 0, err
		}
	}
	return cluster.Created, b.saveStage(s)
}
