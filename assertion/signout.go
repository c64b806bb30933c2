package assertion

import (
	"bytes"
	"cmp"
	"slices"
)

const (
	// signOutFormat is the first cluster version with sign-outs.
	signOutFormat = 5
	// maxSignOuts bounds the sessions that a SignOut lists one by one.
	maxSignOuts = 1024
)

// SessionRef names a session of the console. It is of no use for signing in.
type SessionRef struct {
	// ExpiresAt is when the session ends by itself, in unix seconds.
	ExpiresAt uint64
	// ID is random.
	ID [16]byte
}

func (r SessionRef) compare(other SessionRef) int {
	return cmp.Or(cmp.Compare(r.ExpiresAt, other.ExpiresAt), bytes.Compare(r.ID[:], other.ID[:]))
}

// SignOut says which console sessions of one identity have ended. The state holds one for
// each identity, and an entry of the log is merged into it.
type SignOut struct {
	// Identity is whose sessions these are, such as the id of an API key.
	Identity string
	// Through ends every session that expires at or before this time, in unix seconds.
	Through uint64
	// Sessions have ended too. They are sorted by expiry and then by id.
	Sessions []SessionRef
}

// Kind implements Entry.
func (*SignOut) Kind() Kind { return KindSignOut }

// Ends reports whether a session of the identity has ended.
func (s *SignOut) Ends(session SessionRef) bool {
	_, listed := slices.BinarySearchFunc(s.Sessions, session, SessionRef.compare)
	return listed || session.ExpiresAt <= s.Through
}

// Merge returns a SignOut that ends every session that s or other ends.
//
// It stays small because it does not list the sessions that have expired by now, nor the
// oldest beyond maxSignOuts. Through is raised to cover them instead, so neither a wrong
// clock nor a flood of sign-outs can bring a session back. At worst they end the identity's
// older sessions early.
func (s *SignOut) Merge(other *SignOut, now uint64) *SignOut {
	sessions := slices.Concat(s.Sessions, other.Sessions)
	slices.SortFunc(sessions, SessionRef.compare)
	sessions = slices.Compact(sessions)
	through := max(s.Through, other.Through)
	for len(sessions) > maxSignOuts || len(sessions) > 0 && sessions[0].ExpiresAt <= max(now, through) {
		through, sessions = max(through, sessions[0].ExpiresAt), sessions[1:]
	}
	return &SignOut{Identity: other.Identity, Through: through, Sessions: sessions}
}

// MarshalBinary returns the record, [identity, through, [[expiry, id], …]]; the error is
// always nil.
func (s *SignOut) MarshalBinary() ([]byte, error) {
	b := appendArray(beginRecord(24+len(s.Identity)+28*len(s.Sessions)), 3)
	b = appendText(b, s.Identity)
	b = appendUint(b, s.Through)
	b = appendArray(b, len(s.Sessions))
	for i := range s.Sessions {
		b = appendUint(appendArray(b, 2), s.Sessions[i].ExpiresAt)
		b = appendBytes(b, s.Sessions[i].ID[:])
	}
	return b, nil
}

// UnmarshalBinary reads a record and accepts only the bytes that MarshalBinary
// writes; the error is an *Error with the code record_invalid.
func (s *SignOut) UnmarshalBinary(b []byte) error {
	r, err := openRecord(b)
	if err != nil {
		return err
	}
	r.array(3, 3)
	d := SignOut{Identity: r.text(), Through: r.uint(), Sessions: make([]SessionRef, r.array(0, maxSignOuts))}
	for i := range d.Sessions {
		r.array(2, 2)
		d.Sessions[i].ExpiresAt = r.uint()
		r.fixed(d.Sessions[i].ID[:])
		if i > 0 && d.Sessions[i-1].compare(d.Sessions[i]) >= 0 {
			r.fail("sessions out of order")
		}
	}
	if err := r.done(); err != nil {
		return err
	}
	*s = d
	return nil
}
