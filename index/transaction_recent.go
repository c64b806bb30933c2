package index

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// maxRecentRecords is how many records markDoubts looks at. Applying depends on it, so it is part of the log's format.
const maxRecentRecords = 20_000

// fewSubjects is up to how many subjects it is faster to search a stored claim for each than to decode it.
const fewSubjects = 16

// markDoubts marks each cell that a record after a log index may have changed. It may mark too many, but never for
// a claim or a retraction of another signer, source or question. It reads only keys that a batch can read too.
func (v *View) markDoubts(cells []*signerCell, after uint64) error {
	r := recentRecords{view: v, cells: cells, bySubject: map[string][]*signerCell{}}
	for _, cell := range cells {
		for _, subject := range cell.names.subjects {
			if r.bySubject[subject] == nil {
				r.subjects = append(r.subjects, []byte(subject))
			}
			r.bySubject[subject] = append(r.bySubject[subject], cell)
		}
	}

	if err := r.walk(spaceClaim, after, r.storedClaim); err != nil {
		return err
	}
	return r.walk(spaceEntry, after, r.storedEntry)
}

// recentRecords holds the state of markDoubts.
type recentRecords struct {
	view      *View
	cells     []*signerCell
	bySubject map[string][]*signerCell
	subjects  [][]byte
	visited   int
}

// walk visits the records after a log index, in a space that has them in log order.
func (r *recentRecords) walk(space byte, after uint64, visit func(s seq, raw []byte) error) error {
	first := newSeq(assertion.Position{Index: after + 1})
	return r.view.db.walkGroupsFrom(r.view.snapshot, []byte{space}, key(space, first[:]), seqLen, func(k, raw []byte) (bool, error) {
		r.visited++
		if r.visited > maxRecentRecords {
			r.doubtAll()
			return false, errStop
		}
		return false, visit(seq(k[1:]), raw)
	})
}

func (r *recentRecords) doubtAll() { r.doubt(func(*signerCell) bool { return true }) }

func (r *recentRecords) doubt(affected func(*signerCell) bool) {
	for _, cell := range r.cells {
		cell.doubted = cell.doubted || affected(cell)
	}
}

func (r *recentRecords) storedClaim(s seq, raw []byte) error {
	mentioned := func(subject []byte) bool { return bytes.Contains(raw, subject) }
	if len(r.subjects) <= fewSubjects && !slices.ContainsFunc(r.subjects, mentioned) {
		return nil
	}

	stored, err := decodeStored(s, raw)
	if err != nil {
		return r.view.db.checkCorruption(err)
	}
	r.claim(&stored.claim)
	if stored.claim.Transition() {
		return r.claimWithHash(*stored.claim.ParentHash)
	}
	return nil
}

// claim marks the cells that a claim belongs to.
func (r *recentRecords) claim(c *assertion.Claim) {
	c.JudgeBy(r.view.head.keys)
	for _, cell := range r.bySubject[c.Subject] {
		if c.SourceHash == cell.source && slices.Contains(cell.names.predicates, c.Predicate) && c.HasVoice(cell.signer) {
			cell.doubted = true
		}
	}
}

func (r *recentRecords) claimWithHash(h assertion.Hash) error {
	db := r.view.db
	raw, err := db.get(r.view.snapshot, hashKey(h))
	if errors.Is(err, pebble.ErrNotFound) { // an erasure has followed, which raises a doubt by itself
		return nil
	}
	if err != nil {
		return err
	}

	at, err := db.decodeSeq(h, raw)
	if err != nil {
		return err
	}
	stored, err := db.load(r.view.snapshot, at)
	if err != nil {
		return err
	}
	r.claim(&stored.claim)
	return nil
}

func (r *recentRecords) storedEntry(s seq, raw []byte) error {
	if kind := kindOf(raw); kind == assertion.KindTrust || kind == assertion.KindTruth { // which are large
		return nil
	}
	recorded, err := decodeEntry(s, raw)
	if err != nil {
		return r.view.db.checkCorruption(err)
	}

	switch e := inEffect(recorded.Entry).(type) {
	case *assertion.Supersession:
		return r.claimWithHash(e.Superseded)
	case *assertion.QuarantineReview:
		return r.claimWithHash(e.Claim)
	case *assertion.Cosignature:
		return r.claimWithHash(e.Hash)
	case *assertion.SourceStatus:
		r.doubt(func(c *signerCell) bool { return c.source == e.Source })
	case *assertion.ImportStep:
		r.doubt(func(c *signerCell) bool { return c.source == e.Source && withdrawsOrRestores(e) })
	case *assertion.Alias:
		r.doubt(func(c *signerCell) bool { return containsAny(c.names.subjects, e.Name, e.Canonical) })
	case *assertion.Schema, *assertion.Succession, *assertion.Revocation, *assertion.Erasure:
		r.doubtAll()
	}
	return nil
}

func withdrawsOrRestores(step *assertion.ImportStep) bool {
	return step.Action == assertion.ImportEdition || step.Action == assertion.ImportRestored || step.Action == assertion.ImportUndo
}

func containsAny(names []string, a, b string) bool {
	return slices.Contains(names, a) || slices.Contains(names, b)
}
