package exports

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer/delivery"
)

// lastRecords are those of an export that are sent after all others. A revoked key cannot write, so
// revocations come last. Void retractions and steps of imports come just before them, where they
// cannot get in the way of valid ones.
type lastRecords struct {
	void                 map[assertion.Voided]bool
	retractions, revoked []export.Record
}

// note is called with each record of the file, which begins with the revocations.
func (l *lastRecords) note(r *export.Record) {
	if v, ok := r.Entry.(*assertion.Revocation); ok {
		for _, voided := range v.Voids {
			l.void[voided] = true
		}
		l.revoked = append(l.revoked, *r)
	} else if l.has(r) {
		l.retractions = append(l.retractions, *r)
	}
}

func (l *lastRecords) isVoid(r *export.Record) bool {
	return len(l.void) > 0 && slices.ContainsFunc(assertion.Signers(r.Entry), func(key assertion.AgentID) bool {
		return l.void[assertion.Voided{Hash: r.Hash, AgentID: key}]
	})
}

func (l *lastRecords) has(r *export.Record) bool {
	return r.Kind == assertion.KindRevocation || export.Section(r.Kind) == export.Section(assertion.KindSupersession) && l.isVoid(r)
}

// checkRights fails if void records would be stored but could not be voided.
func (l *lastRecords) checkRights(ctx context.Context, to Taker) error {
	if len(l.void) == 0 {
		return nil
	}
	_, err := to.Restore(ctx, nil)
	if refusal, refused := delivery.RefusalOf(err); refused && refusal.Status != http.StatusForbidden || err == nil {
		return nil
	}
	return fmt.Errorf("the export has records that a revocation voids, and only an admin key can keep them void: %w", err)
}

func (s *signedRun) sendLast(ctx context.Context) error {
	for _, r := range slices.Concat(s.last.retractions, s.last.revoked) {
		if err := s.put(ctx, &r); err != nil {
			return fmt.Errorf("line %d: %w; void records count until you have repeated the import", r.Line, err)
		}
	}
	return nil
}

// changeKey stores a succession or revocation. An administrator's is stored as the importer's own.
func (s *signedRun) changeKey(ctx context.Context, r *export.Record) (answer *v1.AssertResponse, err error) {
	if assertion.Signers(r.Entry) == nil {
		answer = new(v1.AssertResponse)
		if answer.Status, err = s.restore(ctx, r.Entry, assertion.Admission{Authority: importing}); err == nil && answer.Status == v1.StatusRefused {
			err = fmt.Errorf("the cluster has refused the %s", r.Kind)
		}
		return answer, err
	}
	if succession, ok := r.Entry.(*assertion.Succession); ok {
		return s.to.Succeed(ctx, succession)
	}
	return s.to.RevokeOwnKey(ctx, r.Entry.(*assertion.Revocation))
}

// importing asks for the authority of the importing key, which the cluster puts in its place.
const importing = "import"
