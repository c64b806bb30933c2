package exports

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/delivery"
)

// deferredRecords are those of an export that are sent after all others. A revoked key cannot write, so
// revocations come last. Void retractions and steps of imports come just before them, where they
// cannot get in the way of valid ones.
type deferredRecords struct {
	void map[assertion.Voided]bool
	// voidSigned has the hashes of those signatures.
	voidSigned               map[assertion.Hash]bool
	retractions, revocations []export.Record
}

// note is called with each record of the file, which begins with the revocations.
func (d *deferredRecords) note(r *export.Record) {
	if v, ok := r.Entry.(*assertion.Revocation); ok {
		for _, voided := range v.Voids {
			d.void[voided], d.voidSigned[voided.Hash] = true, true
		}
		d.revocations = append(d.revocations, *r)
	} else if d.has(r) {
		d.retractions = append(d.retractions, *r)
	}
}

func (d *deferredRecords) isVoid(r *export.Record) bool {
	return len(d.void) > 0 && slices.ContainsFunc(assertion.Signers(r.Entry), func(key assertion.AgentID) bool {
		return d.void[assertion.Voided{Hash: r.Hash, AgentID: key}]
	})
}

// actsOnVoidSigned reports whether a record changes a claim that has a void signature. If that was the first one, the
// next signer owns the claim, but here only once the revocation has been sent.
func (d *deferredRecords) actsOnVoidSigned(r *export.Record) bool {
	switch e := r.Entry.(type) {
	case *assertion.Assertion:
		return e.ParentHash != nil && d.voidSigned[*e.ParentHash]
	case *assertion.Supersession:
		return d.voidSigned[e.Superseded]
	default:
		return false
	}
}

func (d *deferredRecords) has(r *export.Record) bool {
	return r.Kind == assertion.KindRevocation || export.Section(r.Kind) == export.Section(assertion.KindSupersession) && d.isVoid(r)
}

// checkRights fails if void records would be stored but could not be voided.
func (d *deferredRecords) checkRights(ctx context.Context, to Cluster) error {
	if len(d.void) == 0 {
		return nil
	}
	_, err := to.Restore(ctx, nil)
	if refusal, refused := delivery.RefusalOf(err); refused && refusal.Status != http.StatusForbidden || err == nil {
		return nil
	}
	return fmt.Errorf("the export has records that a revocation voids, and only an admin key can keep them void: %w", err)
}

func (r *run) sendDeferred(ctx context.Context) error {
	for _, record := range slices.Concat(r.deferred.retractions, r.deferred.revocations) {
		if err := r.put(ctx, &record); err != nil {
			return fmt.Errorf("line %d: %w; void records count until you have repeated the import", record.Line, err)
		}
	}
	return nil
}

// changeKey stores a succession or revocation. One that an administrator has made is restored in the
// name of the importing API key.
func (r *run) changeKey(ctx context.Context, record *export.Record) (answer *v1.AssertResponse, err error) {
	if assertion.Signers(record.Entry) == nil {
		answer = new(v1.AssertResponse)
		answer.Status, err = r.restore(ctx, record.Entry, assertion.Admission{Authority: importing})
		if err == nil && answer.Status == v1.StatusRefused {
			err = fmt.Errorf("the cluster has refused the %s", record.Kind)
		}
		return answer, err
	}
	if succession, ok := record.Entry.(*assertion.Succession); ok {
		return r.to.Succeed(ctx, succession)
	}
	return r.to.RevokeOwnKey(ctx, record.Entry.(*assertion.Revocation))
}

// importing is a placeholder for an authority. The cluster replaces it with the API key that imports.
const importing = "import"
