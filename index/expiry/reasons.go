package expiry

import (
	"github.com/stemedb/stemedb/assertion"
)

// Reason says why an old claim is held.
type Reason uint8

// The reasons. The table below says what each means.
const (
	Current Reason = iota
	Recent
	Varying
	Special
	Cited
	Decided
	Aliased
	Imported
	Denied
	Copied
	Crowded
	endOfReasons
)

// The names are part of the API.
var reasons = [endOfReasons]struct{ name, meaning string }{
	Current:  {"current", "No set or unset of a later second has replaced them."},
	Recent:   {"recent", "Answers still read them, as the first or one of the last values of their source."},
	Varying:  {"varying", "The signer, class, confidence or stage of their source changes around them."},
	Special:  {"special", "They, or a claim of the same second, have a period, cosigner, retraction, finding or the like."},
	Cited:    {"cited", "A vote, a correction or a copy refers to them."},
	Decided:  {"decided", "They were stored before the last decision or gold label on their question, or agree with that decision."},
	Aliased:  {"aliased", "Their question has claims under several names, or had those names when they were stored."},
	Imported: {"imported", "They were stored before the last import of their source had ended."},
	Denied:   {"denied", "Their source has a denial on the question."},
	Copied:   {"copied", "Their source has a copy of another claim on the question."},
	Crowded:  {"crowded", "Their question has more than 5,000 claims in one second."},
}

// String returns the name of the reason in the API.
func (r Reason) String() string { return reasons[r].name }

// wideMeanings replace those above under wide holds.
var wideMeanings = map[Reason]string{
	Aliased:  "Their question has several names, or had them when they were stored.",
	Imported: "Their source has imports.",
}

// Meaning is a sentence about the claims that are held for the reason, under narrow holds or wide ones.
func (r Reason) Meaning(narrow bool) string {
	if wide, differs := wideMeanings[r]; differs && !narrow {
		return wide
	}
	return reasons[r].meaning
}

// Counts says how many old claims are held for each reason.
type Counts [endOfReasons]uint64

// Add adds other counts.
func (c *Counts) Add(other *Counts) {
	for reason, n := range other {
		c[reason] += n
	}
}

// Total is the sum over all reasons.
func (c *Counts) Total() (total uint64) {
	for _, n := range c {
		total += n
	}
	return total
}

// IsPlain reports whether a claim is visible, has one signer, and says nothing but a value. It must have been
// judged by the history of keys.
//
// A list that is not complete is not plain: its claims count as one reading whatever their dates, so removing
// what lies between two of them would join them.
func IsPlain(c *assertion.Claim) bool {
	switch {
	case !c.Visible(), len(c.Signatures) != 1, c.Signatures[0].AgentID.Ownerless():
		return false
	case c.Epoch != nil, len(c.DerivedFrom) > 0, c.Qualified(), assertion.IsPassage(c.Predicate):
		return false
	case len(c.Findings) > 0, c.Review != assertion.NotQuarantined:
		return false
	}

	list := c.List()
	return list == "" || c.Complete() && !assertion.StandsApart(list)
}

// Style is what the claims of a stretch have in common. No filter of a read selects only some of them.
type Style struct {
	source     assertion.Hash
	signer     assertion.AgentID
	class      assertion.SourceClass
	stage      assertion.Lifecycle
	confidence float64
}

// StyleOf returns the style of a claim.
func StyleOf(c *assertion.Claim) Style {
	return Style{c.SourceHash, c.Signatures[0].AgentID, c.SourceClass, c.Stage, c.Confidence}
}

// Question is what holds the claims of a whole question.
type Question struct {
	// Aliased says that the names which it has now hold all of it.
	Aliased bool
	// Renamed is the log index at which its names last changed, and Decided that of its last decision or gold label.
	// Either may be 0.
	Renamed, Decided uint64
}

// Holds reports whether the question holds a claim that was committed at a log index, and why.
func (q Question) Holds(index uint64) (Reason, bool) {
	if q.Aliased || index <= q.Renamed {
		return Aliased, true
	}
	return Decided, index <= q.Decided
}
