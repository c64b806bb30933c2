package auth

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// Access is what a route demands.
type Access uint8

// The demands. The first, of a route that names none, nobody meets.
const (
	Nobody  Access = iota
	Probe          // open to everybody: load balancers have no key
	Docs           // a role, unless the operator opens it
	Metrics        // likewise
	Read
	Write
	Admin
)

// Role is the role that meets a demand; 0 is none at all.
func (a Access) Role() assertion.Role {
	switch a {
	case Docs, Metrics, Read:
		return assertion.RoleReadOnly
	case Write:
		return assertion.RoleWrite
	case Nobody, Admin:
		return assertion.RoleAdmin
	}
	return 0
}

// Permits reports whether a role meets a demand.
func (a Access) Permits(role assertion.Role) bool { return a != Nobody && role >= a.Role() }

// ErrOutOfScope means that the holder of a key has the role, but may not do
// this with it: the key is bound to an agent or restricted to some subjects.
var ErrOutOfScope = errors.New("outside of what the API key may do")

// CheckEntry refuses an entry that the holder of a key may not store: a bound
// key's must be signed by its agent (the description of a source needs no
// signature), a restricted key's must be a claim on one of its subjects, or a vote
// or supersession that names only such claims. subjectOf returns the subject of a
// claim, "" if there is none. A refusal wraps ErrOutOfScope.
func CheckEntry(k *assertion.APIKey, e assertion.Entry, subjectOf func(assertion.Hash) (string, error)) error {
	if k.AgentID != nil && e.Kind() != assertion.KindSource && !slices.Contains(assertion.Signers(e), *k.AgentID) {
		return fmt.Errorf("%w: the key %s is bound to the agent %s, which did not sign", ErrOutOfScope, k.ID, k.AgentID)
	}
	if k.SubjectPrefix == "" {
		return nil
	}
	checkClaim := func(h assertion.Hash) error {
		subject, err := subjectOf(h)
		if err != nil {
			return err
		}
		return CheckSubject(k, subject)
	}
	switch e := e.(type) {
	case *assertion.Assertion:
		return CheckSubject(k, e.Subject)
	case *assertion.Vote:
		return checkClaim(e.AssertionHash)
	case *assertion.Supersession:
		if err := checkClaim(e.Superseded); err != nil || e.By == nil {
			return err
		}
		return checkClaim(*e.By)
	}
	return fmt.Errorf("%w: the key %s is restricted to subjects that begin with %q, and stores no %s", ErrOutOfScope, k.ID, k.SubjectPrefix, e.Kind())
}

// CheckSubject refuses a subject, or a prefix of subjects, that is not wholly in
// the scope of a key. The error wraps ErrOutOfScope.
func CheckSubject(k *assertion.APIKey, subject string) error {
	if strings.HasPrefix(subject, k.SubjectPrefix) {
		return nil
	}
	return fmt.Errorf("%w: the key %s is restricted to subjects that begin with %q", ErrOutOfScope, k.ID, k.SubjectPrefix)
}
