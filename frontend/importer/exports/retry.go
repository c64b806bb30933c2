package exports

import (
	"context"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer/delivery"
)

// tryAgain deals with a record that was refused only because this cluster lacks something that
// the exporting one had when it took the record in. Without the record, answers would differ.
// Every second try needs the role admin. It reports whether the record is stored and counted.
func (s *signedRun) tryAgain(ctx context.Context, r *export.Record, code string) (stored bool, err error) {
	status := v1.StatusRefused
	supersession, _ := r.Entry.(*assertion.Supersession)
	switch {
	case code == v1.CodeContentRefused && r.Kind == assertion.KindCosignature && s.approvals[r.Hash] != nil:
		status, err = s.cosignApproved(ctx, r)
	case code == v1.CodeNotOwner && r.Authority != "":
		// A cluster without authentication has no admin key that could overrule an owner.
		// Restoring skips the content defence, and the file does not say whether a transition was hidden.
		// So it waits for a review, or for its approval later in the file. It takes effect either way.
		quarantine := r.Kind == assertion.KindAssertion || s.approvals[r.Hash] != nil
		status, err = s.restore(ctx, r.Entry, assertion.Admission{Authority: r.Authority, Quarantine: quarantine})
		if quarantine && status == v1.StatusCreated {
			status = v1.StatusQuarantined
		}
	case code == v1.CodeNotOwner && s.last.isVoid(r), code == v1.CodeSuccessionConflict:
		// A void succession gave the right, or stands in the way until the revocation arrives.
		status, err = s.restore(ctx, r.Entry, assertion.Admission{Authority: importing})
	case supersession != nil && s.needsTombstone(supersession, code):
		// The replacing claim is hidden or erased. A tombstone has the effect without it.
		status, err = s.restore(ctx, assertion.TombstoneOf(supersession), assertion.Admission{Authority: r.Authority})
		if status == v1.StatusCreated {
			s.count(func(sum *SignedSummary) { sum.Unreplaced++ })
		}
	}
	if _, refused := delivery.RefusalOf(err); err != nil && !refused {
		return false, err
	}
	stored = err == nil && status != v1.StatusRefused
	if stored {
		s.stored(status)
	}
	return stored, nil
}

// needsTombstone reports whether a refused supersession can hide its claim only as a tombstone.
// A tombstone bars the supersession for good, so it is not used if another import could bring
// the replacing claim: one of this file again, or one of a complete export.
func (s *signedRun) needsTombstone(e *assertion.Supersession, code string) bool {
	if e.By == nil || !e.Type.Hides() {
		return false
	}
	return code == v1.CodeErased || code == v1.CodeTargetNotFound && !s.partial && !s.replacements[*e.By]
}

// endsBatch reports whether a claim may need a second try, which later claims must not overtake.
func (s *signedRun) endsBatch(r *export.Record) bool {
	if claim, ok := r.Entry.(*assertion.Assertion); ok && claim.ParentHash != nil && s.last.isVoid(r) {
		return true
	}
	return r.Authority != "" || r.Kind == assertion.KindCosignature && s.approvals[r.Hash] != nil
}

// cosignApproved sends signatures that joined a claim after its approval, which comes later in
// the file. The content defence lets them pass only once the claim is approved here too.
func (s *signedRun) cosignApproved(ctx context.Context, r *export.Record) (v1.Status, error) {
	claim, err := s.to.Get(ctx, r.Hash, client.Consistency{})
	signed, ok := r.Entry.(*assertion.Assertion)
	if err != nil || !ok || claim.Review == assertion.ReviewRejected.String() {
		return v1.StatusRefused, err
	}
	if claim.Review == assertion.ReviewPending.String() {
		if _, err := s.to.ApproveClaim(ctx, r.Hash, s.approvals[r.Hash].Reason); err != nil {
			return v1.StatusRefused, err
		}
	}
	results, err := s.paced.Send(ctx, []*assertion.Assertion{signed}, nil)
	if err != nil {
		return v1.StatusRefused, err
	}
	return results[0].Status, nil
}

// restore stores one entry as the record of a backup is stored: as it is, and only if it adds
// something. The cluster replaces the authority with the importing key.
func (s *signedRun) restore(ctx context.Context, e assertion.Entry, admission assertion.Admission) (v1.Status, error) {
	record, err := restorable(e, admission)
	if err != nil {
		return v1.StatusRefused, err
	}
	answer, err := s.to.Restore(ctx, [][]byte{record})
	switch {
	case err != nil || len(answer.Refused) > 0:
		return v1.StatusRefused, err
	case answer.Added > 0:
		return v1.StatusCreated, nil
	}
	return v1.StatusExists, nil
}

// restorable encodes an entry for Taker.Restore.
func restorable(e assertion.Entry, admission assertion.Admission) ([]byte, error) {
	return assertion.AppendEntry(nil, &assertion.Admitted{Entry: e, Admission: admission})
}
