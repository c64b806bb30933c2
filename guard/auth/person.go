package auth

import (
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// Person is somebody for whom an identity provider vouches.
type Person struct {
	// Address names the person in the log. assertion.IsPerson holds for it, and it has at most
	// assertion.MaxActor bytes.
	Address string
	// Name is a label, like that of an API key.
	Name          string
	Role          assertion.Role
	SubjectPrefix string
}

// Company is what one node knows of its settings for company accounts: the identity provider and
// the rules. It knows them by their fingerprint. The zero value admits nobody.
type Company struct {
	// Settings is the fingerprint of the present settings, or "" if company sign-in is off.
	Settings string `json:"settings"`
	// Left says when the node last gave up each of its earlier settings, in unix milliseconds.
	// Without it, going back to some settings would bring their sessions back.
	Left map[string]int64 `json:"left,omitempty"`
}

// With returns what the node knows once it has started with some settings.
func (c Company) With(settings string, now time.Time) Company {
	next := Company{Settings: settings, Left: map[string]int64{}}
	for earlier, at := range c.Left {
		next.Left[earlier] = min(at, now.UnixMilli()) // a clock that was ahead must not lock people out
	}
	if c.Settings != "" && c.Settings != settings {
		next.Left[c.Settings] = now.UnixMilli()
	}
	return next
}

// SignIn makes a session for a person. after is the mark that is stored under Everywhere for them.
func (c Company) SignIn(p Person, after uint64, now time.Time) *Session {
	return &Session{
		Ref: newSessionRef(expiryBeyond(after, now)), Identity: p.Address, Name: p.Name, Role: p.Role, SubjectPrefix: p.SubjectPrefix,
		Settings: c.Settings, Began: now.UnixMilli(), After: after,
	}
}

// Check returns an error that wraps ErrNoSession unless the session of a person is within its
// lifetime, and began under the present settings since the node last had others.
func (c Company) Check(s *Session, now time.Time) error {
	switch {
	case c.Settings == "":
		return fmt.Errorf("%w: company sign-in is switched off", ErrNoSession)
	case s.Settings == "":
		return fmt.Errorf("%w: a node of version 0.3 opened it, and did not note under which rules", ErrNoSession)
	case s.Settings != c.Settings || s.Began <= c.Left[c.Settings]:
		return fmt.Errorf("%w: the identity provider or the rules have changed since the sign-in", ErrNoSession)
	case now.Sub(time.UnixMilli(s.Began)) >= SessionLifetime: // Ref.ExpiresAt may be later
		return ErrNoSession
	}
	return nil
}

// SamePerson reports whether two addresses differ at most in case, which providers and
// administrators do not agree on.
func SamePerson(a, b string) bool { return foldAddress(a) == foldAddress(b) }

func foldAddress(address string) string { return unicode15.Lower(unicode15.NFC(address)) }

// Everywhere is the identity under which the end of all sessions of a person is stored. The field
// Through of that SignOut is a mark that grows with each such end.
func Everywhere(address string) string {
	return fmt.Sprintf("@@%x", sha256.Sum256([]byte(foldAddress(address))))
}

// SignOutEverywhere returns the entries that end all sessions of a person, given the mark that is
// stored under Everywhere for them.
//
// The first entry raises the mark. That ends every session which began under a lower one, whatever
// the clocks of the nodes say. Version 0.3 stores the mark but does not look at it, so the second
// entry tells its nodes the same in their terms: it ends the sessions that expire up to the mark.
// This is why the mark is a time, and why later sessions expire beyond it.
func SignOutEverywhere(address string, mark uint64, now time.Time) []assertion.Entry {
	mark = expiryBeyond(mark, now)
	return []assertion.Entry{
		&assertion.SignOut{Identity: Everywhere(address), Through: mark},
		&assertion.SignOut{Identity: (&Session{Identity: address}).SignsOutAs(), Through: mark},
	}
}

// expiryBeyond is when a session that begins now expires, but later than a mark.
func expiryBeyond(mark uint64, now time.Time) uint64 {
	return max(uint64(max(now.Add(SessionLifetime).Unix(), 0)), mark+1)
}

// SignedOut reports whether a session has been signed out, by itself or with all others of its
// person. stored tells whether the SignOut of an identity ends a session.
func (s *Session) SignedOut(stored func(identity string, session assertion.SessionRef) (bool, error)) (bool, error) {
	ended, err := stored(s.SignsOutAs(), s.Ref)
	if ended || err != nil || !assertion.IsPerson(s.Identity) {
		return ended, err
	}
	return stored(Everywhere(s.Identity), assertion.SessionRef{ExpiresAt: s.After + 1})
}
