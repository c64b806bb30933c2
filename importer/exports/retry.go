package exports

import (
	"cmp"
	"context"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/delivery"
)

// tryAgain deals with a record that was refused only because this cluster lacks something that
// the exporting one had when it stored the record. Without the record, answers would differ.
// Every second try needs the role admin. It reports whether the record is stored and counted.
func (r *run) tryAgain(ctx context.Context, record *export.Record, code string) (stored bool, err error) {
	status := v1.StatusRefused
	supersession, _ := record.Entry.(*assertion.Supersession)
	switch {
	case code == v1.CodeContentRefused && record.Kind == assertion.KindCosignature && r.approvals[record.Hash] != nil:
		status, err = r.cosignApproved(ctx, record)
	case code == v1.CodeNotOwner && (record.Authority != "" || r.deferred.actsOnVoidSigned(record) && !r.deferred.isVoid(record)):
		// A cluster without authentication has no admin key that could overrule an owner, and a revoked key is
		// still the owner until the end of the import.
		// Restoring skips the content defence, and the file does not say whether a transition was hidden.
		// So it waits for a review, or for its approval later in the file. It takes effect either way.
		quarantine := record.Kind == assertion.KindAssertion || r.approvals[record.Hash] != nil
		status, err = r.restore(ctx, record.Entry, assertion.Admission{Authority: cmp.Or(record.Authority, importing), Quarantine: quarantine})
		if quarantine && status == v1.StatusCreated {
			status = v1.StatusQuarantined
		}
	case code == v1.CodeNotOwner && r.deferred.isVoid(record), code == v1.CodeSuccessionConflict:
		// The record relies on a void succession or conflicts with one, and the revocation is sent only at the end.
		status, err = r.restore(ctx, record.Entry, assertion.Admission{Authority: importing})
	case code == v1.CodeTargetNotFound && supersession != nil && supersession.Type == assertion.Retracts && r.expired[supersession.Superseded]:
		status = v1.StatusExists // the claim does not count, which is all that the record asks for
	case supersession != nil && r.needsTombstone(supersession, code):
		// The replacing claim is hidden or erased. A tombstone has the effect without it.
		status, err = r.restore(ctx, assertion.TombstoneOf(supersession), assertion.Admission{Authority: record.Authority})
		if status == v1.StatusCreated {
			r.count(func(sum *SignedSummary) { sum.Unreplaced++ })
		}
	}
	if _, refused := delivery.RefusalOf(err); err != nil && !refused {
		return false, err
	}
	stored = err == nil && status != v1.StatusRefused
	if stored {
		r.countStored(status)
	}
	return stored, nil
}

// needsTombstone reports whether a refused supersession can hide its claim only as a tombstone.
// A tombstone bars the supersession for good, so it is not used if another import could bring
// the replacing claim: one of this file again, or one of a complete export.
func (r *run) needsTombstone(e *assertion.Supersession, code string) bool {
	if e.By == nil || !e.Type.Hides() {
		return false
	}
	return code == v1.CodeErased || code == v1.CodeTargetNotFound && !r.partial() && !r.replacements[*e.By]
}

// mayNeedSecondTry reports whether a claim may need tryAgain. Its batch then ends with it,
// so that later claims do not overtake it.
func (r *run) mayNeedSecondTry(record *export.Record) bool {
	if claim, ok := record.Entry.(*assertion.Assertion); ok && claim.ParentHash != nil && (r.deferred.isVoid(record) || r.deferred.actsOnVoidSigned(record)) {
		return true
	}
	return record.Authority != "" || record.Kind == assertion.KindCosignature && r.approvals[record.Hash] != nil
}

// cosignApproved sends signatures that joined a claim after its approval, which comes later in
// the file. The content defence lets them pass only once the claim is approved here too.
func (r *run) cosignApproved(ctx context.Context, record *export.Record) (v1.Status, error) {
	claim, err := r.to.Get(ctx, record.Hash, client.Consistency{})
	signed, ok := record.Entry.(*assertion.Assertion)
	if err != nil || !ok || claim.Review == assertion.ReviewRejected.String() {
		return v1.StatusRefused, err
	}
	if claim.Review == assertion.ReviewPending.String() {
		if _, err := r.to.ApproveClaim(ctx, record.Hash, r.approvals[record.Hash].Reason); err != nil {
			return v1.StatusRefused, err
		}
	}
	results, err := r.claims.pacer.Send(ctx, []*assertion.Assertion{signed}, nil)
	if err != nil {
		return v1.StatusRefused, err
	}
	return results[0].Status, nil
}

// restore stores one entry as the record of a backup is stored: as it is, and only if it adds
// something. The cluster replaces the authority with the importing key.
func (r *run) restore(ctx context.Context, e assertion.Entry, admission assertion.Admission) (v1.Status, error) {
	record, err := encodeForRestore(e, admission)
	if err != nil {
		return v1.StatusRefused, err
	}
	answer, err := r.to.Restore(ctx, [][]byte{record})
	switch {
	case err != nil || len(answer.Refused) > 0:
		return v1.StatusRefused, err
	case answer.Added > 0:
		return v1.StatusCreated, nil
	}
	return v1.StatusExists, nil
}

// encodeForRestore encodes an entry for Cluster.Restore.
func encodeForRestore(e assertion.Entry, admission assertion.Admission) ([]byte, error) {
	return assertion.AppendEntry(nil, &assertion.Admitted{Entry: e, Admission: admission})
}
