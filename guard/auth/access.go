package auth

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// ErrOutOfScope means that the holder of a key has the role, but may not do
// this with it: the key is bound to an agent or restricted to some subjects.
var ErrOutOfScope = errors.New("outside of what the API key may do")

// CheckEntry refuses an entry that the holder of a key may not store: a bound
// key's must be signed by its agent (the description of a source needs no
// signature), a restricted key's must name only its subjects, and claims on
// them. It may also name the agent that signs. Descriptions of sources and steps of imports pass: the
// caller keeps those within the scope. subjectOf returns the subject of a claim, "" if there is none. A refusal wraps ErrOutOfScope.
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
	case *assertion.Source, *assertion.ImportStep:
		return nil
	case *assertion.Assertion:
		if _, named := e.NamesItsSigner(); named && e.ParentHash == nil {
			return nil
		}
		if err := CheckSubject(k, e.Subject); err != nil || e.ParentHash == nil {
			return err
		}
		return checkClaim(*e.ParentHash)
	case *assertion.Succession, *assertion.Revocation: // which are about the keys that sign them
		return nil
	case *assertion.Vote:
		return checkClaim(e.AssertionHash)
	case *assertion.Supersession:
		if err := checkClaim(e.Superseded); err != nil || e.By == nil {
			return err
		}
		return checkClaim(*e.By)
	case *assertion.QuarantineReview:
		return checkClaim(e.Claim)
	case *assertion.Alias:
		return cmp.Or(CheckSubject(k, e.Name), CheckSubject(k, e.Canonical))
	case *assertion.Settlement:
		err := CheckSubject(k, e.Subject)
		for i := 0; err == nil && i < len(e.Evidence); i++ {
			err = checkClaim(e.Evidence[i])
		}
		return err
	case *assertion.Settlements:
		for i := range e.Decisions {
			if err := CheckEntry(k, e.Settlement(i), subjectOf); err != nil {
				return err
			}
		}
		return nil
	}
	return fmt.Errorf("%w: %s is restricted to subjects that begin with %q, and stores no %s", ErrOutOfScope, Holder(k), k.SubjectPrefix, e.Kind())
}

// CheckSubject refuses a subject, or a prefix of subjects, that is not wholly in
// the scope of a key. The error wraps ErrOutOfScope.
func CheckSubject(k *assertion.APIKey, subject string) error {
	if strings.HasPrefix(subject, k.SubjectPrefix) {
		return nil
	}
	return fmt.Errorf("%w: %s is restricted to subjects that begin with %q", ErrOutOfScope, Holder(k), k.SubjectPrefix)
}
