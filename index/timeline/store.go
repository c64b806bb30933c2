package timeline

import "github.com/stemedb/stemedb/assertion"

// History is a question without copies, as one view of the index has it.
type History struct {
	Store
	// Speakers leaves out those of retracted sources.
	Speakers []Speaker
	// Qualified are its claims with a period or a denial. Nothing else here includes them.
	Qualified []*assertion.Claim
	// Claims counts the visible claims, and Values their distinct values.
	Claims, Values int
	// These say whether any claim belongs to a list, or is signed as complete.
	HasLists, HasComplete bool
}

// Speaker is one signer on one source. Agent is the first key in the signer's chain of rotated keys.
type Speaker struct {
	Source assertion.Hash
	Agent  assertion.AgentID
}

// Store finds the visible claims of a History. A speaker is given by its index in Speakers. A method returns a nil
// Entry if there is no such claim.
type Store interface {
	// Statement returns a speaker's nth newest statement, counted from 0.
	Statement(speaker, n int) (*Entry, error)
	// StatementOn returns a speaker's statement on a value.
	StatementOn(speaker int, value ValueID) (*Entry, error)
	// Before returns the newest repetition that is older than a claim.
	Before(e *Entry) (*Entry, error)
	// OldestAfter returns the oldest repetition that is older than a claim, but later than a timestamp.
	OldestAfter(e *Entry, timestamp uint64) (*Entry, error)
	// Entries returns all claims in log order. The error is ErrNeedsAllClaims if the question has one that this cannot
	// describe: a hidden or a qualified one, one with several signers, or one that was published later than it was stored.
	Entries() ([]Entry, error)
	// Load reads a claim.
	Load(e *Entry) (*assertion.Claim, error)
	// WithFindings returns the newest claims in which the content defence found something, for the values of some claims.
	WithFindings(claims []*assertion.Claim) ([]*assertion.Claim, error)
	// HasRepetitions reports whether any claim is a repetition.
	HasRepetitions() (bool, error)
	// HasImports reports whether some claims of a source may be imported.
	HasImports(source assertion.Hash) (bool, error)
	// Summary may have to read all claims once, if an earlier version has stored them.
	Summary() (*Summary, error)
}

// Entry is what is known of a claim without reading it.
type Entry struct {
	Speaker   int
	Value     ValueID
	Timestamp uint64
	Position  assertion.Position
}

// newer is assertion.NewerClaim for entries.
func (e *Entry) newer(other *Entry) bool {
	if e.Timestamp != other.Timestamp {
		return e.Timestamp > other.Timestamp
	}
	return e.Position.Compare(other.Position) > 0
}

// ValueID names a value, in one spelling, within a question.
type ValueID [16]byte

// IDOf returns the name of a value.
func IDOf(v assertion.ObjectValue) ValueID {
	key := v.Key()
	return ValueID(key[:])
}
