package main

import (
	"errors"
	"math"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auditlog"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/node/recovery"
)

// redactorOfNode cleans the audit of a running node. If the state cannot be read, it drops the name in
// question and calls abort, so that a rewrite of the whole audit can be given up and repeated.
func redactorOfNode(erasures recovery.Erasures, state func() (*index.View, error), abort func(error)) (auditlog.Redactor, error) {
	view, err := state()
	if err != nil {
		return nil, err
	}
	parts, err := view.Erasures()
	erased := auditlog.Erased{Erasures: erasures, Routes: httpapi.RoutePatterns()}
	for _, part := range parts {
		if part.Entry.Erases() {
			erased.Index = part.Commit.Index
			erased.At = min(part.Commit.At, uint64(time.Now().Unix())) // the log's time may be ahead of the audit's
		}
	}
	inUse := map[assertion.Question]bool{} // only an erasure ends that, and it makes a new redactor
	erased.HasClaims = func(q assertion.Question) bool {
		if inUse[q] {
			return true
		}
		has, err := hasClaims(state, q)
		if err != nil {
			abort(err)
		} else if has {
			inUse[q] = true
		}
		return inUse[q]
	}
	return auditlog.ErasureRedactor(erased), errors.Join(err, view.Close())
}

// hasClaims reports whether a claim in any state has a subject, or a predicate.
func hasClaims(state func() (*index.View, error), q assertion.Question) (has bool, _ error) {
	view, err := state()
	if err != nil {
		return false, err
	}
	every := assertion.Filter{Subject: q.Subject, Predicate: q.Predicate, Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true, Quarantined: true, Void: true}
	_, err = view.Walk(every, 0, func(*assertion.Claim) bool {
		has = true
		return false
	})
	return has, errors.Join(err, view.Close())
}

// redactorOfRetired cleans the audit in a directory that no node uses. Its log says neither when the
// cluster has erased nor what is left there, so no words stay.
func redactorOfRetired(erasures recovery.Erasures) auditlog.Redactor {
	return auditlog.ErasureRedactor(auditlog.Erased{
		Erasures: erasures, Index: math.MaxUint64, Routes: httpapi.RoutePatterns(), HasClaims: func(assertion.Question) bool { return false },
	})
}
