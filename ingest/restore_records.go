package ingest

import (
	"fmt"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/index/scope"
)

// decodeRecord reads an entry as the log holds it.
func decodeRecord(record []byte) (e assertion.Entry, admission assertion.Admission, err error) {
	if len(record) == 0 {
		return nil, admission, &assertion.Error{Code: assertion.CodeRecordInvalid, Detail: "the record is empty", Fix: "leave it out"}
	}
	kind, record, admission, err := assertion.OpenEntry(record)
	if err != nil {
		return nil, admission, err
	}
	admission.Work = nil // a restored entry needs no proof of work
	admission.Act = nil  // the node records who restores
	admission.Member = nil
	admission.First = nil // what was stored once is not refused for its signer
	switch kind {
	case assertion.KindAssertion:
		a, _, err := assertion.DecodeRecord(record)
		if err == nil {
			a.DropOwnerless()
		}
		return a, admission, err
	case assertion.KindVote, assertion.KindEpoch, assertion.KindSupersession, assertion.KindEndorsement, assertion.KindSource, assertion.KindSourceStatus,
		assertion.KindAlias, assertion.KindLabel, assertion.KindSeeds, assertion.KindDecision, assertion.KindAPIKey,
		assertion.KindPredicate, assertion.KindSettlement, assertion.KindErasure, assertion.KindTombstone, assertion.KindAct, assertion.KindImportStep,
		assertion.KindSuccession, assertion.KindRevocation:
		e, err = assertion.DecodeEntry(kind, record)
		return e, admission, err
	case assertion.KindExpiry: // a setting is the cluster's own
		e, err = assertion.DecodeEntry(kind, record)
		if err != nil || e.(*assertion.Expiry).Thinned != nil {
			return e, admission, err
		}
	}
	return nil, admission, &assertion.Error{Code: assertion.CodeRecordInvalid, Detail: fmt.Sprintf("entries of the kind %s are the cluster's own", kind), Fix: "leave them out"}
}

// validateRestored applies the same checks as to a new entry, including those of its signatures.
func (w *write) validateRestored(e assertion.Entry) error {
	if act, ok := e.(*assertion.AuditEvent); ok {
		return act.Validate()
	}
	if err := w.validate(e); err != nil {
		return err
	}
	if v, ok := e.(*assertion.Revocation); ok && v.After != nil && v.Voids == nil {
		return &assertion.Error{Code: assertion.CodeKeyChangeInvalid, Field: "after", Detail: "a point in another log says nothing here", Fix: "list the records that the revocation voids"}
	}
	if claim, ok := e.(*assertion.Assertion); ok {
		return claim.Verify(w.verification())
	}
	return nil
}

// attributeToRestorer names the API key of the request wherever a restored entry names one, because
// that is the only key which this cluster has verified. It returns the entry as it goes into the log.
func (w *write) attributeToRestorer(e assertion.Entry, admission assertion.Admission) assertion.Entry {
	if review, ok := e.(*assertion.QuarantineReview); ok {
		review.Reviewer = auth.Actor(w.Key)
	}
	switch {
	case needsAttribution(e):
		admission.Authority = ""
		if w.Key != nil {
			admission.Authority = w.Key.ID
		}
	case e.Kind() == assertion.KindSource: // the description stays that of its team, if it has one
		if !scope.IsPrefix(admission.Authority) {
			admission.Authority = ""
		}
	case admission.Authority != "" || e.Kind() == assertion.KindAct:
		admission.Authority = auth.Actor(w.Key)
	}
	if admission.Plain() {
		return e
	}
	return &assertion.Admitted{Entry: e, Admission: admission}
}
