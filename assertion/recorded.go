package assertion

import "cmp"

// Recorded is an entry with its commit.
type Recorded[E Entry] struct {
	Entry  E
	Commit Commit
	// Authority, if not "", is the id of the admin API key that allowed the entry
	// to change a claim that its signer does not own. With the description of a source, it
	// says to which prefix the description belongs (package index/scope).
	Authority string
}

// Question is what claims answer: a subject and a predicate.
type Question struct {
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
}

// Compare orders questions by subject and then by predicate, as the index stores them.
func (q Question) Compare(o Question) int {
	return cmp.Or(cmp.Compare(q.Subject, o.Subject), cmp.Compare(q.Predicate, o.Predicate))
}

// SourceRecord is what is known of a source.
type SourceRecord struct {
	// Source is the newest description; nil if none was registered.
	Source *Recorded[*Source]
	// Statuses are all changes of its status, in log order.
	Statuses []Recorded[*SourceStatus]
}

// Add takes the descriptions of a source one by one, the newest first, and reports whether an older
// one may still matter. The newest counts, but it does not take away the text that another has stored.
func (s *SourceRecord) Add(d Recorded[*Source]) (more bool) {
	if s.Source == nil {
		s.Source = &d
	} else if d.Entry.Content != "" {
		whole := *s.Source.Entry
		whole.Content = d.Entry.Content
		s.Source.Entry = &whole
	}
	return s.Source.Entry.Content == ""
}

// Retracted reports whether the newest status retracts the source.
func (s *SourceRecord) Retracted() bool {
	return len(s.Statuses) > 0 && s.Statuses[len(s.Statuses)-1].Entry.Retracted
}

// Cosignature is the event of signers joining a claim after its first commit.
// It carries the claim with the new signatures only.
type Cosignature struct {
	Assertion *Assertion
	Hash      Hash
}

// Kind implements Entry.
func (*Cosignature) Kind() Kind { return KindCosignature }

// MarshalBinary returns the record of the claim with the new signatures.
func (c *Cosignature) MarshalBinary() ([]byte, error) { return c.Assertion.MarshalBinary() }

// UnmarshalBinary reads a record as DecodeRecord does.
func (c *Cosignature) UnmarshalBinary(b []byte) (err error) {
	c.Assertion, c.Hash, err = DecodeRecord(b)
	return err
}

// Event is one change as the log brought it.
type Event struct {
	Commit Commit
	Kind   Kind
	// Claim is set for KindAssertion: as it was first committed, with its first
	// signers and the stage that it states.
	Claim *Claim
	// Entry is set for everything else; a *Cosignature for KindCosignature.
	Entry Entry
	// Authority is that of the entry.
	Authority string
}

// Stated returns the claim that an event stores or adds signatures to, and nil for other events.
func (e *Event) Stated() *Assertion {
	if cosigned, ok := e.Entry.(*Cosignature); ok {
		return cosigned.Assertion
	} else if e.Claim != nil {
		return &e.Claim.Assertion
	}
	return nil
}
