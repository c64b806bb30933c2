package assertion

import (
	"encoding/hex"
	"regexp"
	"strconv"
	"strings"
)

// PassagePredicate is the predicate of a claim that holds one passage of a text. The claim's value
// is the passage, its subject is used by no other claim, and all passages of a text have one source.
const PassagePredicate = "stemedb:passage"

// The names in source_metadata by which a claim says where in a text it was found.
const (
	// MetaQuote holds the words of the text that support the claim.
	MetaQuote = "quote"
	// MetaText holds the TextID. Passages have it too.
	MetaText = "text"
)

// IsPassage reports whether claims with this predicate are passages. A passage is evidence and
// answers no question: search finds it, and it can be read, retracted and erased like any claim, but
// tables, disputes, counts, suggestions of names and the truth learner leave it out.
func IsPassage(predicate string) bool { return predicate == PassagePredicate }

// TextID names a text by the first 16 digits of the source hash that its passages share.
func TextID(source Hash) string { return hex.EncodeToString(source[:8]) }

// PassageSubject is the subject of the nth passage of a text, counted from 1, within a scope.
func PassageSubject(scope string, source Hash, n int) string {
	return scope + "text:" + TextID(source) + "#" + strconv.Itoa(n)
}

var passageSubject = regexp.MustCompile(`text:[0-9a-f]{16}#[0-9]+$`)

// IsPassageSubject is IsPassage for lists of names: it reports whether a subject has the form that
// PassageSubject gives.
func IsPassageSubject(subject string) bool {
	return strings.Contains(subject, "#") && passageSubject.MatchString(subject)
}
