package assertion

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"regexp"
	"strconv"
	"strings"

	"github.com/zeebo/blake3"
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

// TextName returns the name of the text that a claim is a passage of, or was extracted from. It is ""
// for any other claim, and if the text has no name. The metadata must be normalised.
func (a *Assertion) TextName() string {
	if !a.mayBeOfText() {
		return ""
	}
	const field = `"source":"`
	id := TextID(a.SourceHash)
	_, rest, _ := bytes.Cut(a.SourceMetadata, []byte(field))
	raw, rest, _ := bytes.Cut(rest, []byte(`"`))
	if !bytes.Contains(rest, []byte(`"`+MetaText+`":"`+id+`"`)) { // which sorts after the name
		return ""
	}
	name := string(raw)
	if strings.Contains(name, `\`) || bytes.Contains(rest, []byte(field)) { // only such metadata are worth decoding
		var fields map[string]any
		_ = json.Unmarshal(a.SourceMetadata, &fields) // what is no object names nothing
		name, _ = fields["source"].(string)
	}
	if name == "text "+id {
		return ""
	}
	return name
}

func (a *Assertion) mayBeOfText() bool { return len(a.DerivedFrom) > 0 || IsPassage(a.Predicate) }

// NamedSource is the source under which a claim counts as a voice, is listed and can be retracted:
// the hash of its TextName, or else SourceHash. Claims replace each other only on one SourceHash.
func (a *Assertion) NamedSource() Hash {
	if name := a.TextName(); name != "" {
		return blake3.Sum256([]byte(name))
	}
	return a.SourceHash
}

// RestsOn reports whether a source is the claim's own, or the name of its text.
func (a *Assertion) RestsOn(source Hash) bool {
	return a.SourceHash == source || a.mayBeOfText() && a.NamedSource() == source
}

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
