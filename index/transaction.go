package index

import (
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// The condition of a conditional write is that nothing has changed, since a log index, what a signer says for a source
// on a question. No key is kept for it. It is checked from the stored records, in two steps:
//
//  1. The proposing node checks it up to the newest log index that it has (View.ChangedSince). It looks at the records
//     since the condition's index (transaction_recent.go). Only if those raise a doubt, or are too many, does it
//     read the history of the question, which settles it (transaction_history.go).
//  2. Applying looks at the few records that were committed since that check, and refuses the write at any doubt.
//     The node then begins again. So applying costs the same however old the index is, and however long the history.

// Transact stores all claims of a transaction, each at an offset of its own, or none. The outcome is Created,
// Exists if all were there, Outdated if the condition has to be checked again, or what refuses one of the claims.
// The hash is that of the first claim. The claims must meet the conditions of Assert, differ, and have no parents.
func (b *Batch) Transact(t *assertion.Transaction, c assertion.Commit) (cluster.Outcome, assertion.Hash, error) {
	hashes := make([]assertion.Hash, len(t.Claims))
	for i, claim := range t.Claims {
		hashes[i] = claim.ContentHash()
	}

	outcome, err := b.judgeTransaction(t, hashes, c)
	if err != nil || outcome != cluster.Created {
		return outcome, hashes[0], err
	}

	for i, claim := range t.Claims {
		at := c
		at.Offset += uint16(i)
		admission := t.Admissions[i]
		admission.First = nil // that is judged for all claims together
		if _, err := b.Assert(claim, hashes[i], at, admission); err != nil {
			return 0, hashes[0], err
		}
	}
	return cluster.Created, hashes[0], nil
}

// judgeTransaction returns Created only if Assert will create each of the claims.
func (b *Batch) judgeTransaction(t *assertion.Transaction, hashes []assertion.Hash, c assertion.Commit) (cluster.Outcome, error) {
	refused, err := b.refuseErased(t, c)
	if err != nil || refused {
		return cluster.Erased, err
	}

	stored := 0
	for _, h := range hashes {
		_, err := b.seek(hashKey(h))
		if errors.Is(err, pebble.ErrNotFound) {
			continue
		}
		if err != nil {
			return 0, err
		}
		stored++
	}
	switch {
	case stored == len(hashes):
		return cluster.Exists, nil
	case stored > 0:
		return cluster.Outdated, nil
	case slices.ContainsFunc(t.Claims, func(a *assertion.Assertion) bool { return b.revoked(a) }):
		return cluster.Revoked, nil
	}

	v := &View{db: b.db, snapshot: b.readable, head: b.head}
	cells, err := v.cellsOf(t.Claims, t.Scope)
	if err != nil {
		return 0, err
	}
	if err := v.markDoubts(cells, t.Checked); err != nil {
		return 0, err
	}
	if slices.ContainsFunc(cells, func(c *signerCell) bool { return c.doubted }) {
		return cluster.Outdated, nil
	}

	for i, claim := range t.Claims {
		if forestalled, err := b.isForestalled(claim, t.Admissions[i].First, c); err != nil || forestalled {
			return cluster.Outdated, err
		}
	}

	// The claims of a request share one proof of work.
	proved := slices.IndexFunc(t.Admissions, func(a assertion.Admission) bool { return a.Work != nil })
	if proved < 0 {
		return cluster.Created, nil
	}
	return b.useProofOfWork(&t.Admissions[proved], c.At)
}

// ChangedSince returns those questions of some claims on which something has changed, after a log index, what one of
// their signers says for their source. They are in the order of the claims. Aliases count within the prefix scope.
// erased says that there is a later erasure, which may have changed any question, since nothing tells what it was about.
//
// The index 0 asks only on which questions a signer has a claim, whether that counts or not.
func (v *View) ChangedSince(claims []*assertion.Assertion, index uint64, scope string) (changed []assertion.Question, erased bool, _ error) {
	// A publication that is under way counts, because applying will not look at its records again.
	stored := &View{db: v.db, snapshot: v.snapshot, head: v.head}
	cells, err := stored.cellsOf(claims, scope)
	if err != nil {
		return nil, false, err
	}
	if index == 0 {
		changed, err = questionsWhere(cells, stored.hasOwnClaim)
		return changed, false, err
	}

	publishedThrough, err := v.PublishedThroughAt(index)
	if err != nil {
		return nil, false, err
	}
	if err := stored.markDoubts(cells, publishedThrough); err != nil {
		return nil, false, err
	}

	history := changeHistory{now: stored, index: index, publishedThrough: publishedThrough, scope: scope}
	doubted := slices.DeleteFunc(cells, func(c *signerCell) bool { return !c.doubted })
	changed, err = questionsWhere(doubted, history.changed)
	return changed, history.erased, err
}

// questionsWhere returns the questions of the cells that pass a test, each once.
func questionsWhere(cells []*signerCell, test func(*signerCell) (bool, error)) (questions []assertion.Question, _ error) {
	for _, cell := range cells {
		if slices.Contains(questions, cell.Question) {
			continue
		}

		passes, err := test(cell)
		if err != nil {
			return nil, err
		}
		if passes {
			questions = append(questions, cell.Question)
		}
	}
	return questions, nil
}

// cellID names what one signer says for one source on one question.
type cellID struct {
	assertion.Question
	source assertion.Hash
	signer assertion.AgentID
}

// signerCell is such a cell while its condition is checked.
type signerCell struct {
	cellID
	names questionNames
	// doubted says that a recent record may have changed it.
	doubted bool
}

// questionNames are all names of a question.
type questionNames struct{ subjects, predicates []string }

func (n questionNames) has(subject, predicate string) bool {
	return slices.Contains(n.subjects, subject) && slices.Contains(n.predicates, predicate)
}

// cellsOf returns the cells that some claims write to, each once.
func (v *View) cellsOf(claims []*assertion.Assertion, scope string) (cells []*signerCell, _ error) {
	seen := map[cellID]bool{}
	for _, a := range claims {
		q := assertion.Question{Subject: a.Subject, Predicate: a.Predicate}
		for _, signer := range assertion.Signers(a) {
			id := cellID{q, a.SourceHash, signer}
			if seen[id] {
				continue
			}
			seen[id] = true

			names, err := v.namesOf(q, scope)
			if err != nil {
				return nil, err
			}
			cells = append(cells, &signerCell{cellID: id, names: names})
		}
	}
	return cells, nil
}

func (v *View) namesOf(q assertion.Question, scope string) (names questionNames, err error) {
	names.subjects, _, err = v.AliasesWithin(q.Subject, scope)
	if err != nil {
		return names, err
	}
	names.predicates, err = v.NamesInConditions(q.Predicate)
	return names, err
}
