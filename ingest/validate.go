package ingest

import (
	"errors"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

// validate checks an entry's rules, its timestamp and, unless it is a claim, its signature.
func (w *Writer) validate(entry assertion.Entry) error {
	if e, ok := entry.(interface{ Validate() error }); ok {
		if err := e.Validate(); err != nil {
			return err
		}
	}
	if e, ok := entry.(query.Dated); ok {
		if err := w.config.Engine.CheckTimestamp(e, w.config.Now()); err != nil {
			return err
		}
	}
	if e, ok := entry.(interface{ Verify() error }); ok {
		return e.Verify()
	}
	return nil
}

// readClaim reads one claim and validates it. Only its
// signatures are left to verify.
func (w *Writer) readClaim(text []byte) (*assertion.Assertion, error) {
	claim, err := assertion.DecodeJSON(text)
	if err != nil {
		return nil, err
	}
	return claim, w.validateClaim(claim)
}

func (w *Writer) validateClaim(claim *assertion.Assertion) error {
	if err := claim.Validate(); err != nil {
		return err
	}
	return w.config.Engine.CheckTimestamp(claim, w.config.Now())
}

func (w *Writer) verification() assertion.VerifyOptions {
	return assertion.VerifyOptions{AcceptV1: w.config.AcceptV1}
}

// mayStore checks an entry against the agent, the subjects, the sources and the class that the API key is
// restricted to. Every entry that a key without the role admin sends must pass it.
func (w *write) mayStore(e assertion.Entry) error {
	if w.Key == nil {
		return nil
	}
	err := auth.CheckEntry(w.Key, e, w.subjectOf)
	if errors.Is(err, auth.ErrOutOfScope) {
		fix := "write on a subject in the key's scope, or use another key"
		if w.Key.AgentID != nil {
			fix = "sign as the agent that the key is bound to, on a subject in its scope, or use another key"
		}
		return fault.OutOfScope("", err.Error(), fix)
	}
	if err != nil {
		return err
	}

	if claim, isClaim := e.(*assertion.Assertion); isClaim && !auth.May(w.Key, auth.Admin) {
		if _, amends := claim.Amends(); amends {
			return fault.OutOfScope("source_metadata", assertion.MetaAmends+" adds a value to another agent's answer, which takes an admin API key", "leave it out")
		}
	}

	if w.Key.Limited() {
		if err := w.sourceLimits().entry(e); err != nil {
			return err
		}
	}

	if w.Key.SubjectPrefix == "" {
		return nil
	}
	switch e := e.(type) {
	case *assertion.Source:
		return w.mayDescribe()
	case *assertion.Settlement:
		return w.mayDecideFor(e.If(0))
	case *assertion.Settlements:
		return w.mayDecideFor(e)
	}
	return nil
}

// mayDescribe refuses a restricted key's description of a source if the log could not say whose it is.
func (w *write) mayDescribe() error {
	if len(scope.OwnerOfShared(w.Key)) > assertion.MaxActor {
		return fault.OutOfScope("", "the prefix is too long to be recorded with the description of a source", "describe the source with an API key")
	}
	return nil
}

// subjectOf is the subject of a claim that is stored or comes with the request, "" if
// there is none: a restricted key cannot tell that from a claim outside its scope.
func (w *write) subjectOf(h assertion.Hash) (string, error) {
	if w.corrected != nil && w.corrected.Claim.ContentHash() == h {
		return w.corrected.Claim.Subject, nil
	}
	if subject, ok := w.batchSubjects[h]; ok {
		return subject, nil
	}
	view, err := w.config.Open(w.waitContext(), cluster.Consistency{})
	if err != nil {
		return "", err
	}
	defer view.Close()
	claim, err := view.Get(h)
	switch {
	case errors.Is(err, cluster.ErrNotFound):
		return "", nil
	case err != nil:
		return "", err
	}
	return claim.Subject, nil
}
